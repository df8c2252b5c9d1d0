/** The undo runs without foreign key checks, so that no cascade reaches a later row. These replace them. */
import { type ByteConnection, SqlError } from '@radondb/mysql/client';
import { type Named, quoteName, textLiteral } from '@radondb/mysql/sql';
import { nameOf } from './changes.ts';
import { positionOf } from './definition.ts';
import { UndoRefusal } from './errors.ts';
import { existsIn, idIn, isIn, type StagedTable, type State, sameKey } from './staging.ts';

interface End extends Named {
  readonly columns: readonly string[];
}

export interface ForeignKey {
  readonly name: string;
  readonly child: End;
  readonly parent: End;
  /** Such as CASCADE or SET NULL. */
  readonly onUpdate: string;
  readonly onDelete: string;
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
    onUpdate = '',
    onDelete = '',
  ] of listed) {
    const pairs = await sql.rows(
      `SELECT COLUMN_NAME, REFERENCED_COLUMN_NAME FROM information_schema.KEY_COLUMN_USAGE
       WHERE TABLE_SCHEMA = ${textLiteral(schema)} AND TABLE_NAME = ${textLiteral(child)}
         AND CONSTRAINT_NAME = ${textLiteral(name)} AND REFERENCED_COLUMN_NAME IS NOT NULL`,
    );
    keys.push({
      name,
      child: { schema, name: child, columns: pairs.map(([it = '']) => it) },
      parent: { schema: parentSchema, name: parent, columns: pairs.map(([, it = '']) => it) },
      onUpdate,
      onDelete,
    });
  }
  return keys;
}

export function describeKey({ name, child }: ForeignKey): string {
  return `the foreign key ${quoteName(name)} of ${nameOf(child)}`;
}

/** The working tables with the rows that the undo replaces, and with those that it leaves. */
export type Transition = Readonly<Record<'from' | 'to', State>>;

/** The parts of a query for the rows `a` whose reversal breaks a foreign key. */
export interface OrphanCheck {
  readonly key: ForeignKey;
  readonly end: End;
  readonly from: string;
  readonly isOrphan: string;
}

/** They look at the references that come back, and at the parents that go away. @throws UndoRefusal */
export function orphanChecks(
  key: ForeignKey,
  tables: readonly StagedTable[],
  { from, to }: Transition,
): OrphanCheck[] {
  const { child, parent } = key;
  const ends = [
    [child, to, from, 'deleted'],
    [parent, from, to, 'inserted'],
  ] as const;
  return ends.flatMap(([end, a, b, kind]) => {
    const table = tableAt(end, tables);
    if (table === undefined) return [];
    if (end.columns.some((it) => positionOf({ columns: [...table.recomputed] }, it) >= 0))
      throw new UndoRefusal(
        `a merge would change a generated column in ${describeKey(key)}`,
        'conflict',
      );
    if (table.counts[kind] === 0 && !isUpdated(table, end)) return [];
    const values = list('a', end);
    return {
      key,
      end,
      from: `${nameOf(table[a])} a LEFT JOIN ${nameOf(table[b])} b ON ${sameKey(table)}
        LEFT JOIN ${nameOf(parent)} p ON (${list('p', parent)}) = (${values})`,
      isOrphan: `${isOnlyIn('a', 'b', end)} AND ${quoteName('p', parent.columns[0] ?? '')} IS NULL
        AND EXISTS (SELECT 1 FROM ${nameOf(child)} c WHERE (${list('c', child)}) = (${values}))`,
    };
  });
}

/** Call it after the rows have been reverted, in the same transaction. @returns the cause of a conflict */
export async function findOrphan(
  sql: ByteConnection,
  { key, end, from, isOrphan }: OrphanCheck,
): Promise<string | null> {
  const cause = `${describeKey(key)} would be left without a parent row in ${nameOf(key.parent)}`;
  const values = end.columns.map((it) => `CAST(${quoteName('a', it)} AS BINARY)`).join();
  // The lock keeps a parent from being deleted before the commit. A WHERE clause would release it.
  const [[count, example] = []] = await sql
    .rows(
      `SELECT SUM(${isOrphan}), MIN(IF(${isOrphan}, LEFT(CONCAT_WS(',', ${values}), 100), NULL)) FROM ${from} FOR SHARE OF p`,
    )
    .catch((error: unknown) => {
      if (!(error instanceof SqlError) || !NO_SUCH_TABLE.includes(error.errno ?? 0)) throw error;
      throw new UndoRefusal(`${cause}, which does not exist`, 'conflict');
    });
  return Number(count) > 0
    ? `${cause}, for example for ${key.child.columns.join()}=${example}`
    : null;
}

/**
 * Queries for the IDs of the rows that would refer to a skipped parent that does not come back.
 * Another row may have its key now, and must not get its children. A skipped parent that stays
 * keeps the children that the undo would delete.
 */
export function childrenOfSkippedSql(key: ForeignKey, tables: readonly StagedTable[]): string[] {
  const [child, parent] = [tableAt(key.child, tables), tableAt(key.parent, tables)];
  if (child === undefined || parent === undefined) return [];
  return [
    `SELECT ${idIn('a')} FROM ${nameOf(child.target)} a LEFT JOIN ${nameOf(child.current)} b ON ${sameKey(child)}
     WHERE ${isOnlyIn('a', 'b', key.child)} AND (${list('a', key.child)}) IN (
       SELECT ${list('p', key.parent)} FROM ${nameOf(parent.before)} p LEFT JOIN ${nameOf(parent.after)} q ON ${sameKey(parent, 'p', 'q')}
       WHERE ${isOnlyIn('p', 'q', key.parent)} AND ${isIn(parent, 'conflicts', 'p')})`,
    `SELECT ${idIn('a')} FROM ${nameOf(child.current)} a LEFT JOIN ${nameOf(child.target)} b ON ${sameKey(child)}
     WHERE ${existsIn('a')} AND ${child.key === null ? 'TRUE' : `${idIn('b')} IS NOT NULL`} AND NOT ${existsIn('b')} AND (${list('a', key.child)}) IN (
       SELECT ${list('p', key.parent)} FROM ${nameOf(parent.after)} p WHERE ${existsIn('p')} AND ${isIn(parent, 'conflicts', 'p')})`,
  ];
}

function tableAt(end: End, tables: readonly StagedTable[]): StagedTable | undefined {
  return tables.find((it) => nameOf(it) === nameOf(end));
}

function list(alias: string, { columns }: End): string {
  return columns.map((it) => quoteName(alias, it)).join();
}

/** Whether only the first of two states of a row has its values in the columns of the foreign key. */
function isOnlyIn(a: string, b: string, end: End): string {
  return `${existsIn(a)} AND NOT (${existsIn(b)} AND (${list(a, end)}) <=> (${list(b, end)}))`;
}

function isUpdated(table: StagedTable, { columns }: End): boolean {
  return columns.some((it) => table.updatedColumns.has(positionOf(table, it)));
}
