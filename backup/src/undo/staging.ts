/**
 * Has the server decode the rows. For each key that the transaction has touched, two working tables
 * say whether a row existed before and after it, and with which values.
 */
import { UNDO_TABLE_PREFIX } from '@radondb/api/agent-protocol';
import {
  changedColumns,
  EVENT_TYPE,
  type MappedTable,
  type PackedRows,
  withTinyColumn,
  withTinyValue,
} from '@radondb/mysql/binlog';
import type { ByteConnection } from '@radondb/mysql/client';
import { type Named, quoteName, textLiteral } from '@radondb/mysql/sql';
import { UndoRefusal } from './errors.ts';
import type { ApplierSession } from './session.ts';
import { type ChangedTable, nameOf, type Transaction } from './transaction.ts';

export const SIDES = ['before', 'after'] as const;
export type Side = (typeof SIDES)[number];
/** The last column of a working table. */
export const EXISTS = 'radondb_row_exists';

export interface Column {
  readonly name: string;
  readonly type: string;
  readonly isVirtual: boolean;
}

export interface StagedTable extends ChangedTable, Readonly<Record<Side, MappedTable>> {
  readonly columns: readonly Column[];
  /** The names of the columns that are part of an index. */
  readonly indexed: readonly string[];
  /** The primary key, or the unique key that InnoDB uses in its place. */
  readonly key: {
    readonly index: string;
    readonly columns: readonly Column[];
    readonly definition: string;
  };
}

/** @throws UndoRefusal */
export async function describeTable(
  sql: ByteConnection,
  table: ChangedTable,
  index: number,
): Promise<StagedTable> {
  const name = nameOf(table);
  const engine = await sql.value(
    `SELECT ENGINE FROM information_schema.TABLES WHERE ${isTable(table)}`,
  );
  if (engine !== 'InnoDB')
    throw new UndoRefusal(
      `${name} ${engine === '' ? 'no longer exists' : 'is not an InnoDB table'}`,
    );
  const listed = await sql.rows(
    `SELECT COLUMN_NAME, DATA_TYPE, EXTRA FROM information_schema.COLUMNS WHERE ${isTable(table)} ORDER BY ORDINAL_POSITION`,
  );
  const columns = listed.map(([column = '', type = '', extra = '']) => ({
    name: column,
    type,
    isVirtual: extra.includes('VIRTUAL'),
  }));
  const indexes = await sql.records(`SHOW INDEX FROM ${name}`);
  const indexed = indexes.flatMap((it) => it['Column_name'] ?? []);
  const key = keyOf(indexes, columns);
  if (key === null) throw new UndoRefusal(`${name} has no primary key`);
  if (columns.length !== table.sizes.length)
    throw new UndoRefusal(
      `${name} has ${columns.length} columns, and its logged rows have ${table.sizes.length}`,
    );
  const working = (side: Side): MappedTable => ({
    schema: 'radondb',
    name: `${UNDO_TABLE_PREFIX}${side}_${index}`,
    layout: withTinyColumn(table.layout),
  });
  return { ...table, columns, indexed, key, before: working('before'), after: working('after') };
}

function isTable({ schema, name }: Named): string {
  return `TABLE_SCHEMA = ${textLiteral(schema)} AND TABLE_NAME = ${textLiteral(name)}`;
}

/** The server lists the primary key first, and then the unique keys without NULL. */
function keyOf(
  indexes: readonly Record<string, string | null>[],
  all: readonly Column[],
): StagedTable['key'] | null {
  const index = indexes[0]?.['Key_name'] ?? '';
  const parts = indexes.filter((it) => it['Key_name'] === index);
  const columns = parts
    .filter(
      ({ Non_unique: repeats, Null: nulls, Visible: visible }) =>
        repeats === '0' && nulls === '' && visible === 'YES',
    )
    .flatMap((it) => all.filter(({ name, isVirtual }) => name === it['Column_name'] && !isVirtual));
  if (parts.length === 0 || columns.length < parts.length) return null;
  const definitions = parts.map(
    (it) => quoteName(it['Column_name'] ?? '') + (it['Sub_part'] ? `(${it['Sub_part']})` : ''),
  );
  return { index, columns, definition: `PRIMARY KEY (${definitions.join()})` };
}

/** Fills one working table of each table. The session no longer writes to the binlog afterwards. */
export async function stage(
  session: ApplierSession,
  transaction: Transaction,
  tables: readonly StagedTable[],
  side: Side,
  report: (progress: string) => void,
): Promise<void> {
  const { sql } = session;
  // In this mode an insert replaces the row with its key, so the last state of each key remains.
  await sql.run("SET SESSION sql_log_bin = 0, autocommit = 1, rbr_exec_mode = 'IDEMPOTENT'");
  for (const table of tables) {
    await sql.rows(`DROP TABLE IF EXISTS ${nameOf(table[side])}`);
    await sql.rows(
      `CREATE TABLE ${nameOf(table[side])} (${EXISTS} TINYINT NOT NULL, ${table.key.definition})
       ENGINE = InnoDB ROW_FORMAT = DYNAMIC STATS_PERSISTENT = 0
       SELECT ${listOf(table.columns)}, 0 AS ${EXISTS} FROM ${nameOf(table)} LIMIT 0`,
    );
  }
  // Each block commits by itself. After a crash, mysqld's start would wait for a long rollback.
  await session.apply(transaction.blocks(side === 'before'), function* ({ changes, percent }) {
    report(`Decoding the rows: ${percent}%`);
    for (const rows of changes) {
      const table = tables[transaction.tables.indexOf(rows.table)] as StagedTable;
      yield { table: table[side], type: EVENT_TYPE.WRITE_ROWS, images: statesOf(table, rows) };
    }
  });
}

/** The states in which the changes leave their keys. */
function statesOf(table: StagedTable, { type, images }: PackedRows): Buffer[] {
  const state = (image: Buffer, exists: boolean): Buffer =>
    withTinyValue(image, table.sizes.length, Number(exists));
  if (type !== EVENT_TYPE.UPDATE_ROWS)
    return images.map((it) => state(it, type === EVENT_TYPE.WRITE_ROWS));
  const moved = table.key.columns
    .map((it) => table.columns.indexOf(it))
    .filter((it) => table.updatedColumns.has(it));
  const states: Buffer[] = [];
  for (let at = 0; at < images.length; at += 2) {
    const from = images[at] as Buffer;
    const to = images[at + 1] as Buffer;
    if (moved.length > 0 && changedColumns(from, to, table.sizes).some((it) => moved.includes(it)))
      states.push(state(from, false));
    states.push(state(to, true));
  }
  return states;
}

export function listOf(columns: readonly Column[]): string {
  return columns.map(({ name }) => quoteName(name)).join();
}

/** The values of virtual columns are not reliable in a binlog, and follow from the others. */
export function storedColumns({ columns }: StagedTable): readonly Column[] {
  return columns.filter(({ isVirtual }) => !isVirtual);
}

/** Copies the working tables into ordinary tables beside the originals. */
export async function createSideTables(
  sql: ByteConnection,
  tables: readonly StagedTable[],
  gtid: string,
): Promise<Named[]> {
  const copies = tables.flatMap((table) =>
    SIDES.map((side) => {
      const suffix = `_${side}_${gtid.split(':').at(-1)}`;
      const name = table.name.slice(0, 64 - suffix.length) + suffix;
      return { table, side, copy: { schema: table.schema, name } };
    }),
  );
  for (const { copy } of copies)
    if (await sql.value(`SELECT 1 FROM information_schema.TABLES WHERE ${isTable(copy)}`))
      throw new Error(`The table ${nameOf(copy)} already exists. Drop or rename it first`);
  for (const { table, side, copy } of copies)
    await sql.rows(
      `CREATE TABLE ${nameOf(copy)} (${table.key.definition}) ENGINE = InnoDB ROW_FORMAT = DYNAMIC
       SELECT ${listOf(storedColumns(table))} FROM ${nameOf(table[side])} WHERE ${EXISTS}`,
    );
  return copies.map(({ copy }) => copy);
}
