import { BINLOG_INDEX, RELAY_LOG_INDEX } from '@radondb/mysql/binlog';
import type { AgentConfig } from '../config/agent-config.ts';
import { mysqldLayout, PID_FILE, SOCKET_FILE } from './layout.ts';
import { mysqlTlsPaths } from './tls-paths.ts';

/** What is not negotiable, whatever my.cnf says: I1, I5 and what reading the files of a stopped server needs. */
const INVARIANT_ARGS = [
  '--log-bin=binlog',
  `--log-bin-index=${BINLOG_INDEX}`,
  '--relay-log=relay-log',
  `--relay-log-index=${RELAY_LOG_INDEX}`,
  '--gtid-mode=ON',
  '--enforce-gtid-consistency=ON',
  '--log-replica-updates=ON',
  '--sync-binlog=1',
  '--innodb-flush-log-at-trx-commit=1',
  // ON would drop acknowledged, unapplied transactions at start (I5).
  '--relay-log-recovery=OFF',
  '--relay-log-purge=ON',
  '--replica-preserve-commit-order=ON',
  '--binlog-checksum=CRC32',
  // The agent purges, because only it knows what members and the archive still need (B5).
  '--binlog-expire-logs-auto-purge=OFF',
  // Encrypted files cannot be read while mysqld is down.
  '--binlog-encryption=OFF',
  // The application's account is everything but an administrator: CREATE on *.*, revoked for the system schemas.
  '--partial-revokes=ON',
  // A receiver notices a silent source within this, so that it does not hold up a promise (fact 9).
  '--replica-net-timeout=4',
  // Whoever is to be cut off is looked for among the threads: all of them, and with those that are being killed.
  '--performance-schema-max-thread-instances=-1',
  '--performance-schema-show-processlist=OFF',
  // With ON no applier starts: its workers could not write down how far they are.
  '--transaction-read-only=OFF',
  // SET PERSIST by somebody must not open a server at its next start (I9).
  '--persisted-globals-load=OFF',
  '--mysqlx=0',
  '--plugin-load-add=semisync_source.so',
  '--plugin-load-add=semisync_replica.so',
  '--plugin-load-add=mysql_clone.so',
];

/** I9: only the agent opens a server. */
const CLOSED_ARGS = [
  '--skip-replica-start',
  '--read-only=ON',
  '--super-read-only=ON',
  '--offline-mode=ON',
  '--event-scheduler=OFF',
  '--rpl-semi-sync-source-enabled=OFF',
  '--rpl-semi-sync-replica-enabled=OFF',
];

/** For a server that nobody but the agent ever speaks to: writable, because it has to take a clone. */
const SCRATCH_ARGS = [
  '--skip-replica-start',
  '--read-only=OFF',
  '--super-read-only=OFF',
  '--offline-mode=ON',
  '--event-scheduler=OFF',
];

/** mysqld does not start in a named zone while its time zone tables are empty. */
export const WITHOUT_NAMED_TIME_ZONE: readonly string[] = ['--default-time-zone=SYSTEM'];

/**
 * Arguments of a start. `closed` is the one way to start a member's data.
 * @param timeZoneArgs from `prepareTimeZones`; the default suits any data directory
 */
export function startArgs(
  config: AgentConfig,
  dataFolder: string,
  mode: 'closed' | 'scratch',
  timeZoneArgs: readonly string[] = WITHOUT_NAMED_TIME_ZONE,
): readonly string[] {
  const { listen, mysqld } = config;
  const tls = mysqlTlsPaths(config.tls);
  return [
    ...commonArgs(config, dataFolder),
    `--server-id=${mysqld.serverId}`,
    `--bind-address=${listen.mysql.host}`,
    `--port=${listen.mysql.port}`,
    `--admin-address=${listen.admin.host}`,
    `--admin-port=${listen.admin.port}`,
    // A thread of its own: many clients that connect must not hold up the agent.
    '--create-admin-listener-thread=ON',
    `--pid-file=${PID_FILE}`,
    `--socket=${SOCKET_FILE}`,
    // Without its own settings, the admin interface logs a TLS failure at every start.
    ...['ssl', 'admin-ssl'].flatMap((it) => [
      `--${it}-ca=${tls.caFile}`,
      `--${it}-cert=${tls.certFile}`,
      `--${it}-key=${tls.keyFile}`,
    ]),
    ...(config.requireTls ? ['--require-secure-transport=ON'] : []),
    ...timeZoneArgs,
    ...INVARIANT_ARGS,
    // A former primary that clones a lagging lead is sent its own transactions again.
    ...(config.link === undefined ? [] : ['--replicate-same-server-id=ON']),
    ...(mode === 'closed' ? CLOSED_ARGS : SCRATCH_ARGS),
  ];
}

/** `event_scheduler: DISABLED` must outlast the OFF of a closed start, which the agent can undo. */
export function schedulerArgs(myCnf: string): readonly string[] {
  return /^event_scheduler = DISABLED$/m.test(myCnf) ? ['--event-scheduler=DISABLED'] : [];
}

/** Arguments of the creation of an empty server. */
export function initialiseArgs(
  config: AgentConfig,
  dataFolder: string,
  initFile: string,
): readonly string[] {
  return [
    ...commonArgs(config, dataFolder),
    ...WITHOUT_NAMED_TIME_ZONE,
    '--initialize-insecure',
    `--init-file=${initFile}`,
    '--auto-generate-certs=OFF',
    '--mysqlx=0',
    '--partial-revokes=ON',
    '--skip-log-bin',
    '--log-replica-updates=OFF',
    '--read-only=OFF',
    '--super-read-only=OFF',
    '--offline-mode=OFF',
    '--event-scheduler=OFF',
  ];
}

function commonArgs(config: AgentConfig, dataFolder: string): readonly string[] {
  const { mysqld } = config;
  return [
    `--defaults-file=${mysqld.configFile}`,
    ...mysqld.serverArgs,
    // mysqld refuses to run as root unless it is told so.
    ...(process.getuid?.() === 0 ? ['--user=root'] : []),
    `--datadir=${dataFolder}`,
    // To sort a table for an index takes as much room as the table has: where room is watched, not on the node's own disk.
    `--tmpdir=${mysqldLayout(config.directory).temporary}`,
    '--skip-name-resolve',
    // A name without a path would be a file in the data folder, `stderr` too.
    `--log-error=${mysqldLayout(config.directory).log}`,
    '--log-error-verbosity=3',
    // What recovery has rolled back is read there.
    '--log-error-services=log_filter_internal; log_sink_internal',
    '--log-error-suppression-list=',
    '--auto-generate-certs=OFF',
  ];
}
