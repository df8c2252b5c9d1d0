/**
 * The write-ahead log. Writes are appended to a single file, the current segment. A checkpoint
 * writes the retained state to a new segment, which replaces the old one with an atomic rename. All
 * file I/O is asynchronous.
 */
import { randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { performance } from 'node:perf_hooks';
import { checkType, NUMBER, objectWith, STRING } from '../arguments.ts';
import { EMPTY_HARD_STATE } from '../core/types.ts';
import type { FsyncStats, LogBatch, LogIdentity, LogState, LogStore } from '../ports.ts';
import { type DirectoryLock, lockDirectory } from './directory-lock.ts';
import { FileLogError } from './errors.ts';
import { LatencyWindow } from './latency-window.ts';
import {
  listSegments,
  removeStale,
  saveSnapshot,
  segmentName,
  spareSegment,
  syncDirectory,
  WATERMARK_NAME,
} from './log-directory.ts';
import { readSegment } from './log-recovery.ts';
import { Segment } from './segment.ts';
import type { WalRecord } from './wal-format.ts';
import { readWatermark, WatermarkFile } from './watermark.ts';

/** The location and owner of a log. An existing log must have the same cluster and node IDs. */
export interface FileLogOptions {
  /** Created if missing, and locked. A second process gets `RAFT_LOG_IN_USE`. */
  readonly directory: string;
  readonly clusterId: string;
  readonly nodeId: number;
  /**
   * Hooks with which tests make writes fail.
   * @internal
   */
  readonly faults?: { readonly beforeWrite?: () => void; readonly afterWrite?: () => void };
}

const OPTIONS = objectWith({ directory: STRING, clusterId: STRING, nodeId: NUMBER });

/**
 * A `LogStore` in a directory, with checksums and a sync per write. Failed writes reject with
 * FileLogError.
 */
export class FileLog implements LogStore {
  readonly identity: LogIdentity;
  readonly recovered: LogState;
  readonly #directory: string;
  readonly #faults: FileLogOptions['faults'];
  readonly #watermark: WatermarkFile;
  readonly #lock: DirectoryLock;
  readonly #fsync = new LatencyWindow();
  #segment: Segment;
  #failure: FileLogError | null = null;
  #closed = false;

  private constructor(
    options: FileLogOptions,
    found: {
      readonly identity: LogIdentity;
      readonly state: LogState;
      readonly segment: Segment;
      readonly watermark: WatermarkFile;
      readonly lock: DirectoryLock;
    },
  ) {
    this.#directory = options.directory;
    this.#faults = options.faults;
    this.identity = found.identity;
    this.recovered = found.state;
    this.#segment = found.segment;
    this.#watermark = found.watermark;
    this.#lock = found.lock;
  }

  /**
   * Opens or creates the log, and discards an incomplete last write. Rejects with FileLogError if
   * the log is corrupt, locked, newer than this version or another node's.
   */
  static async open(options: FileLogOptions): Promise<FileLog> {
    checkType('options', options, OPTIONS);
    const { directory } = options;
    await mkdir(directory, { recursive: true });
    await syncDirectory(path.dirname(path.resolve(directory)));
    const lock = await lockDirectory(directory);
    const onFailure: Closers = [() => lock.release()];
    try {
      return await FileLog.#openLocked(options, lock, onFailure);
    } catch (error) {
      // The first error is the cause.
      for (const close of onFailure.toReversed()) await close().catch(() => {});
      throw error;
    }
  }

  static async #openLocked(
    options: FileLogOptions,
    lock: DirectoryLock,
    onFailure: Closers,
  ): Promise<FileLog> {
    const { directory } = options;
    const mark = await readWatermark(path.join(directory, WATERMARK_NAME));
    const sequence = (await listSegments(directory)).at(-1);
    if (sequence === undefined || (mark !== null && mark.segment > sequence)) {
      if (mark !== null) {
        const file = path.join(directory, segmentName(mark.segment));
        const message = `${file} is missing, but it was written to`;
        throw new FileLogError('RAFT_LOG_CORRUPT', message, { file, offset: 0 });
      }
      return FileLog.#create(options, lock, onFailure);
    }
    const file = path.join(directory, segmentName(sequence));
    const durable = mark?.segment === sequence ? mark.offset : 0;
    const found = await readSegment({ directory, file, durable, expected: options });
    const { identity, state } = found;
    await removeStale(directory, { sequence, snapshot: state.snapshot });
    await syncDirectory(directory);
    const reopened = await Segment.reopen(file, sequence, found);
    // Rewrite a segment of an older format in the current format.
    const segment =
      reopened ?? (await Segment.create(directory, sequence + 1, recordsOf(identity, state)));
    const watermark = await openWatermark(directory, segment, onFailure);
    if (reopened === null) {
      await removeStale(directory, { sequence: segment.sequence, snapshot: state.snapshot });
    }
    return new FileLog(options, { identity, state, segment, watermark, lock });
  }

  static async #create(
    options: FileLogOptions,
    lock: DirectoryLock,
    onFailure: Closers,
  ): Promise<FileLog> {
    const { directory, clusterId, nodeId } = options;
    const identity: LogIdentity = { clusterId, nodeId, incarnation: randomUUID() };
    const state: LogState = {
      hardState: EMPTY_HARD_STATE,
      snapshot: null,
      entries: [],
      peers: {},
    };
    const segment = await Segment.create(directory, 1, [{ kind: 'identity', identity }]);
    const watermark = await openWatermark(directory, segment, onFailure);
    await syncDirectory(directory);
    return new FileLog(options, { identity, state, segment, watermark, lock });
  }

  get fsync(): FsyncStats {
    return {
      p50Ms: this.#fsync.percentile(0.5),
      p99Ms: this.#fsync.percentile(0.99),
      count: this.#fsync.count,
    };
  }

  get #file(): string {
    return path.join(this.#directory, segmentName(this.#segment.sequence));
  }

  #check(): void {
    if (this.#failure !== null) throw this.#failure;
    if (!this.#closed) return;
    throw new FileLogError('RAFT_LOG_CLOSED', 'the log is closed', { file: this.#file });
  }

  /** Records the first failure, after which every write is rejected. */
  #poison(cause: unknown): FileLogError {
    const file = this.#file;
    this.#failure ??= new FileLogError(
      'RAFT_LOG_FAILED',
      `writing ${file} failed; the log accepts no more writes until it is reopened, because unsynced data may be lost`,
      { file, cause },
    );
    return this.#failure;
  }

  async write(batch: LogBatch): Promise<void> {
    const records: WalRecord[] = [];
    if (batch.hardState !== null) records.push({ kind: 'hard-state', hardState: batch.hardState });
    if (batch.peers !== undefined) records.push({ kind: 'peers', peers: batch.peers });
    for (const entry of batch.entries) records.push({ kind: 'entry', entry });
    if (records.length === 0) return;
    this.#check();
    const segment = this.#segment;
    try {
      this.#faults?.beforeWrite?.();
      const started = performance.now();
      await segment.append(records);
      this.#fsync.add(performance.now() - started);
      this.#faults?.afterWrite?.();
    } catch (cause) {
      throw this.#poison(cause);
    }
    this.#watermark.advance({ segment: segment.sequence, offset: segment.offset });
  }

  async checkpoint(state: LogState): Promise<void> {
    this.#check();
    try {
      await this.#replace(state);
    } catch (cause) {
      throw this.#poison(cause);
    }
  }

  async #replace(state: LogState): Promise<void> {
    const { snapshot } = state;
    if (snapshot !== null) await saveSnapshot(this.#directory, snapshot);
    this.#faults?.beforeWrite?.();
    const old = this.#segment;
    const records = recordsOf(this.identity, state);
    const next = await Segment.create(this.#directory, old.sequence + 1, records);
    // From here the new segment is the log, whatever happens to the old files.
    this.#segment = next;
    this.#watermark.advance({ segment: next.sequence, offset: next.offset });
    await this.#watermark.settle().finally(() => old.close());
    await spareSegment(this.#directory, old.sequence);
    await removeStale(this.#directory, { sequence: next.sequence, snapshot, spare: true });
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    try {
      // After a failed write, the state on disk is unknown, so do not advance the watermark.
      const durably = this.#failure === null;
      await this.#watermark.close({ durably }).finally(() => this.#segment.close());
    } finally {
      await this.#lock.release();
    }
  }
}

type Closers = (() => Promise<void>)[];

/** Durably marks the end of the segment. `onFailure` closes both files. */
async function openWatermark(
  directory: string,
  segment: Segment,
  onFailure: Closers,
): Promise<WatermarkFile> {
  onFailure.push(() => segment.close());
  const watermark = await WatermarkFile.open(path.join(directory, WATERMARK_NAME));
  onFailure.push(() => watermark.close({ durably: false }));
  watermark.advance({ segment: segment.sequence, offset: segment.offset });
  await watermark.settle();
  return watermark;
}

/** Converts the complete state to the initial records of a segment. */
function recordsOf(identity: LogIdentity, state: LogState): WalRecord[] {
  const { hardState, snapshot, entries, peers } = state;
  const records: WalRecord[] = [{ kind: 'identity', identity }];
  records.push({ kind: 'peers', peers });
  if (snapshot !== null) {
    const { index, term } = snapshot;
    records.push({ kind: 'snapshot', snapshot: { index, term } });
  }
  for (const entry of entries) records.push({ kind: 'entry', entry });
  records.push({ kind: 'hard-state', hardState });
  return records;
}
