import {
  applicationPassword,
  reloadApplicationSecret,
} from '../features/accounts/application-password.ts';
import { expiredAccounts } from '../features/accounts/expired-accounts.ts';
import { shadowAccounts } from '../features/accounts/shadow-accounts.ts';
import { withdrawnSessions } from '../features/accounts/withdrawn-sessions.ts';
import { measureLoad } from '../features/autoscaling/measure-load.ts';
import { archive } from '../features/backup/archive/archive.ts';
import { archiveFill } from '../features/backup/archive/archive-fill.ts';
import {
  binlogEndpoint,
  copyBinlogConsumers,
} from '../features/change-data-capture/binlog-endpoint.ts';
import { unloggedCascades } from '../features/change-data-capture/unlogged-cascades.ts';
import { binlogRetention } from '../features/disk-space/binlog-retention.ts';
import { evidenceRetention } from '../features/disk-space/evidence-retention.ts';
import { volumeUsage } from '../features/disk-space/volume-usage.ts';
import { eventStatus } from '../features/events/event-status.ts';
import { recordHistory } from '../features/history/record-history.ts';
import { initSql } from '../features/init-sql/init-sql.ts';
import { auditAccounts } from '../features/logs/audit-accounts.ts';
import { capQueryLogs, rotateQueryLogs } from '../features/logs/rotate-logs.ts';
import { shipErrorLog, shipQueryLogs } from '../features/logs/ship-logs.ts';
import { memoryGuard } from '../features/memory/memory-guard.ts';
import { oomKills } from '../features/memory/oom-kills.ts';
import { blockingSessions } from '../features/sessions/blocking-sessions.ts';
import { unreachableSessions } from '../features/sessions/unreachable-sessions.ts';
import { disabledEngines } from '../features/table-checks/disabled-engines.ts';
import { emptiedTables } from '../features/table-checks/emptied-tables.ts';
import { primaryKeys } from '../features/verify/primary-keys.ts';
import { warmPool } from '../features/warming/warm-pool.ts';
import type { BackgroundTask } from './task.ts';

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
