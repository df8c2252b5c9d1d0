import { open, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { collectGtids, type Gtid, type GtidSet } from '@radondb/api/gtid';
import {
  BINLOG_INDEX,
  type BinlogTransaction,
  readLogIndex,
  scanLogFile,
  TransactionTracker,
  type XaChange,
  XidOrder,
  xaInPayload,
} from '@radondb/mysql/binlog';
import { rolledBackSince } from '@radondb/mysql/server';
import type { MysqldSqlAdapter } from '../sql/mysqld-sql.ts';
import { preparedXids } from './rewind-check.ts';

/** Recovery sorts ordinary prepared transactions into the same list. Their XIDs begin with MySQLXid. */
const INTERNAL_XID = `1:${'4d7953514c586964'.padEnd(48, '0')}:`;
/** No further binlog file is read once this much has been. It bounds the delay of a start. */
const LOOK_BACK_BYTES = 256 * 1024 ** 2;

export interface LoggedChange extends XaChange {
  readonly gtid: Gtid | null;
  /** How many InnoDB commits follow it in the binlog. */
  readonly laterCommits: number;
}

/**
 * Returns why the rows may not match the GTIDs after crash recovery, or null. Rolling back an
 * unfinished XA transaction is correct, unless recovery confused it with one that it had to keep.
 */
export async function whyUnsound(
  sql: MysqldSqlAdapter,
  recovery: {
    readonly logFile: string;
    /** Where the log of this start begins. */
    readonly logFrom: number;
    /** The last binlog file before this start, which recovery used, or null. */
    readonly binlog: string | null;
    /** XA transactions that a rewind has cut off that file. */
    readonly cut: number;
    readonly mayHaveLostLog?: boolean;
  },
): Promise<{ readonly why: string; readonly suspects: GtidSet } | null> {
  const { logFile, logFrom, binlog, cut } = recovery;
  const { xa, committed } = await rolledBackSince(logFile, logFrom);
  const isReported = xa > cut;
  if (!(isReported || recovery.mayHaveLostLog) || binlog === null) return null;
  const count = isReported ? xa : 'an unknown number of';
  // This includes transactions that were prepared in earlier files.
  const prepared = await preparedXids(sql);
  const changes = await xaChanges(binlog).catch(() => null);
  const all = changes === null ? [] : [...(await xaChangesBefore(binlog)), ...changes];
  const lost = lostIn(all, prepared);
  const unfinished = xa - cut + committed - lostIn(changes ?? [], prepared);
  const suspects = suspectsIn(all, prepared, isReported ? unfinished : 0);
  if (lost > 0) {
    const why = `recovery rolled back ${count} XA transaction(s), of which ${lost} are prepared according to the binlog`;
    return { why, suspects };
  }
  const isSound =
    changes === null
      ? !isReported
      : canDistinguish([...prepared, ...changes.map(({ xid }) => xid)]);
  const why = `recovery rolled back ${count} XA transaction(s) and may have confused XIDs with different formatIDs: some may be committed or prepared on other members`;
  return isSound ? null : { why, suspects };
}

/**
 * The GTIDs of the committed XA transactions that recovery can have lost. mysqld does not name
 * them, but InnoDB commits in binlog order, so only the last commits can have been unfinished.
 * @param unfinished an upper bound on the number of those commits
 */
export function suspectsIn(
  changes: readonly LoggedChange[],
  prepared: readonly string[],
  unfinished: number,
): GtidSet {
  const open = new Map<string, Gtid | null>();
  const ended: (Gtid | null)[] = [];
  for (const { xid, to, gtid, laterCommits } of changes) {
    if (prepared.includes(xid)) continue;
    if (to === 'ended' && laterCommits < unfinished) ended.push(open.get(xid) ?? null, gtid);
    if (to === 'ended') open.delete(xid);
    else open.set(xid, gtid);
  }
  return collectGtids(ended.filter((gtid) => gtid !== null));
}

/** Counts the XA transactions that are prepared according to the binlog, but not on the server. */
export function lostIn(changes: readonly XaChange[], prepared: readonly string[]): number {
  const left = new Set<string>();
  for (const { xid, to } of changes) {
    if (to === 'prepared') left.add(xid);
    else left.delete(xid);
  }
  return [...left].filter((xid) => !prepared.includes(xid)).length;
}

function canDistinguish(xids: readonly string[]): boolean {
  const order = new XidOrder();
  for (const xid of [INTERNAL_XID, ...xids]) order.add(xid);
  return order.isSound;
}

/** The changes in the files that precede `binlog`. It stops at one that cannot be read. */
async function xaChangesBefore(binlog: string): Promise<readonly LoggedChange[]> {
  const files = await readLogIndex(dirname(binlog), BINLOG_INDEX);
  const found: (readonly LoggedChange[])[] = [];
  let bytes = (await stat(binlog)).size;
  for (const file of files.slice(0, Math.max(0, files.indexOf(binlog))).toReversed()) {
    const changes = bytes < LOOK_BACK_BYTES ? await xaChanges(file).catch(() => null) : null;
    if (changes === null) break;
    found.unshift(changes);
    bytes += (await stat(file)).size;
  }
  // Recovery commits nothing from these files.
  return found.flat().map((it) => ({ ...it, laterCommits: Number.POSITIVE_INFINITY }));
}

/** Returns the changes in binlog order. @throws if part of the file cannot be read */
async function xaChanges(binlog: string): Promise<readonly LoggedChange[]> {
  const found: { readonly transaction: BinlogTransaction; readonly ordinary: number }[] = [];
  let ordinary = 0;
  await scanLogFile(binlog, new TransactionTracker('binlog'), (transaction) => {
    const { kind, xa } = transaction;
    if (kind === 'payload' || xa !== null) found.push({ transaction, ordinary });
    else if (kind !== 'other') ordinary += 1;
  });
  const changes: LoggedChange[] = [];
  let laterFound = 0;
  await using handle = await open(binlog, 'r');
  for (const { transaction, ordinary: earlier } of found.toReversed()) {
    const change = transaction.xa ?? (await xaInPayload(handle, transaction));
    const laterCommits = ordinary - earlier + laterFound;
    if (change !== null) changes.push({ ...change, gtid: transaction.gtid, laterCommits });
    if (change?.to !== 'prepared') laterFound += 1;
  }
  return changes.reverse();
}
