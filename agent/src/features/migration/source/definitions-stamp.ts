/**
 * A value that changes when an object in the selected schemas is created, replaced or dropped.
 * MySQL filters a statement as a whole, so one that also names an excluded table, such as a RENAME
 * TABLE, is lost without an error. It does not rewrite the bodies of stored programs either.
 */
import { hash } from 'node:crypto';
import type { ServerLogin } from '@radondb/mysql/client';
import { openReader, readExchangeableIds, withSessions } from '@radondb/mysql/rows';
import { isSelectedSql, type SchemaSelection } from '@radondb/mysql/sql';
import { timeoutSignal } from '@radondb/runtime';

const READ_MS = 120_000;
/** The view of information_schema, its column with the schema, and what identifies an object. */
const OBJECTS = [
  ['SCHEMATA', 'SCHEMA_NAME', 'DEFAULT_COLLATION_NAME'],
  ['TABLES', 'TABLE_SCHEMA', 'TABLE_NAME, CREATE_TIME'],
  ['ROUTINES', 'ROUTINE_SCHEMA', 'ROUTINE_NAME, CRC32(ROUTINE_DEFINITION)'],
  ['TRIGGERS', 'TRIGGER_SCHEMA', 'TRIGGER_NAME, CRC32(ACTION_STATEMENT)'],
  ['EVENTS', 'EVENT_SCHEMA', 'EVENT_NAME, CRC32(EVENT_DEFINITION)'],
] as const;

export async function readDefinitionsStamp(
  login: ServerLogin,
  selection: SchemaSelection,
  outer: AbortSignal,
): Promise<string> {
  const sums = OBJECTS.map(([view, schema, columns]) => {
    const text = `CONCAT_WS(' ', _binary '', ${schema}, ${columns})`;
    // Not a sum of CRC32, which is linear and can stay the same when two tables swap their names.
    const part = `CAST(CONV(LEFT(SHA2(${text}, 256), 12), 16, 10) AS UNSIGNED)`;
    return `(SELECT SUM(${part}) FROM information_schema.${view} WHERE ${isSelectedSql(schema, selection)})`;
  });
  const within = timeoutSignal(READ_MS, outer);
  return await withSessions(within, async (signal) => {
    const source = await openReader(login, signal);
    const [row = []] = await source.rows(`SELECT ${sums.join(', ')}`);
    const listed = await source.rows(
      `SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES WHERE ${isSelectedSql('TABLE_SCHEMA', selection)}`,
    );
    const tables = listed.map(([schema = '', name = '']) => ({ schema, name }));
    const ids = tables.map(await readExchangeableIds(source, tables, selection)).sort();
    await source.end();
    return hash('sha256', JSON.stringify([row, ids]), 'base64');
  });
}
