/** The SQL that copies session variables by value, so that it does not matter how they were set. */

/** The JSON text of each value, which keeps its type and all of its digits. */
export type Settings = ReadonlyMap<string, string>;

/** Variables that are derived from others, or that differ in every session. */
const NOT_COPIED: ReadonlySet<string> = new Set([
  'character_set_connection',
  'character_set_server',
  'character_set_database',
  'collation_database',
  'identity',
  'pseudo_thread_id',
  'statement_id',
  'timestamp',
  'error_count',
  'warning_count',
  'gtid_owned',
  'original_commit_timestamp',
  'original_server_version',
  'immediate_server_version',
]);

/** These are read like variables. */
const EXPRESSIONS: Readonly<Record<string, string>> = {
  schema: "COALESCE(DATABASE(),'')",
  account: 'CURRENT_USER()',
  // JSON would get the function's own result as binary data.
  roles: 'CONVERT(CAST(CURRENT_ROLE() AS BINARY) USING utf8mb4)',
  offset: 'TIMESTAMPDIFF(MINUTE,UTC_TIMESTAMP(),NOW())',
  executed: '@@GLOBAL.gtid_executed',
};

/** The keys of EXPRESSIONS whose values must be the same after a move. */
export const VERIFIED = ['schema', 'account', 'roles', 'offset'];

export function copiedOf(variables: readonly string[]): string[] {
  return variables.filter((name) => !NOT_COPIED.has(name));
}

/** @param names of session variables, or keys of EXPRESSIONS */
export function settingsSql(names: readonly string[]): string {
  const values = names.map((name) => EXPRESSIONS[name] ?? `@@${name}`);
  return `SELECT CAST(JSON_ARRAY(${values.join()}) AS BINARY) AS answer LIMIT 1`;
}

/** @throws RangeError if it is not the answer to `settingsSql(names)` */
export function readSettings(names: readonly string[], json: string): Settings {
  const values = json.match(/"(?:[^"\\]|\\.)*"|null|true|false|-?\d[\d.e+-]*/g) ?? [];
  if (values.length !== names.length) throw new RangeError('cannot read the session variables');
  return new Map(names.map((name, at) => [name, values[at] ?? '']));
}

export function textOf(settings: Settings, name: string): string {
  return String(JSON.parse(settings.get(name) ?? '""'));
}

/** The names of the variables that must be assigned, in order. */
export function differing(names: readonly string[], wanted: Settings, found: Settings): string[] {
  const all = names.filter((name) => wanted.get(name) !== found.get(name));
  // Assigning max_join_size also changes sql_big_selects.
  return all.includes('max_join_size') ? [...all, 'sql_big_selects'] : all;
}

export function assignmentSql(settings: Settings, name: string): string {
  const json = settings.get(name) ?? '';
  return `SET SESSION ${name}=${json.startsWith('"') ? literal(textOf(settings, name)) : json}`;
}

/** A string literal that has the same value in every SQL mode and character set. */
export function literal(text: string): string {
  return `_utf8mb4 X'${Buffer.from(text).toString('hex')}'`;
}
