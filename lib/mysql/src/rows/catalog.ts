/** The tables of all user schemas, from information_schema. */
import type { ByteConnection } from '../client/connection.ts';
import type { ColumnType } from '../sql/literals.ts';
import { type Named, printable, quoteName } from '../sql/names.ts';
import { isSelectedSql, type SchemaSelection } from '../sql/schema-selection.ts';

export interface Column extends ColumnType {
  readonly collation: string;
  /** COLUMN_TYPE, such as `varchar(20)`. */
  readonly fullType: string;
  readonly generated: 'no' | 'virtual' | 'stored';
}

export interface KeyPart {
  readonly column: Column;
  /** False for a prefix of the column, or for descending order. */
  readonly isWholeAndAscending: boolean;
}

export interface Table extends Named {
  readonly engine: string;
  readonly collation: string;
  readonly comment: string;
  readonly createdAt: string;
  /** Both are the server's estimates. */
  readonly rows: number;
  readonly bytes: number;
  readonly columns: Column[];
  readonly primaryKey: KeyPart[];
  hasFunctionalIndex?: true;
}

/** `schema.name`, for messages. */
export function displayName({ schema, name }: Named): string {
  return printable(`${schema}.${name}`);
}

/** Sorted by name. */
export async function readTables(
  connection: ByteConnection,
  selection?: SchemaSelection,
): Promise<Table[]> {
  const read = async (columns: string, view: string, rest: string): Promise<string[][]> =>
    await connection.rows(
      `SELECT TABLE_SCHEMA, TABLE_NAME, ${columns} FROM information_schema.${view} WHERE ${isSelectedSql('TABLE_SCHEMA', selection)} ${rest}`,
    );
  const tables = new Map<string, Table>();
  const listed = await read(
    'ENGINE, TABLE_COLLATION, TABLE_COMMENT, CREATE_TIME, TABLE_ROWS, DATA_LENGTH',
    'TABLES',
    "AND TABLE_TYPE = 'BASE TABLE' ORDER BY 1, 2",
  );
  for (const [schema = '', name = '', ...rest] of listed) {
    const [engine = '', collation = '', comment = '', createdAt = '', rows, bytes] = rest;
    const size = { rows: Number(rows), bytes: Number(bytes) };
    const described = { schema, name, engine, collation, comment, createdAt };
    tables.set(quoteName(schema, name), { ...described, ...size, columns: [], primaryKey: [] });
  }
  const columns = await read(
    'COLUMN_NAME, DATA_TYPE, COLUMN_TYPE, CHARACTER_SET_NAME, COLLATION_NAME, EXTRA',
    'COLUMNS',
    'ORDER BY ORDINAL_POSITION',
  );
  for (const [schema = '', table = '', ...rest] of columns) {
    const [name = '', type = '', fullType = '', charset = '', collation = '', extra = ''] = rest;
    const generated = generationOf(extra);
    const column = { name, type, fullType, charset, collation, generated };
    tables.get(quoteName(schema, table))?.columns.push(column);
  }
  // MySQL 5.7 has only ascending keys, and returns NULL as their COLLATION for this query.
  const parts = await read(
    "COLUMN_NAME, SUB_PART IS NULL AND NOT (COLLATION <=> 'D') AND INDEX_TYPE <> 'HASH'",
    'STATISTICS',
    "AND (INDEX_NAME = 'PRIMARY' OR COLUMN_NAME IS NULL) ORDER BY SEQ_IN_INDEX",
  );
  for (const [schema = '', tableName = '', name, isPlain] of parts) {
    const table = tables.get(quoteName(schema, tableName));
    if (table && name === '') table.hasFunctionalIndex = true;
    const column = table?.columns.find((it) => it.name === name);
    if (column) table?.primaryKey.push({ column, isWholeAndAscending: isPlain === '1' });
  }
  return [...tables.values()];
}

function generationOf(extra: string): Column['generated'] {
  if (extra.includes('VIRTUAL GENERATED')) return 'virtual';
  return extra.includes('STORED GENERATED') ? 'stored' : 'no';
}

/** Returns a byte string. */
export async function showCreateTable(
  connection: ByteConnection,
  { schema, name }: Named,
): Promise<string> {
  const rows = await connection.rows(`SHOW CREATE TABLE ${quoteName(schema, name)}`, 'latin1');
  return rows[0]?.[1] ?? '';
}

/** A CREATE TABLE statement without the next AUTO_INCREMENT value, which every insert changes. */
export function withoutCounter(create: string): string {
  return create.replace(/^(\).*?) AUTO_INCREMENT=\d+/m, '$1');
}

/** What `withoutCounter` removes: the next AUTO_INCREMENT value, or the empty string. */
export function counterOf(create: string): string {
  return /^\).*? AUTO_INCREMENT=(\d+)/m.exec(create)?.[1] ?? '';
}
