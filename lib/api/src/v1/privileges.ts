/** MySQL's privileges by level, and those that a MysqlUser can never have. */
import type { PROTECTED_SCHEMAS } from './identifiers.ts';

/** The schema-level privileges, which `ALL` stands for. */
export const SCHEMA_PRIVILEGES: readonly string[] = [
  'SELECT',
  'INSERT',
  'UPDATE',
  'DELETE',
  'CREATE',
  'DROP',
  'REFERENCES',
  'INDEX',
  'ALTER',
  'CREATE TEMPORARY TABLES',
  'LOCK TABLES',
  'EXECUTE',
  'CREATE VIEW',
  'SHOW VIEW',
  'CREATE ROUTINE',
  'ALTER ROUTINE',
  'EVENT',
  'TRIGGER',
];

export const TABLE_PRIVILEGES: readonly string[] = [
  'SELECT',
  'INSERT',
  'UPDATE',
  'DELETE',
  'CREATE',
  'DROP',
  'REFERENCES',
  'INDEX',
  'ALTER',
  'CREATE VIEW',
  'SHOW VIEW',
  'TRIGGER',
];

export const COLUMN_PRIVILEGES: readonly string[] = ['SELECT', 'INSERT', 'UPDATE', 'REFERENCES'];

/** The operator's own privilege: EXECUTE on `radondb.kill_session` and `radondb.kill_query`. */
export const KILL_SESSION = 'KILL_SESSION';

/**
 * How `spec.administrator` is sent to an agent; `spec.grants` cannot name it. An unsupported agent
 * refuses an unknown privilege, whereas it would ignore an unknown field.
 */
export const ADMINISTRATOR = 'ADMINISTRATOR';

/** What only an administrator gets. */
export const ACCOUNT_PRIVILEGES: readonly string[] = [
  'CREATE USER',
  'CREATE ROLE',
  'DROP ROLE',
  'ROLE_ADMIN',
  'FLUSH_PRIVILEGES',
];

/** The safe privileges that can be granted only on `*`. */
export const GLOBAL_PRIVILEGES: readonly string[] = [
  'PROCESS',
  'REPLICATION CLIENT',
  'SHOW DATABASES',
  'APPLICATION_PASSWORD_ADMIN',
  'FLUSH_OPTIMIZER_COSTS',
  'FLUSH_STATUS',
  'FLUSH_TABLES',
  'FLUSH_USER_RESOURCES',
  'RESOURCE_GROUP_USER',
  'SHOW_ROUTINE',
  'XA_RECOVER_ADMIN',
  KILL_SESSION,
];

/** The read privileges that can be granted on each system schema. */
export const SYSTEM_SCHEMA_PRIVILEGES: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    mysql: [],
    radondb: [],
    information_schema: [],
    sys: ['SELECT', 'EXECUTE', 'SHOW VIEW'],
    performance_schema: ['SELECT'],
  } satisfies Record<(typeof PROTECTED_SCHEMAS)[number], readonly string[]>),
);

/**
 * They name the tables of every schema, so sharing `mysql` with a namespace does not include them.
 */
export const STATISTICS_TABLES: readonly string[] = ['innodb_index_stats', 'innodb_table_stats'];

/** The tables of the schema `mysql` that hold no secret, and can be granted for reading. */
export const PUBLIC_TABLES: readonly string[] = [
  'time_zone',
  'time_zone_leap_second',
  'time_zone_name',
  'time_zone_transition',
  'time_zone_transition_type',
  'help_category',
  'help_keyword',
  'help_relation',
  'help_topic',
  ...STATISTICS_TABLES,
];

export const CLOSED_SCHEMA_MESSAGE =
  'is a system or operator schema: privileges on it cannot be granted, except SELECT on a time zone, help or InnoDB statistics table of mysql';

/** The privileges that can be granted on a system schema or table. Undefined for other schemas. */
export function systemPrivileges(on: {
  readonly schema: string;
  readonly table?: string | null;
}): readonly string[] | undefined {
  if (on.schema === 'mysql' && PUBLIC_TABLES.includes(on.table ?? '')) return ['SELECT'];
  return SYSTEM_SCHEMA_PRIVILEGES.get(on.schema.toLowerCase());
}

/** Grants nothing; MySQL accepts it anywhere. */
export const USAGE = 'USAGE';

/** Normalizes names such as `select` and `ALL PRIVILEGES` to the spelling of the lists above. */
export function privilegeName(text: string): string {
  const name = text.trim().toUpperCase().replaceAll(/\s+/gu, ' ');
  return name === 'ALL PRIVILEGES' ? 'ALL' : name;
}

const PASSES_FENCE = 'lets an account write to a fenced or read-only server';
const REPLICATES = 'lets an account acknowledge or replay transactions as if it were a member';
const BECOMES_ANYBODY = 'gives access to other accounts, including those of the operator';
const REACHES_SERVER = 'gives access to the server process and its files';

function each(why: string, names: readonly string[]): readonly (readonly [string, string])[] {
  return names.map((name) => [name, why] as const);
}

/** Privileges that would break the agents' guarantees, each with the reason. */
export const FORBIDDEN_PRIVILEGES: ReadonlyMap<string, string> = new Map([
  ...each(PASSES_FENCE, [
    'SUPER',
    'SYSTEM_VARIABLES_ADMIN',
    'SESSION_VARIABLES_ADMIN',
    'PERSIST_RO_VARIABLES_ADMIN',
    'SERVICE_CONNECTION_ADMIN',
    'BINLOG_ADMIN',
    'BINLOG_ENCRYPTION_ADMIN',
    'OPTIMIZE_LOCAL_TABLE',
    'SHUTDOWN',
    'CLONE_ADMIN',
    'TRANSACTION_GTID_TAG',
  ]),
  ...each(`${PASSES_FENCE} (to kill the sessions of other accounts, use ${KILL_SESSION})`, [
    'CONNECTION_ADMIN',
  ]),
  ...each(
    'allows RESET BINARY LOGS AND GTIDS: use FLUSH_TABLES, FLUSH_STATUS or FLUSH_USER_RESOURCES',
    ['RELOAD'],
  ),
  ...each('lets another server clone all data, including accounts and password hashes', [
    'BACKUP_ADMIN',
  ]),
  ...each(REPLICATES, [
    'REPLICATION SLAVE',
    'REPLICATION_SLAVE_ADMIN',
    'REPLICATION_APPLIER',
    'GROUP_REPLICATION_ADMIN',
    'GROUP_REPLICATION_STREAM',
  ]),
  ...each(
    'gives access to other accounts (to manage accounts, set spec.administrator)',
    ACCOUNT_PRIVILEGES,
  ),
  ...each(BECOMES_ANYBODY, [
    'SET_ANY_DEFINER',
    'ALLOW_NONEXISTENT_DEFINER',
    'AUTHENTICATION_POLICY_ADMIN',
    'PASSWORDLESS_USER_ADMIN',
    'SYSTEM_USER',
    'PROXY',
  ]),
  ...each(REACHES_SERVER, [
    'FILE',
    'CREATE TABLESPACE',
    'ENCRYPTION_KEY_ADMIN',
    'TABLE_ENCRYPTION_ADMIN',
    'INNODB_REDO_LOG_ARCHIVE',
    'INNODB_REDO_LOG_ENABLE',
    'RESOURCE_GROUP_ADMIN',
    'SENSITIVE_VARIABLES_OBSERVER',
    'AUDIT_ADMIN',
    'AUDIT_ABORT_EXEMPT',
    'FIREWALL_EXEMPT',
    'TELEMETRY_LOG_ADMIN',
  ]),
]);
