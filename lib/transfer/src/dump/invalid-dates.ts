/** ALLOW_INVALID_DATES lets rows such as February 30 load, but it also changes what expressions give. */
import type { ByteConnection } from '@radondb/mysql/client';
import { type Named, quoteName, type Statement } from '@radondb/mysql/sql';
import { columnsOf, hasExpressions } from '../import/generated-columns.ts';

/** Whether the table must be loaded without that mode: it has expressions, and only valid dates. */
export async function needsValidDates(
  connection: ByteConnection,
  { schema, name }: Named,
  create: Statement,
): Promise<boolean> {
  if (!hasExpressions(create)) return false;
  const invalid = columnsOf(create)
    .filter(({ type, isGenerated }) => /^DATE/.test(type) && !isGenerated)
    .map((it) => `DAY(${quoteName(it.name)}) > DAY(LAST_DAY(${quoteName(it.name)}))`);
  const query = `SELECT 1 FROM ${quoteName(schema, name)} WHERE ${invalid.join(' OR ') || 0} LIMIT 1`;
  return (await connection.value(query)) === '';
}
