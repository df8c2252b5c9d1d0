/** No statement can assign a stored generated column, so a dump carries checksums of its values. */
import type { ByteConnection } from '@radondb/mysql/client';
import { type Named, quoteName, textLiteral } from '@radondb/mysql/sql';

/** Follows the rows of a table. The checksums are a stored format. */
export const CHECKSUMS = '-- Checksums of the stored generated columns: ';

/** By column. The session must be in UTC. */
export async function storedChecksums(
  connection: ByteConnection,
  { schema, name }: Named,
): Promise<Map<string, string>> {
  const listed = await connection.rows(
    `SELECT COLUMN_NAME FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = ${textLiteral(schema)} AND TABLE_NAME = ${textLiteral(name)} AND EXTRA LIKE '%STORED GENERATED%' ORDER BY ORDINAL_POSITION`,
  );
  const columns = listed.flat();
  if (columns.length === 0) return new Map();
  const sums = columns.map((it) => `IFNULL(SUM(CRC32(${quoteName(it)}) + 1), 0)`);
  const [row = []] = await connection.rows(`SELECT ${sums} FROM ${quoteName(schema, name)}`);
  return new Map(columns.map((it, at) => [it, row[at] ?? '']));
}

/** Why the loaded table differs from the one that the comment describes, or null. */
export async function findChangedValues(
  connection: ByteConnection,
  table: Named,
  comment: string,
): Promise<string | null> {
  const expected = comment.slice(CHECKSUMS.length).trim().split(',');
  const changed = [...(await storedChecksums(connection, table))]
    .filter(([, sum], at) => sum !== expected[at])
    .map(([column]) => quoteName(column));
  if (changed.length === 0) return null;
  return `Its rows are loaded, but MySQL has computed other values for ${changed.join(', ')} than the source has stored. If the source computed them in another time zone or SQL mode, set that in a session, and run: ALTER TABLE ${quoteName(table.schema, table.name)} FORCE, ALGORITHM=COPY`;
}
