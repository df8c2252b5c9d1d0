import { readFile } from 'node:fs/promises';
import path from 'node:path';
import {
  EMPTY_GTIDS,
  equalGtids,
  type GtidSet,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api/gtid';
import {
  BINLOG_INDEX,
  RELAY_LOG_INDEX,
  readLogIndex,
  scanBinlog,
  scanLogFile,
  scanRelayLogs,
  TransactionTracker,
} from '@radondb/mysql/binlog';
import { readJson, writeJsonDurably } from '@radondb/runtime/files';
import type { DiskContent } from '../../ports.ts';
import { BASE_FILE } from '../layout.ts';

/**
 * Records the GTIDs that came with a clone or restore. MySQL keeps them only in the table
 * mysql.gtid_executed, never in Previous_gtids, so a scan of a stopped member's binlog would miss
 * them (I3, I4).
 */
export async function recordBase(dataFolder: string, executed: GtidSet): Promise<void> {
  const { content } = await scanBinlog(dataFolder, BINLOG_INDEX);
  const known = await readBase(dataFolder);
  // The base only grows. An overlap with the binlog is harmless.
  const base = unionGtids(known, subtractGtids(executed, content));
  if (!equalGtids(base, known)) {
    await writeJsonDurably(path.join(dataFolder, BASE_FILE), { notInBinlog: base.toString() });
  }
}

export async function readDiskContent(dataFolder: string): Promise<DiskContent> {
  const base = await readBase(dataFolder);
  const binlog = await scanBinlog(dataFolder, BINLOG_INDEX);
  const relayLog = await scanRelayLogs(dataFolder, RELAY_LOG_INDEX);
  return {
    binlog: unionGtids(base, binlog.content),
    relayLog: relayLog.content,
    purged: unionGtids(base, binlog.purged),
    serverUuid: await readServerUuid(dataFolder),
  };
}

/** The GTIDs of the last relay log file that has a complete transaction. */
export async function readNewestRelayed(dataFolder: string): Promise<GtidSet> {
  const files = await readLogIndex(dataFolder, RELAY_LOG_INDEX);
  for (const file of files.toReversed()) {
    const { own } = await scanLogFile(file, new TransactionTracker('relay-log'));
    if (!isEmptyGtids(own)) return own;
  }
  return EMPTY_GTIDS;
}

/** The GTIDs that `recordBase` has recorded. */
export async function readBase(dataFolder: string): Promise<GtidSet> {
  const file = path.join(dataFolder, BASE_FILE);
  const content = await readJson(file);
  if (content === null) return EMPTY_GTIDS;
  if (typeof content !== 'object' || !('notInBinlog' in content))
    throw new Error(`${file} is damaged`);
  return parseGtidSet(String(content.notInBinlog));
}

/** Returns null if the server was never started. */
export async function readServerUuid(dataFolder: string): Promise<string | null> {
  const content = await readFile(path.join(dataFolder, 'auto.cnf'), 'utf8').catch(() => '');
  return /^server-uuid\s*=\s*([0-9a-f-]{36})\s*$/imu.exec(content)?.[1]?.toLowerCase() ?? null;
}
