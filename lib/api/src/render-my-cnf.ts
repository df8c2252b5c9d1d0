import type { CompleteMysqlClusterSpec } from './defaults/mysql-cluster.ts';
import { checkConfig } from './my-cnf/check-config.ts';
import { valueIn } from './my-cnf/config-value.ts';
import { planMemory } from './my-cnf/memory.ts';
import { withoutOperatorValues } from './my-cnf/operator-values.ts';
import { threadSettings } from './my-cnf/threads.ts';
import { readVariableName } from './my-cnf/variable-name.ts';
import { configText, wholeNumber } from './my-cnf/variable-value.ts';
import type { FieldProblem } from './schema/field-problem.ts';
import type { ConfigValue } from './v1/values.ts';

/** What a member's my.cnf depends on. */
export interface MyCnfInput {
  readonly spec: CompleteMysqlClusterSpec;
  /** Unique in the cluster and stable for the member, 1 … 2³²−1. */
  readonly serverId: number;
  readonly ports: {
    readonly mysql: number;
    readonly admin: number;
    /** Address that clients and replicas connect to. */
    readonly mysqlHost: string;
    /** Loopback: only the agent uses it. */
    readonly adminHost: string;
  };
  /** The address that other members use. The default is `ports.mysqlHost`. */
  readonly reportHost?: string;
  readonly dataDir: string;
  /** PEM files; null: mysqld makes its own. */
  readonly tls: {
    readonly caFile: string;
    readonly certFile: string;
    readonly keyFile: string;
  } | null;
  /** Null: standard error. */
  readonly logFile: string | null;
  /** Memory that mysqld may use; without it, the sizes suit a laptop. */
  readonly resources?: {
    readonly memoryBytes: number;
    /** The part of it that the agent's worker processes need. */
    readonly reservedMib?: number;
  };
  /** The container's CPU limit; absent: it can use the whole machine. */
  readonly processors?: number;
  /** The memory of the members that may replicate from this one. Null means no limit. */
  readonly othersMemoryBytes?: readonly (number | null)[];
}

/** The settings of a cluster are not safe to start a server with. Nothing is rendered. */
export class UnsafeConfigError extends Error {
  readonly code = 'UNSAFE_CONFIG';
  readonly problems: readonly FieldProblem[];

  constructor(problems: readonly FieldProblem[]) {
    const list = problems.map(({ field, message }) => `${field} ${message}`);
    super(`my.cnf cannot be made: ${list.join('; ')}`);
    this.name = 'UnsafeConfigError';
    this.problems = problems;
  }
}

type Line = readonly [string, string | number];
type Section = readonly [string, readonly Line[]];

/** The heading of the last section of my.cnf. */
export const USER_SECTION = '# From spec.mysql.config';

const MIB = 1024 * 1024;

/**
 * A member's my.cnf, the same for the same input. The server starts closed (I9) and durable (I1,
 * I5); the agent sets what changes with its role. The user's settings come last and cannot undo that.
 *
 * @throws UnsafeConfigError when the settings have not passed `validateMysqlCluster`
 * @throws RangeError when a path or address cannot stand in my.cnf
 */
export function renderMyCnf(input: MyCnfInput): string {
  const { config, version } = input.spec.mysql;
  const problems = checkConfig(config, version);
  if (problems.length > 0) throw new UnsafeConfigError(problems);
  const sections: readonly Section[] = [
    ['Who this server is, and where', identity(input)],
    ['Nothing acknowledged is lost (I1, I5)', durability(input)],
    ['GTIDs and replication', REPLICATION],
    ['Semi-synchronous replication: the agent switches it on (I1, I2)', SEMI_SYNC],
    ['Starts closed: only the agent opens it (I9)', CLOSED],
    ['The way in', access(input)],
    ['Memory and disk', [...resources(input), ...threadSettings(input.processors)]],
  ];
  const ours = [
    '# Made by the agent from the MysqlCluster. Changes here are overwritten.',
    '[mysqld]',
  ];
  for (const [title, lines] of sections) {
    ours.push('', `# ${title}`, ...lines.map(([name, value]) => `${name} = ${checked(value)}`));
  }
  return `${[...ours, ...userSection(input)].join('\n')}\n`;
}

function identity({ serverId, ports, reportHost, dataDir, logFile }: MyCnfInput): Line[] {
  return [
    ['server_id', serverId],
    ['datadir', dataDir],
    // Relative to datadir: a socket's whole path may not be longer than 107 bytes.
    ['socket', 'mysql.sock'],
    ['pid_file', 'mysqld.pid'],
    ['bind_address', ports.mysqlHost],
    ['port', ports.mysql],
    ['report_host', reportHost ?? ports.mysqlHost],
    ['report_port', ports.mysql],
    // A listener and a thread of its own: with all of max_connections in use the agent still gets in.
    ['admin_address', ports.adminHost],
    ['admin_port', ports.admin],
    ['create_admin_listener_thread', 'ON'],
    ['mysqlx', 'OFF'],
    ...(logFile === null ? [] : [['log_error', logFile] as const]),
    ['log_error_verbosity', 2],
  ];
}

function durability({ spec }: MyCnfInput): Line[] {
  return [
    ['sync_binlog', 1],
    ['innodb_flush_log_at_trx_commit', 1],
    ['binlog_error_action', 'ABORT_SERVER'],
    ['binlog_checksum', 'CRC32'],
    // ON would drop the relay log, and with it acknowledged transactions, at every start.
    ['relay_log_recovery', 'OFF'],
    ['sync_relay_log', spec.ha.durability === 'strict' ? 1 : 10_000],
    // These engines are not crash-safe, and a clone leaves their tables empty. Emptying a MEMORY
    // table at a start is also logged as a transaction. spec.mysql.config can override the list.
    ['disabled_storage_engines', 'MyISAM,MRG_MYISAM,ARCHIVE,CSV,MEMORY'],
    // mysqld-auto.cnf is read after this file: SET PERSIST could open the server at its next start.
    ['persisted_globals_load', 'OFF'],
  ];
}

const REPLICATION: readonly Line[] = [
  ['gtid_mode', 'ON'],
  ['enforce_gtid_consistency', 'ON'],
  ['log_bin', 'binlog'],
  ['log_replica_updates', 'ON'],
  // The last binlog file is read whole when a primary has died: small files are read fast.
  ['max_binlog_size', '32M'],
  ['relay_log', 'relay'],
  ['replica_preserve_commit_order', 'ON'],
  ['replica_net_timeout', 4],
  // The minimum, in seconds. The agent repeats STOP REPLICA for as long as it decides to wait.
  ['rpl_stop_replica_timeout', 2],
  ['skip_replica_start', 'ON'],
];

/** The agent loads the plugins on the command line; mysqld logs an error for a second load. */
const SEMI_SYNC: readonly Line[] = [
  ['loose_rpl_semi_sync_source_enabled', 'OFF'],
  ['loose_rpl_semi_sync_replica_enabled', 'OFF'],
  // Milliseconds, 3,000 years: a commit waits until it is acknowledged, whatever the wall clock is set to.
  ['loose_rpl_semi_sync_source_timeout', 100_000_000_000_000],
  ['loose_rpl_semi_sync_source_wait_point', 'AFTER_SYNC'],
  ['loose_rpl_semi_sync_source_wait_no_replica', 'ON'],
];

const CLOSED: readonly Line[] = [
  ['offline_mode', 'ON'],
  ['read_only', 'ON'],
  ['super_read_only', 'ON'],
  // EVENTs ignore offline_mode.
  ['event_scheduler', 'OFF'],
];

function access({ tls, spec }: MyCnfInput): Line[] {
  const versions = Object.entries(spec.mysql.config).filter(
    ([written]) => readVariableName(written).modern === 'tls_version',
  );
  return [
    // The admin port has its own TLS context. Its ciphers stay as they are, so that the agent gets in.
    ...versions.map(([, value]): Line => ['admin_tls_version', configText(value)]),
    ['skip_name_resolve', 'ON'],
    ['partial_revokes', 'ON'],
    ['local_infile', 'OFF'],
    ['secure_file_priv', 'NULL'],
    ...(tls === null
      ? []
      : ([
          ['ssl_ca', tls.caFile],
          ['ssl_cert', tls.certFile],
          ['ssl_key', tls.keyFile],
        ] as const)),
  ];
}

function resources({ resources: limits, othersMemoryBytes = [], spec }: MyCnfInput): Line[] {
  const memoryBytes = limits?.memoryBytes ?? null;
  const own = ownWorkers(spec.mysql.config);
  const { poolMib, instances, workers, isSmall } = planMemory(
    memoryBytes,
    own,
    limits?.reservedMib,
  );
  const others = othersMemoryBytes.map((bytes) => planMemory(bytes, own).workers);
  const redoMib =
    limits === undefined ? 100 : Math.min(4096, Math.max(100, Math.floor(poolMib / 2)));
  return [
    ['replica_parallel_workers', workers],
    // This limits how many row changes the replicas can apply in parallel. Below their number of
    // workers, a coordinator with a backlog sleeps, instead of spinning until a worker is free.
    // transactions before it runs out of workers, and then it sleeps; without a free worker its coordinator spins and starves the primary.
    [
      'binlog_transaction_dependency_history_size',
      Math.max(1, Math.floor((Math.min(workers, ...others) * 3) / 4)),
    ],
    ['innodb_buffer_pool_size', `${poolMib}M`],
    ...(memoryBytes === null
      ? []
      : ([
          ['innodb_buffer_pool_instances', instances],
          // The default is a gigabyte at least, whatever the container may have; what does not fit goes to disk.
          ['temptable_max_ram', `${Math.max(16, Math.floor(memoryBytes / MIB / 20))}M`],
        ] satisfies Line[])),
    ['innodb_redo_log_capacity', `${redoMib}M`],
    ['innodb_log_buffer_size', isSmall ? '4M' : '16M'],
    ['key_buffer_size', '1M'],
    // The agent reads replication_connection_status; users can enlarge the histories.
    ['performance_schema', 'ON'],
    // For the progress of DDL. Only the few stages that estimate their work are instrumented.
    ['performance_schema_consumer_events_stages_current', 'ON'],
    // 38 MiB of counters by error number and thread, host, user.
    ['performance_schema_error_size', 0],
    ['performance_schema_digests_size', 1000],
    ...(isSmall
      ? (['accounts', 'hosts', 'users'].map((of) => [
          `performance_schema_${of}_size`,
          0,
        ]) satisfies Line[])
      : []),
    ['performance_schema_events_stages_history_long_size', 100],
    ['performance_schema_events_statements_history_long_size', 100],
    ['performance_schema_events_transactions_history_long_size', 100],
    ['performance_schema_events_waits_history_long_size', 100],
  ];
}

function ownWorkers(config: Readonly<Record<string, ConfigValue>>): number | null {
  const workers = wholeNumber(valueIn(config, 'replica_parallel_workers') ?? '');
  return workers === undefined ? null : Number(workers);
}

function userSection({ spec }: MyCnfInput): string[] {
  const entries = Object.entries(withoutOperatorValues(spec.mysql.config));
  if (entries.length === 0) return [];
  const lines = entries
    .map(([written, value]) => `${renderedName(written)} = ${configText(value)}`)
    .sort();
  return ['', USER_SECTION, '[mysqld]', ...lines];
}

/**
 * A plugin's setting is unknown while mysqld makes its data directory: plugins are not loaded then.
 * The default `innodb_native_foreign_keys` also reaches an 8.4 image whose spec names no version.
 */
function renderedName(written: string): string {
  const { base } = readVariableName(written);
  const mayBeUnknown = base.startsWith('clone_') || base === 'innodb_native_foreign_keys';
  return mayBeUnknown ? `loose_${base}` : base;
}

/** Paths and addresses come from our own configuration; a line break in one would be a setting. */
function checked(value: string | number): string {
  const text = String(value);
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
  if (/[\u0000-\u001f\u007f#\\"']/.test(text) || text !== text.trim() || text === '') {
    throw new RangeError(
      `${JSON.stringify(text)} cannot stand in my.cnf: use a path without line breaks, quotes, "#" and backslashes`,
    );
  }
  return text;
}
