/** Points the replication channel at a source, directly or through the relay log gate. */
import { quote } from '@radondb/mysql/client';
import type { ReplicationSource } from '../../ports.ts';
import type { ChannelState } from './channel-state.ts';

const HEARTBEAT_SECONDS = 0.5;
const RETRY_COUNT = 86_400;

/** A source as mysqld knows it. With a gate, the host and port are those of the gate. */
export interface DialedSource extends ReplicationSource {
  /** The address that the receiver connects from. If it is empty, the system chooses. */
  readonly bind: string;
}

export function changeSource(source: DialedSource, before: ChannelState): string {
  const tls =
    source.caFile === null
      ? ['SOURCE_SSL=0', 'GET_SOURCE_PUBLIC_KEY=1']
      : // A member's address may not be in its certificate, so only the cluster's CA is verified.
        [
          'SOURCE_SSL=1',
          `SOURCE_SSL_CA=${quote(source.caFile)}`,
          'SOURCE_SSL_VERIFY_SERVER_CERT=0',
          'GET_SOURCE_PUBLIC_KEY=0',
        ];
  const options = [
    `SOURCE_HOST=${quote(source.host)}`,
    `SOURCE_PORT=${source.port}`,
    `SOURCE_BIND=${quote(source.bind)}`,
    'SOURCE_CONNECT_RETRY=1',
    `SOURCE_RETRY_COUNT=${RETRY_COUNT}`,
    `SOURCE_HEARTBEAT_PERIOD=${HEARTBEAT_SECONDS}`,
    ...tls,
    // mysqld refuses this option while the applier runs, and keeps its value.
    ...(before.autoPosition ? [] : ['SOURCE_AUTO_POSITION=1']),
    // Without these, each transaction also updates a row with the applier's position. Setting them
    // on an existing channel would discard its relay log (I5).
    ...(before.source === null ? ['REQUIRE_ROW_FORMAT=1', 'GTID_ONLY=1'] : []),
  ];
  return `CHANGE REPLICATION SOURCE TO ${options.join(', ')}`;
}

export function isSameSource(now: ChannelState, wanted: DialedSource): boolean {
  return (
    now.source !== null &&
    now.source.host === wanted.host &&
    now.source.port === wanted.port &&
    now.caFile === wanted.caFile &&
    now.autoPosition
  );
}
