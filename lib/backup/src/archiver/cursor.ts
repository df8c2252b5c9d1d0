/** Reads a running server's binlog files in order, and cuts them into segments. */
import { open } from 'node:fs/promises';
import { basename } from 'node:path';
import {
  containsGtids,
  EMPTY_GTIDS,
  type GtidSet,
  GtidSetBuilder,
  intersectGtids,
  singleGtid,
  unionGtids,
} from '@radondb/api/gtid';
import {
  BINLOG_INDEX,
  readLogIndex,
  readPreviousGtids,
  type ScannedTransaction,
  TransactionScanner,
} from '@radondb/mysql/binlog';
import { digestOf } from '../backups/records.ts';
import type { SegmentHeader } from './format.ts';

const CHUNK_BYTES = 256 * 1024;
/** A segment ends with the transaction that takes it beyond this size. */
const SEGMENT_BYTES = 16 * 1024 * 1024;

/** Consecutive transactions of one file: its bytes [offset, end). */
export interface Cut extends Pick<SegmentHeader, 'source' | 'before' | 'gtids' | 'lastCommitMs'> {
  readonly file: string;
  readonly offset: number;
  readonly end: number;
  /** The format description event of the file. */
  readonly format: Buffer;
}

export interface CursorOptions {
  readonly dataFolder: string;
  /** `gtid_purged`, read before the cursor is opened. A clone's files do not name that set. */
  readonly purged: GtidSet;
  /** Tells this reader's files from the files of the same name on other members. */
  readonly reader: string;
  /** Limits `before` to this set. */
  readonly within?: GtidSet;
  readonly segmentBytes?: number;
}

export interface Selection {
  /** Transactions outside this set are skipped. */
  readonly wanted: GtidSet;
  /** The cursor stops before the first transaction outside this set (B1). */
  readonly settled?: GtidSet;
}

export class BinlogCursor {
  readonly #options: CursorOptions;
  readonly #buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  #file: string;
  #scanner: TransactionScanner;
  #readBytes = 0;
  #queue: readonly ScannedTransaction[] = [];
  #taken = 0;
  /** Null until the file's first transaction is reached. */
  #source: string | null = null;
  #earlierFiles: GtidSet;
  #thisFile = new GtidSetBuilder();
  #isAtEnd = false;

  private constructor(options: CursorOptions, file: string, previous: GtidSet) {
    this.#options = options;
    this.#file = file;
    this.#scanner = new TransactionScanner(file);
    this.#earlierFiles = unionGtids(options.purged, previous);
  }

  /**
   * Opens the newest file that `mayFollow` accepts, or else the oldest file.
   * @param mayFollow is given the transactions of all earlier files
   * @param filesEarlier begin this many files before that one
   */
  static async open(
    options: CursorOptions,
    mayFollow: (previous: GtidSet) => boolean,
    filesEarlier = 0,
  ): Promise<BinlogCursor> {
    const files = await readLogIndex(options.dataFolder, BINLOG_INDEX);
    let index = files.length - 1;
    for (; index > 0; index -= 1) {
      const previous = await readPreviousGtids(files[index] ?? '');
      if (previous !== null && mayFollow(previous)) break;
    }
    const file = files[Math.max(0, index - filesEarlier)];
    if (file === undefined) throw new Error(`There is no binlog in ${options.dataFolder}`);
    return new BinlogCursor(options, file, (await readPreviousGtids(file)) ?? EMPTY_GTIDS);
  }

  /** Every transaction before the cursor. */
  get passed(): GtidSet {
    return unionGtids(this.#earlierFiles, this.#thisFile.build());
  }

  /** Whether the last call of `next` reached the end of the newest file. */
  get isAtEnd(): boolean {
    return this.#isAtEnd;
  }

  /**
   * The next consecutive transactions that are wanted; null when there are none for now. After an
   * error the cursor must be discarded.
   * @throws BinlogCorruptError, or ENOENT when the current file has been purged
   */
  async next({ wanted, settled }: Selection): Promise<Cut | null> {
    for (;;) {
      const transaction = await this.#peek(true);
      if (transaction === null) return null;
      const gtid = singleGtid(transaction.gtid);
      if (settled !== undefined && !containsGtids(settled, gtid)) return null;
      if (containsGtids(wanted, gtid)) return await this.#cut(transaction, wanted, settled);
      this.#pass(transaction);
    }
  }

  async #cut(first: ScannedTransaction, wanted: GtidSet, settled = wanted): Promise<Cut> {
    const { within, segmentBytes = SEGMENT_BYTES } = this.#options;
    const before = within === undefined ? this.passed : intersectGtids(this.passed, within);
    const allowed = intersectGtids(wanted, settled);
    const gtids = new GtidSetBuilder();
    let end = first.offset;
    let lastCommitUs = 0;
    let transaction: ScannedTransaction | null = first;
    while (transaction !== null && containsGtids(allowed, singleGtid(transaction.gtid))) {
      this.#pass(transaction);
      gtids.add(transaction.gtid);
      lastCommitUs = Math.max(lastCommitUs, transaction.commitUs);
      end = transaction.end;
      if (end - first.offset >= segmentBytes) break;
      transaction = this.#queue[this.#taken] ?? (await this.#peek(false));
    }
    const { format } = this.#scanner;
    if (format === null || this.#source === null)
      throw new Error(`${this.#file} has no format description`);
    return {
      file: this.#file,
      offset: first.offset,
      end,
      format,
      source: this.#source,
      before,
      gtids: gtids.build(),
      lastCommitMs: Math.floor(lastCommitUs / 1_000),
    };
  }

  #pass(transaction: ScannedTransaction): void {
    this.#thisFile.add(transaction.gtid);
    this.#taken += 1;
  }

  async #peek(mayChangeFile: boolean): Promise<ScannedTransaction | null> {
    this.#isAtEnd = false;
    for (;;) {
      const transaction = this.#queue[this.#taken];
      if (transaction !== undefined) return transaction;
      if (await this.#readOn()) continue;
      if (!mayChangeFile) return null;
      const files = await readLogIndex(this.#options.dataFolder, BINLOG_INDEX);
      const index = files.indexOf(this.#file);
      if (index < 0) throw Object.assign(new Error(`${this.#file} was purged`), { code: 'ENOENT' });
      const following = files[index + 1];
      this.#isAtEnd = following === undefined;
      if (following === undefined) return null;
      // mysqld may have written to this file between the last read and the rotation.
      if (!(await this.#readOn())) this.#begin(following);
    }
  }

  /** The file is not kept open, so that a purge frees its space. False at its end. */
  async #readOn(): Promise<boolean> {
    await using handle = await open(this.#file, 'r');
    const { bytesRead } = await handle.read(this.#buffer, 0, CHUNK_BYTES, this.#readBytes);
    this.#readBytes += bytesRead;
    this.#queue = this.#scanner.push(this.#buffer.subarray(0, bytesRead));
    this.#taken = 0;
    const { previous } = this.#scanner;
    if (this.#source === null && previous !== null) {
      this.#earlierFiles = unionGtids(this.#earlierFiles, previous);
      // Segments of one source count their GTIDs alike, so equal counts prove that they adjoin.
      const { reader, within } = this.#options;
      const identity = [reader, basename(this.#file), this.#earlierFiles, within];
      this.#source = digestOf(JSON.stringify(identity)).slice(0, 12);
    }
    return bytesRead > 0;
  }

  #begin(file: string): void {
    this.#earlierFiles = this.passed;
    this.#thisFile = new GtidSetBuilder();
    this.#file = file;
    this.#scanner = new TransactionScanner(file);
    this.#readBytes = 0;
    this.#source = null;
  }
}
