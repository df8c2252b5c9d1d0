/**
 * Moves the staged tables into place with one RENAME TABLE. The steps around it run under LOCK
 * TABLES, so that no client finds a table without its triggers or foreign keys.
 */
import { type ByteConnection, listPrograms, listSchemas } from '@radondb/mysql/client';
import { type Named, printable, quoteName, textLiteral } from '@radondb/mysql/sql';
import { type Definition, readProgram } from '../../dump/definitions.ts';
import { NotDoneError } from '../../exit-codes.ts';
import { addStatement, nameOf, readForeignKeys } from './foreign-keys.ts';
import { createProgram, isRejection, patiently, readCatalog } from './live.ts';
import { HOLDING, STAGING } from './wanted.ts';

/** Names the schema that the tables in HOLDING came from, for a run that has to clean up. */
const ORIGIN = 'radondb-restore-origin';
const PROBE = 'radondb-restore-probe';

export interface Swap {
  readonly schema: string;
  readonly tables: readonly string[];
  readonly triggers: readonly Definition[];
  readonly overwrite: boolean;
  /** Stops it only until the tables are locked. */
  readonly signal: AbortSignal;
  /** Called with true before the first change, and with false if all changes were taken back. */
  readonly onChange: (hasChanged: boolean) => void;
}

/** MySQL decides whether the foreign keys of the tables that stay fit the restored ones. */
export async function requireChildrenFit(
  live: ByteConnection,
  { schema, tables }: Pick<Swap, 'schema' | 'tables'>,
): Promise<void> {
  const isRestored = (it: Named): boolean => it.schema === schema && tables.includes(it.name);
  const probe = { schema: STAGING, name: PROBE };
  for (const key of await readForeignKeys(live)) {
    if (!isRestored(key.parent) || isRestored(key.child)) continue;
    await patiently(live, `CREATE TABLE ${nameOf(probe)} LIKE ${nameOf(key.child)}`);
    const parent = { ...key.parent, schema: STAGING };
    await live.rows(addStatement({ ...key, name: PROBE, child: probe, parent })).catch((error) => {
      if (!isRejection(error)) throw error;
      throw new NotDoneError(
        printable(
          `The foreign key ${quoteName(key.name)} of ${nameOf(key.child)} does not fit the restored ${nameOf(key.parent)} (${error.message}). Drop that foreign key, or pass --as NEW`,
        ),
      );
    });
    await live.rows(`DROP TABLE ${nameOf(probe)}`);
  }
}

/** Resolves to the names of the tables that were replaced. */
export async function swapTables(live: ByteConnection, swap: Swap): Promise<readonly string[]> {
  const { schema, tables, triggers, overwrite } = swap;
  if (tables.length === 0) return [];
  const catalog = await readCatalog(live);
  const exists = (table: Named): boolean => catalog.find({ ...table, kind: 'TABLE' }) !== undefined;
  const replaced = tables.filter((name) => overwrite && exists({ schema, name }));
  const isMoved = (it: Named): boolean =>
    [schema, STAGING].includes(it.schema) && tables.includes(it.name);
  const keys = (await readForeignKeys(live)).filter((it) => [it.child, it.parent].some(isMoved));
  const parents = replaced.filter((name) =>
    keys.some(({ child, parent }) => nameOf(parent) === quoteName(schema, name) && !isMoved(child)),
  );
  if (replaced.length > 0) await createHolding(live, schema);
  const locked = new Set([
    ...tables.map((name) => quoteName(STAGING, name)),
    ...replaced.map((name) => quoteName(schema, name)),
    ...keys.flatMap(({ child, parent }) => [child, parent].filter(exists).map(nameOf)),
  ]);
  await patiently(live, `LOCK TABLES ${[...locked].join(' WRITE, ')} WRITE`, swap.signal);
  try {
    for (const name of replaced) await keepCounter(live, { schema, name });
    await rename(live, swap, replaced);
    // The others wait: under LOCK TABLES, dropping a chain of related tables fails with error 1146.
    await dropReplaced(live, schema, parents, parents);
    for (const trigger of triggers) await createProgram(live, schema, trigger);
  } finally {
    await live.run('UNLOCK TABLES');
  }
  const others = replaced.filter((name) => !parents.includes(name));
  await dropReplaced(live, schema, others, []);
  return replaced;
}

/** Drops the staging schemas, and repairs the foreign keys of a swap that was cut off. */
export async function removeStaging(live: ByteConnection): Promise<void> {
  const schemas = await listSchemas(live);
  if (schemas.has(STAGING)) await patiently(live, `DROP DATABASE ${quoteName(STAGING)}`);
  if (!schemas.has(HOLDING)) return;
  const catalog = await readCatalog(live);
  const held = catalog.objectsIn(HOLDING).map(({ name }) => name);
  if (held.includes(ORIGIN)) {
    const schema = await live.value(`SELECT name FROM ${quoteName(HOLDING, ORIGIN)}`);
    const parents = (await readForeignKeys(live))
      .filter(({ child, parent }) => parent.schema === HOLDING && child.schema !== HOLDING)
      .map(({ parent }) => parent.name)
      .filter((name) => catalog.find({ kind: 'TABLE', schema, name }) !== undefined);
    const replaced = held.filter((name) => name !== ORIGIN);
    await dropReplaced(live, schema, replaced, [...new Set(parents)]);
  }
  await patiently(live, `DROP DATABASE ${quoteName(HOLDING)}`);
}

async function createHolding(live: ByteConnection, schema: string): Promise<void> {
  const origin = quoteName(HOLDING, ORIGIN);
  await live.rows(`CREATE DATABASE ${quoteName(HOLDING)} CHARACTER SET utf8mb4`);
  await live.rows(`CREATE TABLE ${origin} (name VARCHAR(64) PRIMARY KEY)`);
  await live.rows(`INSERT INTO ${origin} VALUES (${textLiteral(schema)})`);
}

/** Other tables and systems may still have the IDs that were assigned after the restore point. */
async function keepCounter(live: ByteConnection, { schema, name }: Named): Promise<void> {
  const counterIn = async (of: string): Promise<bigint> => {
    const [[, create = ''] = []] = await live.rows(`SHOW CREATE TABLE ${quoteName(of, name)}`);
    return BigInt(/^\).* ENGINE=\w+ AUTO_INCREMENT=(\d+)/m.exec(create)?.[1] ?? 1);
  };
  const next = await counterIn(schema);
  if (next > (await counterIn(STAGING)))
    await live.rows(`ALTER TABLE ${quoteName(STAGING, name)} AUTO_INCREMENT = ${next}`);
}

/** A table with triggers cannot move to another schema. They return if the rename fails. */
async function rename(
  live: ByteConnection,
  swap: Swap,
  replaced: readonly string[],
): Promise<void> {
  const { schema, tables, onChange } = swap;
  const moves = [
    ...replaced.map((name) => move(name, schema, HOLDING)),
    ...tables.map((name) => move(name, STAGING, schema)),
  ];
  const dropped: Definition[] = [];
  onChange(true);
  try {
    for (const program of replaced.length === 0 ? [] : await listPrograms(live, schema)) {
      if (!replaced.includes(program[2] ?? '')) continue;
      const trigger = await readProgram(live, { name: schema, collation: '' }, program);
      await live.rows(`DROP TRIGGER ${nameOf(trigger)}`);
      dropped.push(trigger);
    }
    await live.rows(`RENAME TABLE ${moves.join(', ')}`);
  } catch (error) {
    if (!isRejection(error)) throw error;
    for (const trigger of dropped) await createProgram(live, schema, trigger);
    onChange(false);
    throw error;
  }
}

/**
 * The foreign keys of other tables have followed their parents into HOLDING. Once those are
 * dropped, a table that takes such a name adopts the keys, and takes them along when it moves back.
 */
async function dropReplaced(
  live: ByteConnection,
  schema: string,
  replaced: readonly string[],
  parents: readonly string[],
): Promise<void> {
  if (replaced.length > 0)
    await patiently(live, `DROP TABLE ${replaced.map((it) => quoteName(HOLDING, it)).join(', ')}`);
  const moves = parents.flatMap((it) => [move(it, schema, HOLDING), move(it, HOLDING, schema)]);
  if (moves.length > 0) await patiently(live, `RENAME TABLE ${moves.join(', ')}`);
}

function move(table: string, from: string, to: string): string {
  return `${quoteName(from, table)} TO ${quoteName(to, table)}`;
}
