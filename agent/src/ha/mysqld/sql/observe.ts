import { isRecord } from '@radondb/api';
import { parseGtidSet } from '@radondb/api/gtid';
import { quote } from '@radondb/mysql/client';
import type { RowDataPacket } from 'mysql2/promise';
import type { MysqlObservation } from '../../ports.ts';
import type { RelayGate } from '../../relay-gate/gate.ts';

/** The settings that I1, I5 and the binlog scanner require. Other values are reported as unsafe. */
const REQUIRED_SETTINGS: readonly (readonly [name: string, value: string])[] = [
  ['sync_binlog', '1'],
  ['innodb_flush_log_at_trx_commit', '1'],
  ['relay_log_recovery', 'OFF'],
  ['replica_preserve_commit_order', 'ON'],
  ['log_replica_updates', 'ON'],
  ['log_bin', 'ON'],
  ['gtid_mode', 'ON'],
  ['enforce_gtid_consistency', 'ON'],
  ['binlog_checksum', 'CRC32'],
  ['binlog_encryption', 'OFF'],
  ['rpl_semi_sync_source_wait_point', 'AFTER_SYNC'],
];

/** The error of workers that waited to commit behind the one that failed. */
const STOPPED_BY_OTHER_WORKER = 3030;

const READ_VARIABLES = [
  ...REQUIRED_SETTINGS.map(([name]) => name),
  'sync_relay_log',
  'binlog_group_commit_sync_delay',
  'binlog_group_commit_sync_no_delay_count',
  'read_only',
  'super_read_only',
  'offline_mode',
  'general_log',
  'log_output',
  'rpl_semi_sync_source_enabled',
  'rpl_semi_sync_source_timeout',
  'rpl_semi_sync_source_wait_for_replica_count',
  'rpl_semi_sync_source_wait_no_replica',
  'rpl_semi_sync_replica_enabled',
];

/** An SQL condition that excludes internal sessions. `p` is performance_schema.processlist. */
export function isClient(ownUsers: readonly string[]): string {
  return `p.USER NOT IN ('system user', 'event_scheduler', 'mysql.session', ${ownUsers.map(quote).join(', ')}) AND p.COMMAND <> 'Daemon'`;
}

/**
 * Every DDL statement holds the shared backup lock, whatever comments precede it, and also in a
 * procedure or a prepared statement.
 */
function oldestDdlQuery(ownUsers: readonly string[]): string {
  const isReplay = "t.NAME IN ('thread/sql/replica_worker', 'thread/sql/replica_sql')";
  return `SELECT JSON_OBJECT('connection', t.PROCESSLIST_ID, 'seconds', t.PROCESSLIST_TIME, 'replay', ${isReplay})
    FROM performance_schema.metadata_locks l JOIN performance_schema.threads t ON t.THREAD_ID = l.OWNER_THREAD_ID
    WHERE l.OBJECT_TYPE = 'BACKUP LOCK' AND l.LOCK_TYPE = 'INTENTION_EXCLUSIVE' AND l.LOCK_DURATION = 'TRANSACTION'
      AND (${isReplay} OR (t.PROCESSLIST_INFO IS NOT NULL AND t.PROCESSLIST_USER NOT IN (${ownUsers.map(quote).join(', ')})))
    ORDER BY t.PROCESSLIST_TIME DESC LIMIT 1`;
}

/** DDL stays in the commit stage while it removes files, which blocks no other commit. */
const DDL_THREADS = `SELECT OWNER_THREAD_ID FROM performance_schema.metadata_locks
  WHERE OBJECT_TYPE = 'BACKUP LOCK' AND OWNER_THREAD_ID IS NOT NULL`;

/** Reads a whole observation in one round trip. */
export function observationQuery(ownUsers: readonly string[]): string {
  const variables = READ_VARIABLES.flatMap((name) => [quote(name), `@@GLOBAL.${name}`]).join(', ');
  return `SELECT @@version AS version, @@server_uuid AS uuid, @@GLOBAL.gtid_purged AS purged,
    JSON_OBJECT(${variables}) AS variables,
    (SELECT JSON_OBJECTAGG(VARIABLE_NAME, VARIABLE_VALUE) FROM performance_schema.global_status
      WHERE VARIABLE_NAME LIKE 'Rpl\\_semi\\_sync\\_%' OR VARIABLE_NAME = 'Innodb_buffer_pool_bytes_dirty') AS status,
    (SELECT JSON_OBJECT('host', c.HOST, 'port', c.PORT, 'state', s.SERVICE_STATE, 'errno', s.LAST_ERROR_NUMBER, 'error', s.LAST_ERROR_MESSAGE)
      FROM performance_schema.replication_connection_configuration c
      JOIN performance_schema.replication_connection_status s USING (CHANNEL_NAME) WHERE c.CHANNEL_NAME = '') AS receiver,
    (SELECT RECEIVED_TRANSACTION_SET FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = '') AS retrieved,
    (SELECT SERVICE_STATE FROM performance_schema.replication_applier_status WHERE CHANNEL_NAME = '') AS applier,
    (SELECT CONCAT(LAST_ERROR_NUMBER, ': ', LAST_ERROR_MESSAGE) FROM performance_schema.replication_applier_status_by_worker
      WHERE CHANNEL_NAME = '' AND LAST_ERROR_NUMBER <> 0
      ORDER BY LAST_ERROR_NUMBER = ${STOPPED_BY_OTHER_WORKER} LIMIT 1) AS worker_error,
    (SELECT CONCAT(LAST_ERROR_NUMBER, ': ', LAST_ERROR_MESSAGE) FROM performance_schema.replication_applier_status_by_coordinator
      WHERE CHANNEL_NAME = '' AND LAST_ERROR_NUMBER <> 0 LIMIT 1) AS coordinator_error,
    (SELECT MAX(TIMESTAMPDIFF(MICROSECOND, APPLYING_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP, NOW(6)))
      FROM performance_schema.replication_applier_status_by_worker
      WHERE CHANNEL_NAME = '' AND APPLYING_TRANSACTION <> '' AND APPLYING_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP > '1970-01-02') AS behind,
    (SELECT COUNT(*) FROM performance_schema.processlist p WHERE ${isClient(ownUsers)}) AS clients,
    IF(@@GLOBAL.super_read_only, NULL, (SELECT JSON_ARRAYAGG(PROCESSLIST_ID) FROM performance_schema.threads
      WHERE PROCESSLIST_STATE = 'waiting for handler commit' AND PROCESSLIST_USER NOT IN (${ownUsers.map(quote).join(', ')})
        AND THREAD_ID NOT IN (${DDL_THREADS}))) AS committing,
    IF(@@GLOBAL.super_read_only, 0, (SELECT SUM_NUMBER_OF_BYTES_WRITE FROM performance_schema.file_summary_by_event_name
      WHERE EVENT_NAME = 'wait/io/file/sql/binlog')) AS binlog_bytes,
    (${oldestDdlQuery(ownUsers)}) AS ddl,
    GTID_SUBTRACT(COALESCE((SELECT RECEIVED_TRANSACTION_SET FROM performance_schema.replication_connection_status
      WHERE CHANNEL_NAME = ''), ''), @@GLOBAL.gtid_executed) = '' AS applied_all,
    @@GLOBAL.gtid_executed AS executed`;
}

function hasGeneralLog(variables: Record<string, unknown>): boolean {
  return isOn(variables['general_log']) && text(variables['log_output']).includes('TABLE');
}

/** Reads the row of `observationQuery`. It names the real source in place of the gate's address. */
export function observationOf(row: RowDataPacket, gate: RelayGate | null): MysqlObservation {
  const variables = record(row['variables']);
  const status = record(row['status']);
  const receiver = row['receiver'] === null ? null : record(row['receiver']);
  const on = (name: string) => isOn(variables[name]);
  const host = text(receiver?.['host']);
  const dialed = { host, port: Number(receiver?.['port']) };
  const behindGate = gate?.sourceBehind(dialed) ?? null;
  const source = behindGate ?? dialed;
  const error = text(receiver?.['error']).replace(
    `${host}:${dialed.port}`,
    `${source.host}:${source.port}`,
  );
  const cause = behindGate !== null && gate?.connectionError ? ` (${gate.connectionError})` : '';
  const state = receiverState(text(receiver?.['state']));
  const replicaActive = isOn(status['Rpl_semi_sync_replica_status']);
  // The receiver of a migration connects directly, and never acknowledges (M1).
  const isGated = gate !== null && (behindGate !== null || state === 'OFF' || !replicaActive);
  const isOne = (name: string): boolean => Number(variables[name]) === 1;
  return {
    version: text(row['version']),
    serverUuid: text(row['uuid']),
    executed: parseGtidSet(text(row['executed'])),
    retrieved: parseGtidSet(text(row['retrieved'])),
    purged: parseGtidSet(text(row['purged'])),
    readOnly: on('read_only'),
    superReadOnly: on('super_read_only'),
    offline: on('offline_mode'),
    hasGeneralLog: hasGeneralLog(variables),
    connections: Number(row['clients']),
    committing: numbers(row['committing']),
    binlogBytes: Number(row['binlog_bytes'] ?? 0),
    dirtyBytes: Number(status['Innodb_buffer_pool_bytes_dirty'] ?? 0),
    ...ddlOf(row),
    source: host === '' ? null : source,
    receiver: state,
    receiverError:
      Number(receiver?.['errno'] ?? 0) === 0
        ? null
        : withoutData(`${receiver?.['errno']}: ${error}${cause}`),
    applierRunning: row['applier'] === 'ON',
    applierError: applierErrorOf(row),
    lagMs: lagOf(row, host !== ''),
    groupCommit: {
      delayUs: Number(variables['binlog_group_commit_sync_delay']),
      noDelayCount: Number(variables['binlog_group_commit_sync_no_delay_count']),
    },
    semiSync: {
      sourceEnabled: on('rpl_semi_sync_source_enabled'),
      sourceActive: isOn(status['Rpl_semi_sync_source_status']),
      sourceClients: Number(status['Rpl_semi_sync_source_clients'] ?? 0),
      waitForReplicaCount: Number(variables['rpl_semi_sync_source_wait_for_replica_count']),
      timeoutMs: Number(variables['rpl_semi_sync_source_timeout']),
      waitNoReplica: on('rpl_semi_sync_source_wait_no_replica'),
      waitPoint: text(variables['rpl_semi_sync_source_wait_point']),
      waitSessions: Number(status['Rpl_semi_sync_source_wait_sessions'] ?? 0),
      unacknowledgedCommits: Number(status['Rpl_semi_sync_source_no_tx'] ?? 0),
      acknowledgedCommits: Number(status['Rpl_semi_sync_source_yes_tx'] ?? 0),
      waits: Number(status['Rpl_semi_sync_source_tx_waits'] ?? 0),
      waitedMs: Number(status['Rpl_semi_sync_source_tx_wait_time'] ?? 0) / 1_000,
      replicaEnabled: on('rpl_semi_sync_replica_enabled'),
      replicaActive,
    },
    // Applied transactions leave the relay log, so their commits must be durable too.
    syncsRelayLog:
      (isGated || isOne('sync_relay_log')) &&
      isOne('sync_binlog') &&
      isOne('innodb_flush_log_at_trx_commit'),
    unsafeSettings: REQUIRED_SETTINGS.filter(
      ([name, value]) => !matches(variables[name], value),
    ).map(([name]) => name),
  };
}

function ddlOf(row: RowDataPacket): Pick<MysqlObservation, 'ddl'> {
  const { connection, seconds, replay } = record(row['ddl']);
  if (typeof connection !== 'number') return {};
  // The primary's clock may be ahead of this one.
  return { ddl: { connection, seconds: Math.max(0, Number(seconds)), isReplay: isOn(replay) } };
}

function applierErrorOf(row: RowDataPacket): string | null {
  const error = nullableText(row['worker_error']) ?? nullableText(row['coordinator_error']);
  return error === null ? null : withoutData(error);
}

/**
 * Redacts an error for logs and the status. Statements and keys can hold passwords or user data.
 */
export function withoutData(error: string): string {
  return error
    .replace(/\b(Query: ).*$/su, '$1…')
    .replace(/\b(Duplicate entry ).*( for key )/su, '$1…$2');
}

function lagOf(row: RowDataPacket, hasSource: boolean): number | null {
  if (!hasSource) return null;
  if (Number(row['applied_all']) === 1) return 0;
  if (row['behind'] === null) return null;
  return Math.max(0, Number(row['behind']) / 1_000);
}

function receiverState(state: string): 'ON' | 'OFF' | 'CONNECTING' {
  return state === 'ON' || state === 'CONNECTING' ? state : 'OFF';
}

function matches(read: unknown, wanted: string): boolean {
  if (wanted === 'ON' || wanted === 'OFF') return isOn(read) === (wanted === 'ON');
  return text(read) === wanted;
}

/** Boolean variables come as 1, '1' or 'ON'. */
export function isOn(value: unknown): boolean {
  return value === 1 || value === '1' || value === 'ON' || value === true;
}

export function text(value: unknown): string {
  return value === null || value === undefined ? '' : String(value);
}

function nullableText(value: unknown): string | null {
  return value === null || value === undefined ? null : String(value);
}

function numbers(value: unknown): readonly number[] {
  const parsed: unknown = typeof value === 'string' ? JSON.parse(value) : value;
  return Array.isArray(parsed) ? parsed.map(Number) : [];
}

function record(value: unknown): Readonly<Record<string, unknown>> {
  const parsed: unknown = typeof value === 'string' ? JSON.parse(value) : value;
  return isRecord(parsed) ? parsed : {};
}
