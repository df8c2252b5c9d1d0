/** Copies the working tables into ordinary tables beside the originals. */
import type { ByteConnection } from '@radondb/mysql/client';
import { type Named, withSuffix } from '@radondb/mysql/sql';
import { nameOf } from './changes.ts';
import { storedColumns, tableExists } from './definition.ts';
import { existsIn, isIn, listOf, SIDES, type Side, type StagedTable } from './staging.ts';

/** @param number of the first GTID */
export async function createSideTables(
  sql: ByteConnection,
  tables: readonly StagedTable[],
  number: string,
): Promise<Named[]> {
  const copies = tables.flatMap((table) => copiesOf(table, '', number));
  const taken = await firstExisting(sql, copies);
  if (taken !== undefined)
    throw new Error(`The table ${nameOf(taken)} already exists. Drop or rename it first`);
  for (const copy of copies) await create(sql, copy, 'TRUE');
  return copies.map(({ name }) => name);
}

/** The same for the rows that have a conflict. The tables of an interrupted attempt are left alone. */
export async function saveConflicts(
  sql: ByteConnection,
  tables: readonly StagedTable[],
  number: string,
): Promise<Named[]> {
  const saved: Named[] = [];
  for (const table of tables) {
    let copies = copiesOf(table, '_skipped', number);
    for (let attempt = 2; await firstExisting(sql, copies); attempt += 1)
      copies = copiesOf(table, '_skipped', `${number}_${attempt}`);
    for (const copy of copies) await create(sql, copy, isIn(table, 'conflicts', 'a'));
    saved.push(...copies.map(({ name }) => name));
  }
  return saved;
}

interface Copy {
  readonly table: StagedTable;
  readonly side: Side;
  readonly name: Named;
}

function copiesOf(table: StagedTable, kind: string, number: string): Copy[] {
  return SIDES.map((side) => ({
    table,
    side,
    name: { schema: table.schema, name: withSuffix(table.name, `${kind}_${side}_${number}`) },
  }));
}

async function firstExisting(
  sql: ByteConnection,
  copies: readonly Copy[],
): Promise<Named | undefined> {
  for (const { name } of copies) if (await tableExists(sql, name)) return name;
  return undefined;
}

async function create(
  sql: ByteConnection,
  { table, side, name }: Copy,
  condition: string,
): Promise<void> {
  await sql.rows(
    `CREATE TABLE ${nameOf(name)} ${table.key ? `(${table.key.definition})` : ''} ENGINE = InnoDB ROW_FORMAT = DYNAMIC
     SELECT ${listOf(storedColumns(table))} FROM ${nameOf(table[side])} a WHERE ${existsIn('a')} AND ${condition}`,
  );
}
