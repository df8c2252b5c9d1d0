import { BINLOG_INDEX, RELAY_LOG_INDEX } from '@radondb/mysql/binlog';
import type { AgentConfig } from '../../../config/agent-config.ts';
import { mysqldLayout, PID_FILE, SOCKET_FILE } from '../layout.ts';
import { mysqlTlsPaths } from '../tls-paths.ts';

/** These override my.cnf. I1, I5 and the scan of a stopped server's files depend on them. */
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
  // The application account has privileges on *.*, which are revoked for the system schemas.
  '--partial-revokes=ON',
  // A receiver must detect a silent source quickly, or it would delay a promise (fact 9).
  '--replica-net-timeout=4',
  // Fencing must see every thread, including those that are being killed.
  '--performance-schema-max-thread-instances=-1',
  '--performance-schema-show-processlist=OFF',
  // With ON, the applier cannot start, because its workers cannot store their positions.
  '--transaction-read-only=OFF',
  // SET PERSIST must not be able to unfence the next start (I9).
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

/** A scratch server is used only by the agent, and must be writable to run CLONE. */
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
 * A member's own data must always be started in the mode `closed`.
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
    // A burst of client connections must not delay the agent's.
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
    // A former primary needs its own transactions after its volume went back, or after it cloned a
    // lagging lead.
    '--replicate-same-server-id=ON',
    ...(mode === 'closed' ? CLOSED_ARGS : SCRATCH_ARGS),
  ];
}

/** `event_scheduler: DISABLED` must outlast the OFF of a closed start, which the agent can undo. */
export function schedulerArgs(myCnf: string): readonly string[] {
  return /^event_scheduler = DISABLED$/m.test(myCnf) ? ['--event-scheduler=DISABLED'] : [];
}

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
    // An index build can need as much space as its table, so use the monitored data volume.
    `--tmpdir=${mysqldLayout(config.directory).temporary}`,
    '--skip-name-resolve',
    // Any relative name, even `stderr`, would become a file in the data directory.
    `--log-error=${mysqldLayout(config.directory).log}`,
    '--log-error-verbosity=3',
    // The agent parses this log for the transactions that crash recovery rolled back.
    '--log-error-services=log_filter_internal; log_sink_internal',
    '--log-error-suppression-list=',
    '--auto-generate-certs=OFF',
  ];
}
