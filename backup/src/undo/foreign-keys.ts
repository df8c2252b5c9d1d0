/** The undo runs without foreign key checks, so that no cascade reaches a later row. These replace them. */
import { EVENT_TYPE, TABLE_FLAG } from '@radondb/mysql/binlog';
import { type ByteConnection, SqlError } from '@radondb/mysql/client';
import { type Named, quoteName, textLiteral } from '@radondb/mysql/sql';
import { sameKey } from './compare.ts';
import { UndoRefusal } from './errors.ts';
import { EXISTS, type Side, type StagedTable } from './staging.ts';
import { nameOf } from './transaction.ts';

interface End extends Named {
  readonly columns: readonly string[];
}

export interface ForeignKey {
  readonly name: string;
  readonly child: End;
  readonly parent: End;
  readonly cascades: { readonly onUpdate: boolean; readonly onDelete: boolean };
}

const NO_SUCH_TABLE = [1049, 1146];

/** Those from and to the tables. */
export async function readForeignKeys(
  sql: ByteConnection,
  tables: readonly Named[],
): Promise<ForeignKey[]> {
  const names = tables.map((it) => `(${textLiteral(it.schema)}, ${textLiteral(it.name)})`).join();
  const listed = await sql.rows(
    `SELECT CONSTRAINT_NAME, CONSTRAINT_SCHEMA, TABLE_NAME, UNIQUE_CONSTRAINT_SCHEMA, REFERENCED_TABLE_NAME, UPDATE_RULE, DELETE_RULE
     FROM information_schema.REFERENTIAL_CONSTRAINTS
     WHERE (CONSTRAINT_SCHEMA, TABLE_NAME) IN (${names}) OR (UNIQUE_CONSTRAINT_SCHEMA, REFERENCED_TABLE_NAME) IN (${names})`,
  );
  const keys: ForeignKey[] = [];
  for (const [
    name = '',
    schema = '',
    child = '',
    parentSchema = '',
    parent = '',
    ...rules
  ] of listed) {
    const pairs = await sql.rows(
      `SELECT COLUMN_NAME, REFERENCED_COLUMN_NAME FROM information_schema.KEY_COLUMN_USAGE
       WHERE TABLE_SCHEMA = ${textLiteral(schema)} AND TABLE_NAME = ${textLiteral(child)}
         AND CONSTRAINT_NAME = ${textLiteral(name)} AND REFERENCED_COLUMN_NAME IS NOT NULL`,
    );
    const [onUpdate = false, onDelete = false] = rules.map((it) => /^(CASCADE|SET NULL)$/.test(it));
    keys.push({
      name,
      child: { schema, name: child, columns: pairs.map(([it = '']) => it) },
      parent: { schema: parentSchema, name: parent, columns: pairs.map(([, it = '']) => it) },
      cascades: { onUpdate, onDelete },
    });
  }
  return keys;
}

/** Whether InnoDB may have changed rows of the child that are not in the binlog. */
export function hidesCascade(
  { parent, cascades }: ForeignKey,
  tables: readonly StagedTable[],
): boolean {
  const table = tables.find((it) => nameOf(it) === nameOf(parent));
  if (table === undefined) return false;
  return (
    (cascades.onDelete && table.unloggedCascades.has(EVENT_TYPE.DELETE_ROWS)) ||
    (cascades.onUpdate &&
      table.unloggedCascades.has(EVENT_TYPE.UPDATE_ROWS) &&
      isUpdated(table, parent))
  );
}

/** The same for a foreign key that no longer exists, and that can have referred to any index. */
export function mayHideCascade(table: StagedTable): boolean {
  const { layout, unloggedCascades, indexed } = table;
  return (
    (layout.flags & TABLE_FLAG.IS_REFERENCED) !== 0 &&
    (unloggedCascades.has(EVENT_TYPE.DELETE_ROWS) ||
      (unloggedCascades.has(EVENT_TYPE.UPDATE_ROWS) && isUpdated(table, { columns: indexed })))
  );
}

export function describeKey({ name, child }: ForeignKey): string {
  return `the foreign key ${quoteName(name)} of ${nameOf(child)}`;
}

/** Call it after the rows have been reverted, in the same transaction. @throws UndoRefusal */
export async function requireParents(
  sql: ByteConnection,
  key: ForeignKey,
  tables: readonly StagedTable[],
): Promise<void> {
  const { child, parent } = key;
  const ends = [
    [child, 'before', 'deleted'],
    [parent, 'after', 'inserted'],
  ] as const;
  for (const [end, side, kind] of ends) {
    const table = tables.find((it) => nameOf(it) === nameOf(end));
    if (table === undefined || (table.counts[kind] === 0 && !isUpdated(table, end))) continue;
    const cause = `${describeKey(key)} would be left without a parent row in ${nameOf(parent)}`;
    const [[count, example] = []] = await sql
      .rows(orphansSql(key, table, end, side))
      .catch((error: unknown) => {
        if (!(error instanceof SqlError) || !NO_SUCH_TABLE.includes(error.errno ?? 0)) throw error;
        throw new UndoRefusal(`${cause}, which does not exist`, 'conflict');
      });
    if (Number(count) > 0)
      throw new UndoRefusal(
        `${cause}, for example for ${child.columns.join()}=${example}`,
        'conflict',
      );
  }
}

/** Looks at the references that come back (`before`), or at the parents that go away (`after`). */
function orphansSql(
  { child, parent }: ForeignKey,
  table: StagedTable,
  end: End,
  side: Side,
): string {
  const list = (alias: string, { columns }: End): string =>
    columns.map((it) => quoteName(alias, it)).join();
  const values = list('a', end);
  const isOrphan = [
    `a.${EXISTS} AND NOT (b.${EXISTS} IS TRUE AND (${values}) <=> (${list('b', end)}))`,
    `${quoteName('p', parent.columns[0] ?? '')} IS NULL`,
    `EXISTS (SELECT 1 FROM ${nameOf(child)} c WHERE (${list('c', child)}) = (${values}))`,
  ].join(' AND ');
  // The lock keeps a parent from being deleted before the commit. A WHERE clause would release it.
  return `SELECT SUM(${isOrphan}), MIN(IF(${isOrphan}, LEFT(CONCAT_WS(',', ${end.columns.map((it) => `CAST(${quoteName('a', it)} AS BINARY)`).join()}), 100), NULL))
    FROM ${nameOf(table[side])} a
    LEFT JOIN ${nameOf(table[side === 'before' ? 'after' : 'before'])} b ON ${sameKey(table)}
    LEFT JOIN ${nameOf(parent)} p ON (${list('p', parent)}) = (${values}) FOR SHARE OF p`;
}

function isUpdated(table: StagedTable, { columns }: Pick<End, 'columns'>): boolean {
  const names = columns.map((it) => it.toLowerCase());
  return table.columns.some(
    ({ name }, at) => table.updatedColumns.has(at) && names.includes(name.toLowerCase()),
  );
}
