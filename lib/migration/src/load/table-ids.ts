/**
 * A snapshot reads without an error from a table that was swapped for another after it began, and
 * on MySQL 5.7 from one that was truncated. Both put another InnoDB ID behind the name.
 */

import type { ByteConnection } from '@radondb/mysql/client';
import { MYSQL_8 } from '@radondb/mysql/rows';
import type { Named } from '@radondb/mysql/sql';

export type WasReplaced = (table: Named) => Promise<boolean>;

/** Call it before the snapshot begins. */
export async function watchTableIds(source: ByteConnection, series: number): Promise<WasReplaced> {
  const is57 = series < MYSQL_8;
  const ids = `SELECT CONCAT(TABLE_ID, ' ', NAME) FROM information_schema.INNODB${is57 ? '_SYS' : ''}_TABLES`;
  const counters = `'Com_rename_table', 'Com_alter_table'${is57 ? ", 'Com_truncate'" : ''}`;
  const count = async (): Promise<string> =>
    String(await source.rows(`SHOW GLOBAL STATUS WHERE Variable_name IN (${counters})`));
  const countBefore = await count();
  const before = new Set((await source.rows(ids)).flat());
  return async ({ schema, name }) => {
    // The query below reads the whole dictionary.
    if ((await count()) === countBefore) return false;
    const path = [schema, name].map((part) => part.replaceAll(/\W/g, asInFileName)).join('/');
    const now = await source.rows(`${ids} WHERE NAME LIKE '${path}' OR NAME LIKE '${path}#P#%'`);
    return now.flat().some((it) => !before.has(it));
  };
}

/** A pattern for LIKE. Letters that have two cases get short codes from a table. */
function asInFileName(character: string): string {
  if (/[\x80-\u2dff\uff00-\uffff]/.test(character)) return '@%';
  return `@${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
