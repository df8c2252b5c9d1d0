/**
 * RESET REPLICA deletes the relay log files before their index and the applier's position. If mysqld
 * is killed in between, it refuses to replicate with error 1872 until the reset is repeated.
 */
import { containsGtids, EMPTY_GTIDS, type GtidSet } from '@radondb/api/gtid';
import {
  RELAY_LOG_INDEX,
  readLogIndex,
  scanLogFile,
  TransactionTracker,
} from '@radondb/mysql/binlog';
import type { Logger } from '@radondb/runtime';
import { exists } from '@radondb/runtime/files';
import type { RecoveryFindings } from '../../ports.ts';
import type { MysqldSqlAdapter } from '../sql/mysqld-sql.ts';

const HAS_SOURCE = "SELECT 1 FROM mysql.slave_master_info WHERE Channel_name = '' AND Host <> ''";

export interface RelayLogFiles {
  readonly present: readonly string[];
  readonly missing: readonly string[];
}

/** Call it before the start, at which mysqld creates a file and may reuse the name of a missing one. */
export async function listRelayLog(dataFolder: string): Promise<RelayLogFiles | null> {
  // `newestRelayed` reports an index that cannot be read.
  const files = await readLogIndex(dataFolder, RELAY_LOG_INDEX).catch(() => null);
  const present: string[] = [];
  const missing: string[] = [];
  for (const file of files ?? []) ((await exists(file)) ? present : missing).push(file);
  return files && { present, missing };
}

/**
 * Nothing shows why a file is missing or what it contained, so it always counts as a loss (I8).
 * Unapplied transactions in the other files stay until a primary can send them again (I5).
 */
export async function resetIncompleteRelayLog(
  sql: MysqldSqlAdapter,
  { present, missing }: RelayLogFiles,
  found: RecoveryFindings,
  log: Logger,
): Promise<void> {
  if (missing.length === 0 && present.length > 0) return;
  if (missing.length === 0 && (await sql.rows('read the source', HAS_SOURCE)).length === 0) return;
  log.warn({ missing }, 'relay log files are missing');
  await found.onLoss(EMPTY_GTIDS);
  if (await areApplied(present, (await sql.content()).executed)) await sql.resetReplica();
}

async function areApplied(files: readonly string[], executed: GtidSet): Promise<boolean> {
  const tracker = new TransactionTracker('relay-log');
  for (const file of files) {
    const scan = await scanLogFile(file, tracker).catch(() => null);
    if (scan === null || !containsGtids(executed, scan.own)) return false;
  }
  return true;
}
