/**
 * Notices tables that have gained their primary key. When ALTER TABLE adds an AUTO_INCREMENT
 * column, each member numbers the rows in its own physical order.
 */
import { only, type Session } from '@radondb/mysql/client';
import { isUserSchema, type Named } from '@radondb/mysql/sql';

const TABLES = `SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name, MAX(COLUMN_KEY = 'PRI') AS has_key,
    MAX(EXTRA LIKE '%auto_increment%') AS is_numbered,
    MAX(CREATE_TIME) > NOW() - INTERVAL 2 MINUTE AS is_recent
  FROM information_schema.COLUMNS JOIN information_schema.TABLES USING (TABLE_SCHEMA, TABLE_NAME)
  WHERE TABLE_TYPE = 'BASE TABLE' AND ${isUserSchema('TABLE_SCHEMA')}
  GROUP BY 1, 2`;

/** It also counts the statements that this member has applied as a replica. */
const ALTERS = "SHOW GLOBAL STATUS LIKE 'Com_alter_table'";

export class GainedKeys {
  /** Whether each table had a key at the last check; null before the first. */
  #hadKey: ReadonlyMap<string, boolean> | null = null;
  #alters = '0';

  /** The tables that have gained a key since the last call. */
  async check(session: Session): Promise<Named[]> {
    const rows = await session.rows(TABLES);
    const alters = String(only(await session.rows(ALTERS), 'count ALTER TABLE')['Value']);
    const tables = rows.map((row) => ({
      table: { schema: String(row['db']), name: String(row['name']) },
      key: `${row['db']}\0${row['name']}`,
      hasKey: Number(row['has_key']) === 1,
      // A table can be created and altered between two checks, or just before a change of primary.
      mayBeAltered:
        alters !== this.#alters &&
        Number(row['is_numbered']) === 1 &&
        (this.#hadKey !== null || Number(row['is_recent']) === 1),
    }));
    const gained = tables.filter(
      ({ key, hasKey, mayBeAltered }) => hasKey && !(this.#hadKey?.get(key) ?? !mayBeAltered),
    );
    this.#hadKey = new Map(tables.map(({ key, hasKey }) => [key, hasKey]));
    this.#alters = alters;
    return gained.map(({ table }) => table);
  }
}
