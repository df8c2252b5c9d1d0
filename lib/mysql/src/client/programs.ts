/** Reads the definitions of views and stored programs. Statements are byte strings. */

import { type Named, quoteName, textLiteral, toBytes } from '../sql/names.ts';
import { isSelectedSql, type SchemaSelection } from '../sql/schema-selection.ts';
import { type ByteConnection, SqlError } from './connection.ts';

export const VIEW_INVALID = 1356;
/** SHOW CREATE VIEW fails if a database or a function has changed, or MySQL cannot parse its text. */
const UNREADABLE_VIEW = [1049, 1054, 1064, 1221, 1250, 1318, 1584];
const TOO_MANY_PREPARED = 1461;

/** The default collation of each user schema, sorted by name. */
export async function listSchemas(
  connection: ByteConnection,
  selection?: SchemaSelection,
): Promise<Map<string, string>> {
  const rows = await connection.rows(
    `SELECT SCHEMA_NAME, DEFAULT_COLLATION_NAME FROM information_schema.SCHEMATA WHERE ${isSelectedSql('SCHEMA_NAME', selection)} ORDER BY 1`,
  );
  // MySQL 5.7 lists every folder of its data directory, such as lost+found, as a database.
  const real = rows.filter(([name]) => !name?.startsWith('#mysql50#'));
  return new Map(real.map(([name = '', collation = '']) => [name, collation]));
}

/**
 * Routines and events as [kind, name], then triggers as [kind, name, table] in the order in which
 * they fire.
 */
export async function listPrograms(connection: ByteConnection, schema: string) {
  const name = textLiteral(schema);
  // MySQL 5.7 compares these columns without regard to letter case.
  const isIn = (column: string): string =>
    `${column} = ${name} AND (@@lower_case_table_names > 0 OR CAST(${column} AS BINARY) = ${name})`;
  const programs: string[][] = [];
  for (const query of [
    `SELECT ROUTINE_TYPE, ROUTINE_NAME FROM information_schema.ROUTINES WHERE ${isIn('ROUTINE_SCHEMA')} ORDER BY 1, 2`,
    `SELECT 'EVENT', EVENT_NAME FROM information_schema.EVENTS WHERE ${isIn('EVENT_SCHEMA')} ORDER BY 2`,
    `SELECT 'TRIGGER', TRIGGER_NAME, EVENT_OBJECT_TABLE FROM information_schema.TRIGGERS WHERE ${isIn('TRIGGER_SCHEMA')} ORDER BY 3, EVENT_MANIPULATION, ACTION_TIMING, ACTION_ORDER`,
  ])
    programs.push(...(await connection.rows(query)));
  return programs;
}

/**
 * A routine, trigger or event, with the session settings that it was created under. `create` is
 * empty if the account may not read it.
 */
export async function showProgram(
  connection: ByteConnection,
  { kind, schema, name }: Named & { readonly kind: string },
) {
  const [[, mode = '', ...rest] = []] = await connection.rows(
    `SHOW CREATE ${kind} ${quoteName(schema, name)}`,
    'latin1',
  );
  const zone = (kind === 'EVENT' ? rest.shift() : undefined) ?? '+00:00';
  const [create = '', charset = '', collation = '', schemaCollation = ''] = rest;
  return { create, mode, zone, charset, collation, schemaCollation };
}

/** Changes the session's current schema. `errno` is that of `viewError`. */
export async function showView(connection: ByteConnection, view: Named) {
  // The server omits the current schema from names, which lets a dump load under another name.
  await connection.rows(`USE ${quoteName(view.schema)}`);
  try {
    const [[, create = '', charset = '', collation = ''] = []] = await connection.rows(
      `SHOW CREATE VIEW ${quoteName(view.name)}`,
      'latin1',
    );
    return { create, charset, collation, errno: await viewError(connection, view) };
  } catch (error) {
    if (!(error instanceof SqlError) || !UNREADABLE_VIEW.includes(error.errno ?? 0)) throw error;
    return await describeView(connection, view);
  }
}

async function describeView(connection: ByteConnection, { schema, name }: Named) {
  const [[user = '', host = '', security, query, check] = []] = await connection.rows(
    `SELECT LEFT(DEFINER, CHAR_LENGTH(DEFINER) - LOCATE('@', REVERSE(DEFINER))), SUBSTRING_INDEX(DEFINER, '@', -1), SECURITY_TYPE, VIEW_DEFINITION, CHECK_OPTION FROM information_schema.VIEWS WHERE TABLE_SCHEMA = ${textLiteral(schema)} AND TABLE_NAME = ${textLiteral(name)}`,
  );
  const option = check === 'NONE' ? '' : ` WITH ${check} CHECK OPTION`;
  const create = toBytes(
    `CREATE DEFINER=${quoteName(user)}@${quoteName(host)} SQL SECURITY ${security} VIEW ${quoteName(name)} AS ${query}${option}`,
  );
  return { create, charset: 'utf8mb4', collation: 'utf8mb4_0900_ai_ci', errno: VIEW_INVALID };
}

/**
 * The error number that a query of a view or table fails with, or null if none is known. The query
 * is only prepared: even with LIMIT 0, it would run the view's functions with this session's
 * privileges.
 */
export async function viewError(connection: ByteConnection, { schema, name }: Named) {
  try {
    await connection.rows(
      `SET @radondb_query = ${textLiteral(`SELECT 1 FROM ${quoteName(schema, name)}`)}`,
    );
    await connection.run('PREPARE radondb_query FROM @radondb_query');
    await connection.run('DEALLOCATE PREPARE radondb_query');
    return null;
  } catch (error) {
    if (!(error instanceof SqlError) || error.errno === null) throw error;
    return error.errno === TOO_MANY_PREPARED ? null : error.errno;
  }
}
