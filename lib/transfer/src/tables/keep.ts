/**
 * Keeps replaced tables, without any tie to the tables in use. Every statement changes only
 * metadata, and a later run can continue after any of them.
 */
import type { ByteConnection } from '@radondb/mysql/client';
import { type Named, quoteName, textLiteral } from '@radondb/mysql/sql';
import type { Catalog } from '../import/catalog.ts';
import { addStatement, type ForeignKey, nameOf, readForeignKeys } from './foreign-keys.ts';
import { patiently } from './live.ts';
import { HOLDING, isTransient, keptName, type Staging } from './staging.ts';
import { NAME_LENGTH } from './wanted.ts';

/** One ALTER TABLE cannot drop and add a foreign key of the same name, so it briefly has this prefix. */
const MOVING = '~';

export interface Place {
  readonly schema: string;
  readonly staging: Staging;
}

export interface Kept {
  readonly original: Named;
  readonly kept: Named;
}

/**
 * Why MySQL would refuse to detach a table, by its name. With sql_require_primary_key, it refuses
 * every change of a table without a primary key.
 */
export async function findUnkeepable(
  live: ByteConnection,
  tables: readonly Named[],
): Promise<Map<string, string>> {
  const causes = new Map<string, string>();
  if ((await live.value('SELECT @@sql_require_primary_key')) === '0') return causes;
  const keys = await readForeignKeys(live);
  for (const table of tables) {
    const children = keys.filter((it) => nameOf(it.parent) === nameOf(table)).map((it) => it.child);
    for (const altered of [table, ...children])
      if ((await constraintsOf(live, altered, 'PRIMARY KEY')).length === 0)
        causes.set(
          table.name,
          `${nameOf(altered)} has no primary key, and sql_require_primary_key forbids changing its constraints`,
        );
  }
  return causes;
}

/**
 * The foreign keys of other tables have followed the replaced tables, and return to the restored
 * ones. Their own are dropped, because they would block or follow deletions in their parents.
 */
export async function detach(
  live: ByteConnection,
  { schema, staging }: Place,
  tables: readonly string[],
): Promise<void> {
  if (tables.length === 0) return;
  const originals = new Map(tables.map((name) => [nameOf(staging.held(name)), { schema, name }]));
  for (const key of await readForeignKeys(live)) {
    const { child, name } = key;
    const parent = originals.get(nameOf(key.parent));
    if (originals.has(nameOf(child)))
      await alter(live, child, `ALTER TABLE ${nameOf(child)} DROP FOREIGN KEY ${quoteName(name)}`);
    else if (parent !== undefined && child.schema !== HOLDING && !isTransient(child))
      await repoint(live, key, parent);
  }
  await live.rows(`USE ${quoteName(schema)}`);
}

/** Gives detached tables their lasting names. The restored tables need those of their constraints. */
export async function keep(
  live: ByteConnection,
  { schema, staging }: Place,
  tables: readonly string[],
  atMs: number,
): Promise<Kept[]> {
  if (tables.length === 0) return [];
  for (const held of tables.map((it) => staging.held(it))) {
    const drops = (await constraintsOf(live, held, 'CHECK')).map(
      (it) => `DROP CHECK ${quoteName(it)}`,
    );
    if (drops.length > 0) await patiently(live, `ALTER TABLE ${nameOf(held)} ${drops.join(', ')}`);
  }
  const placeOf = (table: string): Named => ({ schema, name: keptName(table, atMs) });
  const moves = tables.map((it) => `${nameOf(staging.held(it))} TO ${nameOf(placeOf(it))}`);
  await patiently(live, `RENAME TABLE ${moves.join(', ')}`);
  return tables.map((name) => ({ original: { schema, name }, kept: placeOf(name) }));
}

/** A time for the names of kept tables that no earlier restore has used. */
export function freeTime(catalog: Catalog, schema: string, tables: readonly string[]): number {
  let atMs = Date.now();
  while (tables.some((it) => catalog.find({ schema, name: keptName(it, atMs), kind: 'TABLE' })))
    atMs += 1_000;
  return atMs;
}

/**
 * Completes the foreign keys that an interruption has left without their full names.
 * @param saved those of other tables, as they were before the swap
 */
export async function renameBack(
  live: ByteConnection,
  saved: readonly ForeignKey[],
): Promise<void> {
  const keys = await readForeignKeys(live);
  for (const key of saved) {
    const own = keys.filter(({ child }) => nameOf(child) === nameOf(key.child));
    const cut = own.find(({ name }) => name === key.name.slice(0, NAME_LENGTH - MOVING.length));
    if (cut === undefined || own.some(({ name }) => name === key.name)) continue;
    await replaceKey(live, cut.name, key);
  }
}

export function describeKept(tables: readonly Kept[]): string[] {
  if (tables.length === 0) return [];
  return [
    ...tables.map((it) => `The replaced ${nameOf(it.original)} is kept as ${nameOf(it.kept)}.`),
    `To free the space, run: DROP TABLE ${tables.map((it) => nameOf(it.kept)).join(', ')}`,
  ];
}

async function repoint(live: ByteConnection, key: ForeignKey, parent: Named): Promise<void> {
  const isMoving = key.name.startsWith(MOVING);
  const moving = isMoving ? key.name : (MOVING + key.name).slice(0, NAME_LENGTH);
  if (!isMoving) await replaceKey(live, key.name, { ...key, name: moving });
  const name = key.name.slice(isMoving ? MOVING.length : 0);
  await replaceKey(live, moving, { ...key, parent, name });
}

async function replaceKey(live: ByteConnection, old: string, next: ForeignKey): Promise<void> {
  const { child, columns } = next;
  const indexes = await live.rows(
    `SELECT INDEX_NAME FROM information_schema.STATISTICS WHERE ${isTable(child)} AND NON_UNIQUE AND SEQ_IN_INDEX = 1 AND COLUMN_NAME = ${textLiteral(columns[0]?.[0] ?? '')}`,
  );
  // MySQL builds an index that it has created for a foreign key again, unless it has been renamed.
  const pins = indexes.flat().map((it) => `RENAME INDEX ${quoteName(it)} TO ${quoteName(it)}`);
  const others = ['ALGORITHM=INPLACE', ...pins, `DROP FOREIGN KEY ${quoteName(old)}`];
  await alter(live, child, addStatement(next, others));
}

async function alter(live: ByteConnection, { schema }: Named, sql: string): Promise<void> {
  // A consumer's replicate_do_db filters DDL by the current schema.
  await live.rows(`USE ${quoteName(schema)}`);
  await patiently(live, sql);
}

async function constraintsOf(live: ByteConnection, table: Named, type: string): Promise<string[]> {
  const query = `SELECT CONSTRAINT_NAME FROM information_schema.TABLE_CONSTRAINTS WHERE ${isTable(table)} AND CONSTRAINT_TYPE = '${type}'`;
  return (await live.rows(query)).flat();
}

function isTable({ schema, name }: Named): string {
  return `TABLE_SCHEMA = ${textLiteral(schema)} AND TABLE_NAME = ${textLiteral(name)}`;
}

/**
 * The foreign keys of other tables have followed their parents that were replaced. Once those are
 * dropped, a table that takes such a name adopts the keys, and takes them along when it moves back.
 */
export async function dropReplaced(
  live: ByteConnection,
  { schema, staging }: Place,
  replaced: readonly string[],
  parents: readonly string[],
): Promise<void> {
  if (replaced.length > 0)
    await patiently(
      live,
      `DROP TABLE ${replaced.map((it) => nameOf(staging.held(it))).join(', ')}`,
    );
  const moves = parents.flatMap((name) => [
    move({ schema, name }, staging.held(name)),
    move(staging.held(name), { schema, name }),
  ]);
  if (moves.length > 0) await patiently(live, `RENAME TABLE ${moves.join(', ')}`);
}

export function move(from: Named, to: Named): string {
  return `${nameOf(from)} TO ${nameOf(to)}`;
}
