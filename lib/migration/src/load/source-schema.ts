/** Every definition that a copy creates. Statements are byte strings. */

import {
  type ByteConnection,
  listPrograms,
  listSchemas,
  showProgram,
  showView,
} from '@radondb/mysql/client';
import {
  type Expressions,
  parseExpressions,
  readTables,
  seriesOf,
  showCreateTable,
  type Table,
  withoutCounter,
} from '@radondb/mysql/rows';
import { isSelectedSql, type Named, type SchemaSelection } from '@radondb/mysql/sql';

export interface SourceTable extends Table {
  readonly create: string;
  readonly expressions: Expressions;
}

export interface Program extends Named, Awaited<ReturnType<typeof showProgram>> {
  readonly kind: string;
}

export interface View extends Named, Awaited<ReturnType<typeof showView>> {}

export interface SourceSchema {
  readonly series: number;
  /** The default collation of each database. */
  readonly databases: ReadonlyMap<string, string>;
  readonly tables: readonly SourceTable[];
  readonly views: readonly View[];
  /** Triggers are in the order in which they fire. */
  readonly programs: readonly Program[];
}

export async function readSourceSchema(
  source: ByteConnection,
  selection?: SchemaSelection,
): Promise<SourceSchema> {
  const databases = await listSchemas(source, selection);
  const tables: SourceTable[] = [];
  for (const table of await readTables(source, selection)) {
    const create = await showCreateTable(source, table);
    tables.push({ ...table, create, expressions: parseExpressions(table, create) });
  }
  const programs: Program[] = [];
  for (const schema of databases.keys()) {
    for (const [kind = '', name = ''] of await listPrograms(source, schema))
      programs.push({ kind, schema, name, ...(await showProgram(source, { kind, schema, name })) });
  }
  const views: View[] = [];
  for (const [schema = '', name = ''] of await source.rows(
    `SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.VIEWS WHERE ${isSelectedSql('TABLE_SCHEMA', selection)} ORDER BY 1, 2`,
  ))
    views.push({ schema, name, ...(await showView(source, { schema, name })) });
  const series = seriesOf(await source.value('SELECT @@version'));
  return { series, databases, tables, views, programs };
}

/** Equal for two readings if no DDL ran between them. */
export function fingerprint({ databases, tables, views, programs }: SourceSchema): string {
  const identities = tables.map((it) => [it.schema, it.createdAt, withoutCounter(it.create)]);
  return JSON.stringify([[...databases], identities, views, programs]);
}

/** The definers of views and stored programs. */
export async function readDefiners(source: ByteConnection, selection?: SchemaSelection) {
  const definers = new Set<string>();
  for (const [view, schema] of [
    ['VIEWS', 'TABLE_SCHEMA'],
    ['ROUTINES', 'ROUTINE_SCHEMA'],
    ['TRIGGERS', 'TRIGGER_SCHEMA'],
    ['EVENTS', 'EVENT_SCHEMA'],
  ] as const) {
    const query = `SELECT DEFINER FROM information_schema.${view} WHERE ${isSelectedSql(schema, selection)}`;
    for (const [definer = ''] of await source.rows(query)) definers.add(definer);
  }
  return [...definers].sort().map((definer) => {
    const at = definer.lastIndexOf('@');
    return { user: definer.slice(0, at), host: definer.slice(at + 1) };
  });
}
