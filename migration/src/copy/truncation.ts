/**
 * On MySQL 5.7, a snapshot reads a table that was truncated after it began as empty, without an
 * error. TRUNCATE gives the table a new InnoDB ID, and these IDs only grow.
 */

import type { ByteConnection } from '@radondb/mysql/client';
import { MYSQL_8 } from '@radondb/mysql/rows';
import type { Named } from '@radondb/mysql/sql';

const NEWEST_ID = 'SELECT MAX(TABLE_ID) FROM information_schema.INNODB_SYS_TABLES';

export type WasTruncated = (table: Named) => Promise<boolean>;

/** Call it before the snapshot begins. */
export async function watchTruncation(
  source: ByteConnection,
  series: number,
): Promise<WasTruncated> {
  if (series >= MYSQL_8) return async () => false;
  const count = async (): Promise<string> =>
    String(await source.rows("SHOW GLOBAL STATUS LIKE 'Com_truncate'"));
  const before = await count();
  const newestId = Number(await source.value(NEWEST_ID));
  return async ({ schema, name }) => {
    // The query below reads the whole dictionary.
    if ((await count()) === before) return false;
    // InnoDB encodes other characters as in file names.
    const path = [schema, name].map((part) => part.replaceAll(/\W/g, '@%')).join('/');
    const id = await source.value(
      `${NEWEST_ID} WHERE NAME LIKE '${path}' OR NAME LIKE '${path}#P#%'`,
    );
    return Number(id) > newestId;
  };
}
