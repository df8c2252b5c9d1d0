/** The source's definitions as the target gets them. Pure; byte strings. */
import type { Correction } from '@radondb/mysql/client';
import { quoteName } from '@radondb/mysql/sql';
import type { SourceSchema } from './source-schema.ts';

export function forTarget(source: SourceSchema, corrections: readonly Correction[]): SourceSchema {
  const tables = source.tables.map((table) => ({
    ...table,
    create: corrections
      .filter((it) => it.table === quoteName(table.schema, table.name))
      .reduce((sql, { apply }) => apply(sql), table.create),
  }));
  return { ...source, tables };
}
