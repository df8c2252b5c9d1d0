/**
 * Rules for SQL names. MySQL allows quotes, backslashes, control characters and path separators in
 * quoted names. They are rejected here, because they are rarely needed and can break tools.
 */

const PLAIN = '[^\\x00-\\x1f\\x7f"\'`\\\\/;*%]';
const EDGE = '[^\\x00-\\x20\\x7f"\'`\\\\/;*%]';

/** A schema, table or column name in any script, without leading or trailing spaces. */
export const IDENTIFIER_PATTERN = `^${EDGE}(${PLAIN}*${EDGE})?$`;
export const IDENTIFIER_LENGTH = 64;
export const identifierMessage =
  'must be 1 to 64 characters without quotes, backslash, "/", ";", "*", "%" or leading or trailing spaces';

/** The user part of an account. */
export const USER_PATTERN = '^[A-Za-z0-9_][A-Za-z0-9_.@-]*$';
export const USER_LENGTH = 32;
export const userMessage =
  'must be 1 to 32 of letters, digits, "_", "-", "." and "@", beginning with a letter, digit or "_"';

/** The host part: an address, with % and _ as wildcards, or with a net mask. */
export const HOST_PATTERN = '^[0-9A-Fa-f:.%_]+(/[0-9.]+)?$';
export const HOST_LENGTH = 255;
export const hostMessage =
  'must be an address (10.0.0.7), a pattern (10.0.%), a network (10.0.0.0/255.255.0.0 or /16) or %: host names are not resolved';

/** The schemas that come with mysqld. */
export const SERVER_SCHEMAS = ['mysql', 'sys', 'performance_schema', 'information_schema'] as const;

/** The operator's own schema. The earlier RadonDB operator gave this name to the application's. */
export const OPERATOR_SCHEMA = 'radondb';

/** The schemas that no application account may write. */
export const PROTECTED_SCHEMAS = [...SERVER_SCHEMAS, OPERATOR_SCHEMA] as const;

/**
 * Holds the progress of `spec.initSql`. The application account writes it, so it is not protected.
 */
export const INIT_SQL_SCHEMA = 'radondb_init_sql';

/**
 * The schemas of the server and the operator. They are not declared, dumped, imported or migrated.
 */
export const SYSTEM_SCHEMAS: readonly string[] = [...PROTECTED_SCHEMAS, INIT_SQL_SCHEMA];

/** Ignores case, so that a declared name is valid with any `lower_case_table_names`. */
export function isReservedSchema(name: string): boolean {
  return SYSTEM_SCHEMAS.includes(name.toLowerCase());
}

/** Accounts of the server, beside all that begin with `mysql.` and `radondb_`. */
export const RESERVED_USERS = ['root', 'event_scheduler', 'system user'] as const;
export const RESERVED_USER_PREFIXES = ['mysql.', 'radondb_'] as const;
/** The default application account of the earlier RadonDB operator is an ordinary account. */
export const RADONDB_USER = 'radondb_usr';

export function hasReservedPrefix(user: string): boolean {
  const lower = user.toLowerCase();
  return user !== RADONDB_USER && RESERVED_USER_PREFIXES.some((it) => lower.startsWith(it));
}

/** SQL: whether the user name in a column is not one of the operator's. */
export function isNotOperatorSql(column: string): string {
  return `(LEFT(${column}, 8) <> 'radondb_' OR ${column} = '${RADONDB_USER}')`;
}

/**
 * CEL: whether a text is a protected schema. Only the webhook and the controller refuse
 * INIT_SQL_SCHEMA: stored objects may have that name, and a CEL rule would block their deletion.
 */
export function isProtectedSchemaCel(text: string): string {
  return `${text}.lowerAscii() in [${PROTECTED_SCHEMAS.map((name) => `'${name}'`).join(', ')}]`;
}

/** CEL: whether a text is a user of the server or the operator. */
export function isReservedUserCel(text: string): string {
  const names = RESERVED_USERS.map((name) => `'${name}'`).join(', ');
  const prefixes = RESERVED_USER_PREFIXES.map((it) => `${text}.lowerAscii().startsWith('${it}')`);
  return `(${text} != '${RADONDB_USER}' && (${text}.lowerAscii() in [${names}] || ${prefixes.join(' || ')}))`;
}
