/** The replication channel from the source of a migration to the lead. */
import { isIP } from 'node:net';
import { APPLIER } from '@radondb/migration/accounts';
import type { WriteSession } from '@radondb/mysql/accounts';
import { quote, type ServerLogin } from '@radondb/mysql/client';
import type { SchemaSelection } from '@radondb/mysql/sql';
import { filterStatement } from './channel-filter.ts';

/** Creates the channel on a server that has none, without starting replication. */
export async function createChannel(
  session: WriteSession,
  { host, port, tls }: ServerLogin,
  caFile: string,
  schemas?: SchemaSelection,
): Promise<void> {
  const verifies = tls.mode === 'VerifyCA' || tls.mode === 'VerifyIdentity';
  const options = [
    `SOURCE_HOST=${quote(host)}`,
    `SOURCE_PORT=${Math.trunc(port)}`,
    "SOURCE_BIND=''",
    'SOURCE_AUTO_POSITION=1',
    'SOURCE_CONNECT_RETRY=1',
    'SOURCE_RETRY_COUNT=86400',
    'SOURCE_HEARTBEAT_PERIOD=0.5',
    `SOURCE_SSL=${Number(tls.mode !== 'Disabled')}`,
    `SOURCE_SSL_CA=${quote(verifies ? caFile : '')}`,
    `SOURCE_SSL_VERIFY_SERVER_CERT=${Number(tls.mode === 'VerifyIdentity')}`,
    `GET_SOURCE_PUBLIC_KEY=${Number(tls.mode === 'Disabled')}`,
    ...(schemas === undefined ? [] : [`PRIVILEGE_CHECKS_USER=${APPLIER}`]),
  ];
  await session.execute(`CHANGE REPLICATION SOURCE TO ${options.join(', ')}`);
  await session.execute(filterStatement(schemas));
}

/** The password is kept in memory only. */
export async function restartReceiver(session: WriteSession, source: ServerLogin): Promise<void> {
  await session.execute('STOP REPLICA IO_THREAD');
  // M1: a semi-synchronous source must not count this server as one of its replicas.
  await session.execute('SET GLOBAL rpl_semi_sync_replica_enabled=OFF');
  await session.execute(
    `START REPLICA IO_THREAD USER=${quote(source.user)} PASSWORD=${quote(source.password)}`,
  );
}

export function addressOf({ host, port }: Pick<ServerLogin, 'host' | 'port'>): string {
  return `${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
}
