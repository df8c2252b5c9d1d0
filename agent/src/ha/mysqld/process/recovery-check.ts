import { open, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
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
): Promise<string | null> {
  const { logFile, logFrom, binlog, cut } = recovery;
  const { xa } = await rolledBackSince(logFile, logFrom);
  const isReported = xa > cut;
  if (!(isReported || recovery.mayHaveLostLog) || binlog === null) return null;
  const count = isReported ? xa : 'an unknown number of';
  // This includes transactions that were prepared in earlier files.
  const prepared = await preparedXids(sql);
  const changes = await xaChanges(binlog).catch(() => null);
  const lost =
    changes === null ? 0 : lostIn([...(await xaChangesBefore(binlog)), ...changes], prepared);
  if (lost > 0)
    return `recovery rolled back ${count} XA transaction(s), of which ${lost} are prepared according to the binlog`;
  const isSound =
    changes === null
      ? !isReported
      : canDistinguish([...prepared, ...changes.map(({ xid }) => xid)]);
  return isSound
    ? null
    : `recovery rolled back ${count} XA transaction(s) and may have confused XIDs with different formatIDs: some may be committed or prepared on other members`;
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
async function xaChangesBefore(binlog: string): Promise<readonly XaChange[]> {
  const files = await readLogIndex(dirname(binlog), BINLOG_INDEX);
  const found: (readonly XaChange[])[] = [];
  let bytes = (await stat(binlog)).size;
  for (const file of files.slice(0, Math.max(0, files.indexOf(binlog))).toReversed()) {
    const changes = bytes < LOOK_BACK_BYTES ? await xaChanges(file).catch(() => null) : null;
    if (changes === null) break;
    found.unshift(changes);
    bytes += (await stat(file)).size;
  }
  return found.flat();
}

/** Returns the changes in binlog order. @throws if part of the file cannot be read */
async function xaChanges(binlog: string): Promise<readonly XaChange[]> {
  const found: BinlogTransaction[] = [];
  await scanLogFile(binlog, new TransactionTracker('binlog'), (transaction) => {
    if (transaction.kind === 'payload' || transaction.xa !== null) found.push(transaction);
  });
  const changes: XaChange[] = [];
  await using handle = await open(binlog, 'r');
  for (const transaction of found) {
    const change = transaction.xa ?? (await xaInPayload(handle, transaction));
    if (change !== null) changes.push(change);
  }
  return changes;
}
