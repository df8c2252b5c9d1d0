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
import { logSize } from '@radondb/mysql/server';
import {
  readJson,
  removeDurably,
  syncFolder,
  writeFileDurably,
  writeJsonDurably,
} from '@radondb/runtime/files';
import { decideRewind, type RewindDecision, type RewindFacts } from '../core/rewind.ts';
import { readBase } from './disk-content.ts';
import { saveTail } from './evidence.ts';
import { type MysqldLayout, REWIND_FILE } from './layout.ts';
import type { StartMarker } from './start-marker.ts';

type Cut = Extract<RewindDecision, { kind: 'cut' }>;

/** What is durable about a rewind from before its cut until the start on it was found to be right. */
export interface RewindRecord {
  readonly state: 'intended' | 'cut' | 'failed';
  readonly epoch: number;
  readonly file: string;
  readonly offset: number;
  readonly void_: GtidSet;
  readonly expected: GtidSet;
  readonly internal: number;
  readonly voidXids: readonly string[];
  readonly preparedXids: readonly string[];
  /** Where mysqld's log ended before the first start on the cut file. */
  readonly logFrom: number;
  readonly why: string | null;
  /** Of an intent: the cut before it that no start has verified yet. It holds again if this one comes to nothing. */
  readonly before: RewindRecord | null;
}

/** Reads the files of a mysqld that is down. `beyond` gives what of a set never happened. */
export async function lookAtTail(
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
    // Read again only when something is void, now that it is known what.
    const { tail } = isEmptyGtids(void_) ? first : await readTail(layout.data, isVoid);
    if (tail === null)
      throw new Error(`the binlog in ${layout.data} disappeared while it was being read`);
    return {
      unreadable: null,
      tail,
      isNewestFile: (await readLogIndex(layout.data, BINLOG_INDEX)).at(-1) === tail.file,
      beforeBinlog,
      // Also what the last file and an earlier one both hold: it was executed before.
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

/** Named after what is durable when the hook is called: a test ends the rewind there. */
export type RewindStage = 'evidence' | 'intent' | 'uuid' | 'truncated' | 'cut';

/**
 * Cuts what never happened off the binlog, or refuses. Every stage is durable before the next, so that a crash anywhere is completed by
 * the next call: until the file is cut it decides anew; afterwards there is nothing to cut, the record says that a start must be verified,
 * and the new server_uuid, older than the cut, is there (I11).
 */
export async function rewindBinlog(
  layout: MysqldLayout,
  marker: StartMarker,
  request: {
    readonly beyond: (content: GtidSet) => GtidSet;
    readonly epoch: number;
    readonly reason: string;
    readonly onStage?: (stage: RewindStage) => void;
  },
): Promise<Exclude<RewindDecision, { kind: 'cut' }> | (Cut & { readonly evidence: string })> {
  const onStage = request.onStage ?? (() => {});
  const before = await recordOfCut(layout);
  if (before?.state === 'failed')
    return { kind: 'refuse', rule: 'rewind-failed', why: before.why ?? 'an earlier rewind failed' };
  const facts = await lookAtTail(layout, marker, request.beyond);
  const decision = decideRewind(facts);
  if (decision.kind !== 'cut') return decision;
  const { epoch, reason } = request;
  const { file, offset, void_ } = decision;
  const evidence = await saveTail(layout, { file, offset, content: void_, reason, epoch });
  onStage('evidence');
  // A second cut, after one whose start was never tried: both must be undone by the start that follows.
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
    logFrom: before?.logFrom ?? (await logSize(layout.log)),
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

/** The record of a cut that no start has been found right on yet; null: there is none. An intent that came to nothing is forgotten, not what it stood on. */
export async function recordOfCut(layout: MysqldLayout): Promise<RewindRecord | null> {
  const record = await readRecord(layout);
  if (record === null || record.state !== 'intended') return record;
  const size = await sizeOf(path.join(layout.data, record.file));
  if (size === null || size <= record.offset) return { ...record, state: 'cut', before: null };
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

/** The server comes back with a uuid that it never had, at once and durably: there is no moment without one, in which it could not be elected. */
export async function renewServerUuid(dataFolder: string): Promise<void> {
  await writeFileDurably(
    path.join(dataFolder, 'auto.cnf'),
    `[auto]\nserver-uuid=${randomUUID()}\n`,
  );
}

async function sizeOf(file: string): Promise<number | null> {
  return await stat(file).then(
    ({ size }) => size,
    () => null,
  );
}

async function truncateDurably(file: string, size: number): Promise<void> {
  const handle = await open(file, 'r+');
  try {
    await handle.truncate(size);
    await handle.sync();
  } finally {
    await handle.close();
  }
  await syncFolder(path.dirname(file));
}

async function writeRecord(layout: MysqldLayout, record: RewindRecord): Promise<void> {
  // GTID sets are their text in JSON.
  await writeJsonDurably(path.join(layout.data, REWIND_FILE), { formatVersion: 1, ...record });
}

/** A record that cannot be read says that something was begun, and not what: as good as failed. */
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

/** @throws Error when it is not what `writeRecord` writes */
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
