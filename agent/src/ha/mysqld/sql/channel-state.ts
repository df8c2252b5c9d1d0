/** The state of the default replication channel. */
import { type GtidSet, parseGtidSet } from '@radondb/api/gtid';
import { only, type Session } from '@radondb/mysql/client';
import type { RowDataPacket } from 'mysql2/promise';
import { isOn, text } from './observe.ts';

export interface ChannelState {
  readonly source: { readonly host: string; readonly port: number } | null;
  readonly caFile: string | null;
  readonly autoPosition: boolean;
  readonly delaySeconds: number;
  readonly receiver: string;
  readonly receiverErrno: number;
  readonly applier: string;
  readonly applierFailed: boolean;
  readonly acknowledge: boolean;
  readonly acknowledging: boolean;
  readonly executed: GtidSet;
  readonly retrieved: GtidSet;
}

const CHANNEL_QUERY = `SELECT
  (SELECT HOST FROM performance_schema.replication_connection_configuration WHERE CHANNEL_NAME = '') AS host,
  (SELECT PORT FROM performance_schema.replication_connection_configuration WHERE CHANNEL_NAME = '') AS port,
  (SELECT IF(SSL_ALLOWED = 'YES', SSL_CA_FILE, NULL) FROM performance_schema.replication_connection_configuration WHERE CHANNEL_NAME = '') AS ca,
  (SELECT AUTO_POSITION FROM performance_schema.replication_connection_configuration WHERE CHANNEL_NAME = '') AS auto_position,
  (SELECT DESIRED_DELAY FROM performance_schema.replication_applier_configuration WHERE CHANNEL_NAME = '') AS delay,
  (SELECT SERVICE_STATE FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = '') AS receiver,
  (SELECT LAST_ERROR_NUMBER FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = '') AS receiver_errno,
  (SELECT RECEIVED_TRANSACTION_SET FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = '') AS retrieved,
  (SELECT SERVICE_STATE FROM performance_schema.replication_applier_status WHERE CHANNEL_NAME = '') AS applier,
  (SELECT COUNT(*) FROM performance_schema.replication_applier_status_by_worker WHERE CHANNEL_NAME = '' AND LAST_ERROR_NUMBER <> 0) +
  (SELECT COUNT(*) FROM performance_schema.replication_applier_status_by_coordinator WHERE CHANNEL_NAME = '' AND LAST_ERROR_NUMBER <> 0) AS failed,
  @@GLOBAL.rpl_semi_sync_replica_enabled AS acknowledge,
  (SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_replica_status') AS acknowledging,
  @@GLOBAL.gtid_executed AS executed`;

/** `failedAt` is the time of the last connection error since the receiver started, or null. */
export async function readReceiver(
  session: Session,
): Promise<{ state: string; stage: string; failedAt: string | null }> {
  const rows = await session.rows(
    // There is one channel; its THREAD_ID is null while it connects.
    `SELECT SERVICE_STATE AS state, LAST_ERROR_NUMBER AS errno, LAST_ERROR_TIMESTAMP AS failed_at,
      (SELECT PROCESSLIST_STATE FROM performance_schema.threads WHERE NAME = 'thread/sql/replica_io' LIMIT 1) AS stage
      FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = ''`,
  );
  const row = rows[0];
  return {
    state: text(row?.['state']) || 'OFF',
    stage: text(row?.['stage']),
    failedAt: Number(row?.['errno'] ?? 0) === 0 ? null : text(row?.['failed_at']),
  };
}

export async function readChannel(session: Session): Promise<ChannelState> {
  const row: RowDataPacket = only(await session.rows(CHANNEL_QUERY), 'replication');
  const host = text(row['host']);
  return {
    source: host === '' ? null : { host, port: Number(row['port']) },
    caFile: row['ca'] === null ? null : text(row['ca']),
    autoPosition: isOn(Number(row['auto_position'])),
    delaySeconds: Number(row['delay'] ?? 0),
    receiver: text(row['receiver']) || 'OFF',
    receiverErrno: Number(row['receiver_errno'] ?? 0),
    applier: text(row['applier']) || 'OFF',
    applierFailed: Number(row['failed'] ?? 0) > 0,
    acknowledge: isOn(row['acknowledge']),
    acknowledging: isOn(row['acknowledging']),
    executed: parseGtidSet(text(row['executed'])),
    retrieved: parseGtidSet(text(row['retrieved'])),
  };
}
