/**
 * ALTER TABLE ... EXCHANGE PARTITION moves rows and changes no definition. Replication drops it if
 * one of its two tables is in a schema that is left out. Only the InnoDB IDs show that it has run.
 */
import type { ByteConnection } from '../client/connection.ts';
import type { Named } from '../sql/names.ts';
import type { SchemaSelection } from '../sql/schema-selection.ts';
import { MYSQL_8, seriesOf } from './session.ts';

const PARTITION = /#p#.*/i;

/**
 * Returns a function that gives the InnoDB IDs of a table, or the empty string if the table cannot
 * be exchanged with one in an excluded schema.
 * @param tables all tables of the selected schemas
 */
export async function readExchangeableIds(
  source: ByteConnection,
  tables: readonly Named[],
  { include, exclude }: SchemaSelection = {},
): Promise<(table: Named) => string> {
  if (include === undefined && exclude === undefined) return () => '';
  const is57 = seriesOf(await source.value('SELECT @@version')) < MYSQL_8;
  const ids = new Map<string, string[]>(tables.map((table) => [keyOf(table), []]));
  const partitioned = new Set<string>();
  for (const [file = '', id = ''] of await source.rows(
    `SELECT NAME, TABLE_ID FROM information_schema.INNODB${is57 ? '_SYS' : ''}_TABLES ORDER BY TABLE_ID`,
  )) {
    const key = keyOfFile(file);
    ids.get(key)?.push(id);
    if (PARTITION.test(file)) partitioned.add(key);
  }
  // A partitioned table outside the selection can be exchanged with any table. Otherwise only
  // partitioned tables count, because TRUNCATE also changes IDs and would cause needless
  // comparisons.
  const reachesAll = [...partitioned].some((key) => !ids.has(key));
  return (table) => {
    const key = keyOf(table);
    return reachesAll || partitioned.has(key) ? String(ids.get(key)) : '';
  };
}

function keyOf({ schema, name }: Named): string {
  return folded(`${schema}/${name}`);
}

/**
 * A file name has `@` and four hex digits for a special character, or a short code for a letter.
 */
function keyOfFile(file: string): string {
  const decode = (_code: string, hex?: string): string =>
    hex === undefined ? '?' : String.fromCodePoint(Number.parseInt(hex, 16));
  const table = file.replace(PARTITION, '').replaceAll('@@@', '');
  return folded(table.replaceAll(/@(?:([\da-f]{4})|..)/g, decode));
}

/** Tables that share a key only cause more comparisons. */
function folded(path: string): string {
  return path.replaceAll(/[^\0-\x7f]/g, '?').toLowerCase();
}
