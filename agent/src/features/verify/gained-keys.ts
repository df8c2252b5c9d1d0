/**
 * Notices tables that had rows when they gained their primary key. When ALTER TABLE adds an
 * AUTO_INCREMENT column, each member numbers the rows in its own physical order. Where the server
 * does not tell what has happened to a table, it counts as such a table.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { MysqlStatementError, only, quote, type Session } from '@radondb/mysql/client';
import { isUserSchema, type Named, quoteName } from '@radondb/mysql/sql';
import { NumberingAlters } from './numbering-alters.ts';

const TABLES = `SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name, MAX(COLUMN_KEY = 'PRI') AS has_key,
    MAX(EXTRA LIKE '%auto_increment%') AS is_numbered, COUNT(*) AS width, MAX(CREATE_TIME) AS created,
    MAX(CREATE_TIME) > NOW() - INTERVAL 2 MINUTE AS is_recent
  FROM information_schema.COLUMNS JOIN information_schema.TABLES USING (TABLE_SCHEMA, TABLE_NAME)
  WHERE TABLE_TYPE = 'BASE TABLE' AND ${isUserSchema('TABLE_SCHEMA')}
  GROUP BY 1, 2`;
const NO_SUCH_TABLE = 1146;
const COUNT_MS = 1_000;
const SLICE = 2_000;

interface Table extends Named {
  readonly hasKey: boolean;
  readonly isNumbered: boolean;
  readonly isRecent: boolean;
  readonly columns: number;
  /** RENAME TABLE keeps it. */
  readonly created: string;
}

/** What has happened since the last check. */
export interface TableChanges {
  readonly gainedKey: readonly Named[];
  /** Those of `gainedKey` that certainly got a new AUTO_INCREMENT column since that check. */
  readonly numbered: readonly Named[];
  readonly created: readonly Named[];
  readonly dropped: readonly Named[];
}

export class GainedKeys {
  readonly #alters = new NumberingAlters();
  /** Null before the first check. */
  #known: ReadonlyMap<string, Table> | null = null;
  /** Altered while the last check listed the tables, so its list may not have had them yet. */
  #alteredMeanwhile: ReadonlySet<string> | null = new Set();

  async check(session: Session): Promise<TableChanges> {
    const known = this.#known;
    const periods = [this.#alteredMeanwhile, await this.#alters.check(session)];
    const tables = await readTables(session);
    this.#alteredMeanwhile = await this.#alters.check(session);
    periods.push(this.#alteredMeanwhile);
    const altered = new Set(periods.flatMap((it) => [...(it ?? [])]));
    const gone = new Set(altered);
    await inSlices(tables.values(), ({ name }) => gone.delete(name.toLowerCase()));
    // An altered table that is gone may have been renamed.
    const isAny = periods.includes(null) || gone.size > 0;
    // A table can be created and altered between two checks, or just before a change of primary.
    const mayBeAltered = ({ name, isNumbered, isRecent }: Table): boolean =>
      isNumbered && (known !== null || isRecent) && (isAny || altered.has(name.toLowerCase()));
    const newlyKeyed: Table[] = [];
    const created: Table[] = [];
    await inSlices(tables, ([key, table]) => {
      const hadKey = known?.get(key)?.hasKey ?? !mayBeAltered(table);
      if (table.hasKey && !hadKey) newlyKeyed.push(table);
      if (!known?.has(key)) created.push(table);
    });
    const gainedKey: Table[] = [];
    for (const table of newlyKeyed) if (await mayHaveHadRows(session, table)) gainedKey.push(table);
    const renamed = new Set(created.map((it) => it.created));
    const dropped: Table[] = [];
    await inSlices(known ?? [], ([key, table]) => {
      if (!tables.has(key) && !renamed.has(table.created)) dropped.push(table);
    });
    const numbered = gainedKey.filter(({ schema, name, isNumbered, columns }) => {
      if (known === null || !isNumbered) return false;
      const before = known.get(`${schema}\0${name}`);
      return before
        ? !before.isNumbered && columns > before.columns
        : altered.has(name.toLowerCase());
    });
    this.#known = tables;
    return {
      gainedKey: named(gainedKey),
      numbered: named(numbered),
      created: named(created),
      dropped: named(dropped),
    };
  }
}

const named = (tables: readonly Table[]): Named[] =>
  tables.map(({ schema, name }) => ({ schema, name }));

/** Yields to the event loop, so that tens of thousands of tables do not delay raft and the lease. */
async function inSlices<T>(items: Iterable<T>, visit: (item: T) => unknown): Promise<void> {
  let count = 0;
  for (const item of items) {
    visit(item);
    count += 1;
    if (count % SLICE === 0) await nextTurn();
  }
}

async function readTables(session: Session): Promise<ReadonlyMap<string, Table>> {
  const rows = await session.rows(TABLES);
  const tables = new Map<string, Table>();
  await inSlices(rows, (row) =>
    tables.set(`${row['db']}\0${row['name']}`, {
      schema: String(row['db']),
      name: String(row['name']),
      hasKey: Number(row['has_key']) === 1,
      isNumbered: Number(row['is_numbered']) === 1,
      isRecent: Number(row['is_recent']) === 1,
      columns: Number(row['width']),
      created: String(row['created']),
    }),
  );
  return tables;
}

/** False if the table is empty, or has just the rows that were inserted since it was last altered. */
async function mayHaveHadRows(session: Session, { schema, name }: Named): Promise<boolean> {
  // ALTER TABLE resets these counters when it rebuilds or indexes the table.
  const [counters] = await session.rows(
    `SELECT COUNT_INSERT AS inserted, COUNT_DELETE AS deleted FROM performance_schema.table_io_waits_summary_by_table
      WHERE OBJECT_TYPE = 'TABLE' AND OBJECT_SCHEMA = ${quote(schema)} AND OBJECT_NAME = ${quote(name)}`,
  );
  const inserted = Number(counters?.['deleted']) === 0 ? Number(counters?.['inserted']) : 0;
  try {
    const rows = await session.rows(
      `SELECT /*+ MAX_EXECUTION_TIME(${COUNT_MS}) */ COUNT(*) AS count
        FROM (SELECT 1 FROM ${quoteName(schema)}.${quoteName(name)} LIMIT ${inserted + 1}) AS first_rows`,
    );
    const count = Number(only(rows, 'count rows')['count']);
    return count > 0 && count !== inserted;
  } catch (error) {
    if (error instanceof MysqlStatementError) return error.errno !== NO_SUCH_TABLE;
    throw error;
  }
}
