/** Whether a consumer can be served without a gap, and from where. Pure. */
import {
  containsGtids,
  type GtidSet,
  gtidsOfUuid,
  gtidsOverlap,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api/gtid';
import { ERRORS, Refusal } from '@radondb/proxy/protocol';
import type { OtherMember } from './messages.ts';

/** The user variables with which a consumer has prepared its request. */
export interface DumpSettings {
  /** Null: the consumer does not know of checksums. */
  readonly checksum: 'NONE' | 'CRC32' | null;
  readonly heartbeatNs: number;
  /** Null unless the consumer is a MySQL replica. */
  readonly uuid: string | null;
  readonly wantsToAcknowledge: boolean;
}

const variable = (...names: string[]): string =>
  `LEFT(CAST(COALESCE(${names.map((name) => `CAST(@${name} AS BINARY)`).join(', ')}, '') AS BINARY), 64)`;

/** One value. The casts and the limit make it independent of the session's settings. */
export const SELECT_SETTINGS = `SELECT CONCAT_WS(_binary ' ', ${[
  variable('source_binlog_checksum', 'master_binlog_checksum'),
  variable('source_heartbeat_period', 'master_heartbeat_period'),
  variable('replica_uuid', 'slave_uuid'),
  variable('rpl_semi_sync_replica', 'rpl_semi_sync_slave'),
]
  .map((value) => `HEX(${value})`)
  .join(', ')}) LIMIT 1`;

const SHORTEST_HEARTBEAT_NS = 100_000_000;
const LONGEST_HEARTBEAT_NS = 3_600_000_000_000;

/** Only these validated values reach the session that reads the binlog. */
export function readSettings(value: Buffer): DumpSettings {
  const [checksum = '', heartbeat = '', uuid = '', semiSync = ''] = value
    // With character_set_connection=utf16, every other byte is zero.
    .toString('latin1')
    .replaceAll('\0', '')
    .split(' ')
    .map((hex) => Buffer.from(hex, 'hex').toString('latin1'));
  const periodNs = Math.round(Number(heartbeat));
  return {
    checksum: checksum === '' ? null : checksum.toUpperCase() === 'CRC32' ? 'CRC32' : 'NONE',
    heartbeatNs:
      periodNs > 0 ? Math.min(LONGEST_HEARTBEAT_NS, Math.max(SHORTEST_HEARTBEAT_NS, periodNs)) : 0,
    uuid: uuid === '' ? null : uuid.toLowerCase(),
    wantsToAcknowledge: semiSync !== '' && semiSync !== '0',
  };
}

/** @param memberId the server ID of any member. The members share a block of 256. */
export function checkRequest(serverId: number, settings: DumpSettings, memberId: number): void {
  const first = memberId - (memberId % 256);
  if (serverId !== 0 && serverId >= first && serverId < first + 256)
    throw fatal(
      `The server IDs ${first} to ${first + 255} belong to the cluster's members, and a replica skips the events that have its own ID. Choose another server_id`,
    );
  if (settings.wantsToAcknowledge)
    throw fatal(
      'A consumer cannot acknowledge commits. Turn off semisynchronous replication in the client',
    );
  if (settings.checksum === null)
    throw fatal('The binlog has checksums. Set @source_binlog_checksum before requesting it');
}

/**
 * The consumer's transactions that the cluster does not have, for example after a restore. A
 * replica can have others of its own and of its other sources.
 */
export function unknownGtids(has: GtidSet, uuid: string | null, watermark: GtidSet): GtidSet {
  const extra = subtractGtids(has, watermark);
  if (uuid === null) return extra;
  const uuids = String(watermark).match(/[\da-f-]{36}/g) ?? [];
  return unionGtids(...uuids.filter((it) => it !== uuid).map((it) => gtidsOfUuid(extra, it)));
}

export function divergedError(unknown: GtidSet): Refusal {
  return fatal(
    `The consumer has transactions that the cluster does not have. They were discarded by a restore or a forced promotion, or they are from another server. Take a new snapshot. The unknown GTIDs are ${unknown}`,
  );
}

/** The GTIDs of a member are unknown while it restarts, or if it has sent no health report. */
export function isUnknown({ executed }: OtherMember): boolean {
  return executed === '';
}

/** The members whose binlog continues from `has` with some of `missing`, or may do so. */
export function suppliers(
  has: GtidSet,
  missing: GtidSet,
  members: readonly OtherMember[],
): readonly OtherMember[] {
  return members.filter(
    (it) =>
      isUnknown(it) ||
      (containsGtids(has, parseGtidSet(it.purged)) &&
        gtidsOverlap(missing, parseGtidSet(it.executed))),
  );
}

/** Everything in the binlogs of these members. */
export function binlogsOf(members: readonly OtherMember[]): GtidSet {
  return unionGtids(
    ...members.map((it) => subtractGtids(parseGtidSet(it.executed), parseGtidSet(it.purged))),
  );
}

/** @param obstacle why a source that may have them cannot be read now */
export function missingError(missing: GtidSet, obstacle: string | null): Refusal {
  if (obstacle === null)
    return fatal(
      `The cluster has purged transactions that the consumer needs, and neither a member nor an unencrypted archive has them. Take a new snapshot. The missing GTIDs are ${missing}`,
    );
  return new Refusal(
    ERRORS.tryAgain,
    `The primary has purged transactions that the consumer needs, and ${obstacle}. The missing GTIDs are ${missing}`,
  );
}

function fatal(message: string): Refusal {
  return new Refusal(ERRORS.cannotReadBinlog, message);
}
