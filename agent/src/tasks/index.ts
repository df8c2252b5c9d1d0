import { applicationPassword, reloadApplicationSecret } from './application-password.ts';
import { archive } from './archive.ts';
import { archiveFill } from './archive-fill.ts';
import { auditAccounts } from './audit-accounts.ts';
import { binlogEndpoint, copyBinlogConsumers } from './binlog-endpoint.ts';
import { binlogRetention } from './binlog-retention.ts';
import { blockingSessions } from './blocking-sessions.ts';
import { disabledEngines } from './disabled-engines.ts';
import { emptiedTables } from './emptied-tables.ts';
import { eventStatus } from './event-status.ts';
import { evidenceRetention } from './evidence-retention.ts';
import { expiredAccounts } from './expired-accounts.ts';
import { recordHistory } from './history.ts';
import { initSql } from './init-sql.ts';
import { measureLoad } from './load.ts';
import { memoryGuard } from './memory-guard.ts';
import { oomKills } from './oom-kills.ts';
import { primaryKeys } from './primary-keys.ts';
import { capQueryLogs, rotateQueryLogs } from './rotate-logs.ts';
import { shadowAccounts } from './shadow-accounts.ts';
import { shipErrorLog, shipQueryLogs } from './ship-logs.ts';
import type { BackgroundTask } from './task.ts';
import { unloggedCascades } from './unlogged-cascades.ts';
import { unreachableSessions } from './unreachable-sessions.ts';
import { volumeUsage } from './volume-usage.ts';
import { warmPool } from './warm-pool.ts';
import { withdrawnSessions } from './withdrawn-sessions.ts';

/** Every member runs these, each in the role that it names. */
export const BACKGROUND_TASKS: readonly BackgroundTask[] = [
  eventStatus,
  initSql,
  primaryKeys,
  emptiedTables,
  disabledEngines,
  withdrawnSessions(),
  ...expiredAccounts(),
  unreachableSessions,
  blockingSessions,
  memoryGuard(),
  oomKills(),
  shadowAccounts,
  reloadApplicationSecret,
  applicationPassword,
  shipErrorLog,
  shipQueryLogs,
  auditAccounts,
  rotateQueryLogs(),
  capQueryLogs(),
  archive,
  archiveFill,
  binlogEndpoint,
  copyBinlogConsumers,
  unloggedCascades,
  binlogRetention,
  evidenceRetention,
  measureLoad,
  recordHistory,
  volumeUsage,
  warmPool,
];
