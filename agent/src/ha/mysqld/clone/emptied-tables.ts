/** A clone copies the rows of InnoDB tables only. The names of the others are recorded with the data. */
import path from 'node:path';
import { UNLIMITED_MS } from '@radondb/mysql/server';
import { readJson, writeJsonDurably } from '@radondb/runtime/files';
import type { MysqldSqlAdapter } from '../sql/mysqld-sql.ts';

const FILE = 'radondb-emptied-tables.json';
const NOT_CLONED = `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS name FROM information_schema.TABLES
  WHERE ENGINE IN ('MyISAM', 'MEMORY', 'ARCHIVE', 'CSV') AND TABLE_SCHEMA <> 'mysql' ORDER BY 1`;

/** @param sql a connection to the server that runs on the cloned `dataFolder` */
export async function recordEmptiedTables(
  sql: MysqldSqlAdapter,
  dataFolder: string,
): Promise<void> {
  const rows = await sql.rows('find tables that were not cloned', NOT_CLONED, {
    deadlineMs: UNLIMITED_MS,
  });
  const names = rows.map((row) => String(row['name']));
  if (names.length > 0) await writeJsonDurably(path.join(dataFolder, FILE), names);
}

export async function readEmptiedTables(dataFolder: string): Promise<readonly string[]> {
  const names = await readJson(path.join(dataFolder, FILE));
  return Array.isArray(names) ? names.map(String) : [];
}
