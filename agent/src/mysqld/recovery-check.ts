import { open } from 'node:fs/promises';
import {
  type BinlogTransaction,
  scanLogFile,
  TransactionTracker,
  type XaChange,
  XidOrder,
  xaInPayload,
} from '@radondb/mysql/binlog';
import { rolledBackSince } from '@radondb/mysql/server';
import type { MysqldSqlAdapter } from './mysqld-sql.ts';
import { preparedXids } from './rewind-check.ts';

/**
 * Why the rows of a server that has just recovered may not be what its GTIDs say; null: they are. XA transactions that were under way are rolled back
 * rightly, so it is asked only when there were some whether recovery could tell them from those that it should have kept.
 */
export async function whyUnsound(
  sql: MysqldSqlAdapter,
  recovery: {
    readonly logFile: string;
    /** Where the log of this start begins. */
    readonly logFrom: number;
    /** The last binlog file before this start, which recovery went by; null: there was none. */
    readonly binlog: string | null;
    /** XA transactions that a rewind has cut off that file. */
    readonly cut: number;
  },
): Promise<string | null> {
  const { logFile, logFrom, binlog, cut } = recovery;
  const { xa } = await rolledBackSince(logFile, logFrom);
  if (xa <= cut || binlog === null) return null;
  // Also what earlier files prepared.
  const prepared = await preparedXids(sql);
  const changes = await xaChanges(binlog).catch(() => null);
  const lost = lostIn(changes ?? [], prepared);
  if (lost > 0)
    return `recovery rolled back ${xa} XA transaction(s), of which ${lost} are prepared according to the binlog`;
  const isSound = changes !== null && areToldApart([...prepared, ...changes.map(({ xid }) => xid)]);
  return isSound
    ? null
    : `recovery rolled back ${xa} XA transaction(s) and may have confused XIDs with different formatIDs: some may be committed or prepared on other members`;
}

/** How many the file leaves prepared that are not. Pure. */
export function lostIn(changes: readonly XaChange[], prepared: readonly string[]): number {
  const left = new Set<string>();
  for (const { xid, to } of changes) {
    if (to === 'prepared') left.add(xid);
    else left.delete(xid);
  }
  return [...left].filter((xid) => !prepared.includes(xid)).length;
}

function areToldApart(xids: readonly string[]): boolean {
  const order = new XidOrder();
  for (const xid of xids) order.add(xid);
  return order.isSound;
}

/** In the order of the file. @throws when some of it cannot be read */
async function xaChanges(binlog: string): Promise<readonly XaChange[]> {
  const found: BinlogTransaction[] = [];
  await scanLogFile(binlog, new TransactionTracker('binlog'), (transaction) => {
    if (transaction.kind === 'payload' || transaction.xa !== null) found.push(transaction);
  });
  const changes: XaChange[] = [];
  const handle = await open(binlog, 'r');
  try {
    for (const transaction of found) {
      const change = transaction.xa ?? (await xaInPayload(handle, transaction));
      if (change !== null) changes.push(change);
    }
  } finally {
    await handle.close();
  }
  return changes;
}
