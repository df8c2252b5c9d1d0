/** Reads the accounts of a source from its grant tables. */
import {
  type AccountName,
  nameOf,
  type ObservedAccount,
  parseAccount,
} from '@radondb/mysql/accounts';
import type { ByteConnection } from '@radondb/mysql/client';
import { MYSQL_8, seriesOf } from '@radondb/mysql/rows';
import type { SchemaSelection } from '@radondb/mysql/sql';
import { readDefiners } from '../load/source-schema.ts';

export interface SourceAccount extends ObservedAccount {
  /** In hexadecimal. */
  readonly passwordHash: string;
  /** In days; null for the server's default. */
  readonly passwordLifetime: number | null;
  /** The other password options of CREATE USER that are not the default. */
  readonly passwordPolicy: readonly string[];
  /** The account's ATTRIBUTE as JSON, or null. */
  readonly metadata: string | null;
  readonly defaultRoles: readonly AccountName[];
}

export interface SourceAccounts {
  readonly accounts: readonly SourceAccount[];
  readonly definers: readonly AccountName[];
  readonly schemas: readonly string[];
  readonly selection?: SchemaSelection | undefined;
  /** `_` and `%` in the schema of a grant are wildcards. */
  readonly hasSchemaPatterns: boolean;
  /** The `objectKey` of each table, view, column and routine that a grant may name. */
  readonly objects: ReadonlySet<string>;
}

export function objectKey(schema: string, name: string, columnOrType = ''): string {
  return [schema, name, columnOrType].join('\0').toLowerCase();
}

const OBJECTS = [
  `SELECT TABLE_SCHEMA, TABLE_NAME, '' FROM information_schema.TABLES
    WHERE TABLE_TYPE <> 'VIEW' OR TABLE_COMMENT NOT LIKE '%references invalid%'`,
  'SELECT ROUTINE_SCHEMA, ROUTINE_NAME, ROUTINE_TYPE FROM information_schema.ROUTINES',
  'SELECT TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME FROM information_schema.COLUMNS',
];

function passwordPolicyOf(user: Readonly<Record<string, string | null | undefined>>): string[] {
  const { Password_reuse_history: history, Password_reuse_time: days } = user;
  const current = user['Password_require_current'];
  const locking = JSON.parse(user['User_attributes'] ?? '{}').Password_locking;
  const lockDays = Number(locking?.password_lock_time_days);
  return [
    history && `PASSWORD HISTORY ${Number(history)}`,
    days && `PASSWORD REUSE INTERVAL ${Number(days)} DAY`,
    current && `PASSWORD REQUIRE CURRENT${current === 'Y' ? '' : ' OPTIONAL'}`,
    locking &&
      `FAILED_LOGIN_ATTEMPTS ${Number(locking.failed_login_attempts)} PASSWORD_LOCK_TIME ${lockDays < 0 ? 'UNBOUNDED' : lockDays}`,
  ].filter(Boolean);
}

export async function readSourceAccounts(
  source: ByteConnection,
  selection?: SchemaSelection,
): Promise<SourceAccounts> {
  const hasRoles = seriesOf(await source.value('SELECT @@version')) >= MYSQL_8;
  const byAccount = async (table: string, exists = true, columns = '*') => {
    const rows = exists ? await source.records(`SELECT ${columns} FROM mysql.${table}`) : [];
    const groups = Map.groupBy(rows, (row) => accountKey(nameOf(row)));
    return {
      isEmpty: rows.length === 0,
      of: (name: AccountName) => groups.get(accountKey(name)) ?? [],
    };
  };
  const granted = {
    db: await byAccount('db'),
    tables_priv: await byAccount('tables_priv'),
    columns_priv: await byAccount('columns_priv'),
    procs_priv: await byAccount('procs_priv'),
    proxies_priv: await byAccount('proxies_priv'),
    global_grants: await byAccount('global_grants', hasRoles),
    role_edges: await byAccount('role_edges', hasRoles, '*, TO_USER AS USER, TO_HOST AS HOST'),
  };
  const defaultRoles = await byAccount('default_roles', hasRoles);
  const users = await source.records(
    'SELECT *, HEX(authentication_string) AS password_hash FROM mysql.user ORDER BY User, Host',
  );
  const accounts = users.map((user): SourceAccount => {
    const name = nameOf(user);
    const { metadata } = JSON.parse(user['User_attributes'] ?? '{}') as { metadata?: unknown };
    return {
      ...parseAccount(user, (table) => granted[table].of(name)),
      passwordHash: user['password_hash'] ?? '',
      passwordLifetime: user['password_lifetime'] ? Number(user['password_lifetime']) : null,
      passwordPolicy: passwordPolicyOf(user),
      metadata: metadata === undefined ? null : JSON.stringify(metadata),
      defaultRoles: defaultRoles.of(name).map((row) => ({
        user: String(row['DEFAULT_ROLE_USER']),
        host: String(row['DEFAULT_ROLE_HOST']),
      })),
    };
  });
  // A cutover waits for this, so only the lists that some grant needs are read.
  const objects = new Set<string>();
  const needed = [granted.tables_priv, granted.procs_priv, granted.columns_priv].map(
    (it) => !it.isEmpty,
  );
  for (const query of OBJECTS.filter((_, at) => needed[at]))
    for (const [schema = '', name = '', part] of await source.rows(query))
      objects.add(objectKey(schema, name, part));
  const [[, partialRevokes] = []] = await source.rows(
    "SHOW GLOBAL VARIABLES LIKE 'partial_revokes'",
  );
  return {
    accounts,
    definers: await readDefiners(source, selection),
    selection,
    schemas: (await source.rows('SHOW DATABASES')).flat(),
    hasSchemaPatterns: partialRevokes !== 'ON',
    objects,
  };
}

export function accountKey({ user, host }: AccountName): string {
  return `${user}\0${host.toLowerCase()}`;
}
