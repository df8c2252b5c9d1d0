import { randomUUID } from 'node:crypto';
import { open, stat } from 'node:fs/promises';
import path from 'node:path';
import {
  containsGtids,
  EMPTY_GTIDS,
  type GtidSet,
  isEmptyGtids,
  parseGtidSet,
  singleGtid,
  unionGtids,
} from '@radondb/api/gtid';
import {
  BINLOG_INDEX,
  BinlogCorruptError,
  BinlogEncryptedError,
  type BinlogScan,
  BinlogTailCollector,
  type BinlogTailSummary,
  type BinlogTransaction,
  readLogIndex,
  scanBinlog,
} from '@radondb/mysql/binlog';
import {
  readJson,
  removeDurably,
  syncFolder,
  writeFileDurably,
  writeJsonDurably,
} from '@radondb/runtime/files';
import { decideRewind, type RewindDecision, type RewindFacts } from '../../core/rewind.ts';
import type { RewindRequest } from '../../ports.ts';
import { type MysqldLayout, REWIND_FILE } from '../layout.ts';
import { readBase } from './disk-content.ts';
import { saveTail } from './evidence.ts';
import type { StartMarker } from './start-marker.ts';
import { syncLogs } from './sync-logs.ts';

type Cut = Extract<RewindDecision, { kind: 'cut' }>;

/** The durable state of a rewind, from before the truncation until a start has verified it. */
export interface RewindRecord extends Omit<Cut, 'kind'> {
  readonly state: 'intended' | 'cut' | 'failed';
  readonly epoch: number;
  /** Where mysqld's log ended before the first start on the cut file. */
  readonly logFrom: number;
  readonly why: string | null;
  /** In the state 'intended', an earlier unverified rewind. It applies if this one is dropped. */
  readonly before: RewindRecord | null;
}

/** Reads the files of a stopped mysqld. `beyond` returns the void part of a GTID set. */
export async function readRewindFacts(
  layout: MysqldLayout,
  marker: StartMarker,
  beyond: (content: GtidSet) => GtidSet,
): Promise<RewindFacts> {
  const starts = await marker.starts();
  const nothing = { unreadable: null, tail: null, isNewestFile: true, earlierVoid: EMPTY_GTIDS };
  try {
    const beforeBinlog = await readBase(layout.data);
    const first = await readTail(layout.data, () => false);
    if (first.tail === null)
      return { ...nothing, beforeBinlog, earlierVoid: beyond(beforeBinlog), starts };
    const void_ = beyond(first.content);
    const isVoid = ({ gtid }: BinlogTransaction): boolean =>
      gtid !== null && containsGtids(void_, singleGtid(gtid));
    // The second pass locates the void transactions that the first one found.
    const { tail } = isEmptyGtids(void_) ? first : await readTail(layout.data, isVoid);
    if (tail === null)
      throw new Error(`the binlog in ${layout.data} disappeared while it was being read`);
    return {
      unreadable: null,
      tail,
      isNewestFile: (await readLogIndex(layout.data, BINLOG_INDEX)).at(-1) === tail.file,
      beforeBinlog,
      // A GTID that is in both the last file and an earlier one counts as executed earlier.
      earlierVoid: beyondBoth(
        beyond,
        beforeBinlog,
        unionGtids(tail.previous ?? EMPTY_GTIDS, first.skipped),
      ),
      starts,
    };
  } catch (error) {
    if (!(error instanceof BinlogCorruptError || error instanceof BinlogEncryptedError))
      throw error;
    return { ...nothing, unreadable: error.message, beforeBinlog: EMPTY_GTIDS, starts };
  }
}

async function readTail(
  dataFolder: string,
  isVoid: (transaction: BinlogTransaction) => boolean,
): Promise<BinlogScan & { readonly tail: BinlogTailSummary | null }> {
  const collector = new BinlogTailCollector(isVoid);
  const scan = await scanBinlog(dataFolder, BINLOG_INDEX, (transaction) =>
    collector.accept(transaction),
  );
  return { ...scan, tail: scan.lastFile === null ? null : collector.summary(scan.lastFile) };
}

function beyondBoth(
  beyond: (content: GtidSet) => GtidSet,
  base: GtidSet,
  previous: GtidSet,
): GtidSet {
  const inBase = beyond(base);
  return isEmptyGtids(inBase) ? beyond(previous) : inBase;
}

/** The step that has just become durable. Tests interrupt a rewind at each one. */
export type RewindStage = 'evidence' | 'intent' | 'uuid' | 'truncated' | 'cut';

/**
 * Truncates the void transactions from the binlog, or refuses. Each stage is durable before the
 * next. After a crash before the truncation, the next call decides again. After a later crash, the
 * record makes the next start verify the result, and server_uuid is already new (I11).
 */
export async function rewindBinlog(
  layout: MysqldLayout,
  marker: StartMarker,
  request: RewindRequest & {
    readonly onStage?: (stage: RewindStage) => void;
  },
): Promise<Exclude<RewindDecision, { kind: 'cut' }> | (Cut & { readonly evidence: string })> {
  const onStage = request.onStage ?? (() => {});
  const before = await readUnverifiedRewind(layout);
  if (before?.state === 'failed')
    return { kind: 'refuse', rule: 'rewind-failed', why: before.why ?? 'an earlier rewind failed' };
  const facts = await readRewindFacts(layout, marker, request.beyond);
  const decision = decideRewind(facts);
  if (decision.kind !== 'cut') return decision;
  const { epoch, reason } = request;
  const { file, offset, void_ } = decision;
  const evidence = await saveTail(layout, { file, offset, content: void_, reason, epoch });
  onStage('evidence');
  // If mysqld has not started since an earlier truncation, its next start must roll back both.
  const record: RewindRecord = {
    state: 'intended',
    epoch,
    file: path.basename(file),
    offset,
    void_,
    expected: decision.expected,
    internal: decision.internal + (before?.internal ?? 0),
    voidXids: [...(before?.voidXids ?? []), ...decision.voidXids],
    preparedXids: decision.preparedXids,
    logFrom: before?.logFrom ?? (await syncLogs(layout)),
    why: null,
    before,
  };
  await writeRecord(layout, record);
  onStage('intent');
  await renewServerUuid(layout.data);
  onStage('uuid');
  await truncateDurably(file, offset);
  onStage('truncated');
  await writeRecord(layout, { ...record, state: 'cut', before: null });
  onStage('cut');
  return { ...decision, evidence };
}

/** Returns the unverified rewind, or null. One that never truncated reverts to its `before`. */
export async function readUnverifiedRewind(layout: MysqldLayout): Promise<RewindRecord | null> {
  const record = await readRecord(layout);
  if (record === null || record.state !== 'intended') return record;
  const file = await stat(path.join(layout.data, record.file)).catch(() => null);
  if (file === null || file.size <= record.offset) return { ...record, state: 'cut', before: null };
  if (record.before === null) await forgetRewind(layout);
  else await writeRecord(layout, record.before);
  return record.before;
}

export async function failRewind(
  layout: MysqldLayout,
  record: RewindRecord,
  why: string,
): Promise<void> {
  await writeRecord(layout, { ...record, state: 'failed', why });
}

export async function forgetRewind(layout: MysqldLayout): Promise<void> {
  await removeDurably(path.join(layout.data, REWIND_FILE));
}

/** Replaces server_uuid atomically, because a member without one could not be elected. */
export async function renewServerUuid(
  dataFolder: string,
  uuid: string = randomUUID(),
): Promise<void> {
  await writeFileDurably(path.join(dataFolder, 'auto.cnf'), `[auto]\nserver-uuid=${uuid}\n`);
}

async function truncateDurably(file: string, size: number): Promise<void> {
  await using handle = await open(file, 'r+');
  await handle.truncate(size);
  await handle.sync();
  await syncFolder(path.dirname(file));
}

async function writeRecord(layout: MysqldLayout, record: RewindRecord): Promise<void> {
  // GTID sets are serialized as strings.
  await writeJsonDurably(path.join(layout.data, REWIND_FILE), { formatVersion: 1, ...record });
}

/** An unreadable record counts as a failed rewind, because its progress is unknown. */
async function readRecord(layout: MysqldLayout): Promise<RewindRecord | null> {
  const file = path.join(layout.data, REWIND_FILE);
  try {
    const content = await readJson(file);
    return content === null ? null : parseRecord(content);
  } catch (error) {
    return { ...UNREADABLE, why: `${file} cannot be read: ${String(error)}` };
  }
}

const UNREADABLE: RewindRecord = Object.freeze({
  state: 'failed',
  epoch: 0,
  file: '',
  offset: 0,
  void_: EMPTY_GTIDS,
  expected: EMPTY_GTIDS,
  internal: 0,
  voidXids: [],
  preparedXids: [],
  logFrom: 0,
  why: null,
  before: null,
});

function parseRecord(content: unknown): RewindRecord {
  const fields = new Map(
    typeof content === 'object' && content !== null ? Object.entries(content) : [],
  );
  if (fields.get('formatVersion') !== 1) throw new Error('unsupported formatVersion');
  const state = fields.get('state');
  if (state !== 'intended' && state !== 'cut' && state !== 'failed')
    throw new Error('invalid state');
  const before = fields.get('before') ?? null;
  return {
    state,
    epoch: numberOf(fields.get('epoch')),
    file: String(fields.get('file')),
    offset: numberOf(fields.get('offset')),
    void_: parseGtidSet(String(fields.get('void_'))),
    expected: parseGtidSet(String(fields.get('expected'))),
    internal: numberOf(fields.get('internal')),
    voidXids: textsOf(fields.get('voidXids')),
    preparedXids: textsOf(fields.get('preparedXids')),
    logFrom: numberOf(fields.get('logFrom')),
    why: fields.get('why') === null ? null : String(fields.get('why')),
    before: before === null ? null : parseRecord({ formatVersion: 1, ...Object(before) }),
  };
}

function numberOf(value: unknown): number {
  if (!Number.isSafeInteger(value)) throw new Error(`${String(value)} is not an integer`);
  return Number(value);
}

function textsOf(value: unknown): readonly string[] {
  if (!Array.isArray(value)) throw new Error('a list is missing');
  return value.map(String);
}
