/**
 * Moves the staged tables into place with one RENAME TABLE. The steps around it run under LOCK
 * TABLES, so that no client finds a table without its triggers or foreign keys.
 */
import { type ByteConnection, listSchemas } from '@radondb/mysql/client';
import { type Named, printable, quoteName, textLiteral } from '@radondb/mysql/sql';
import { NotDoneError } from '@radondb/runtime/command';
import type { Definition } from '../dump/definitions.ts';
import { addStatement, nameOf, readForeignKeys } from './foreign-keys.ts';
import { detach, findUnkeepable, type Kept, keep, type Place } from './keep.ts';
import { createProgram, isRejection, patiently, readCatalog, tryProgram } from './live.ts';
import { APART, HOLDING, isTransient, PROBE, STAGING, type Staging, within } from './staging.ts';
import { type MergedTriggers, mergeTriggers, readTriggers } from './triggers.ts';

/** Names the schema that the tables in HOLDING came from, for a run that has to clean up. */
const ORIGIN = 'radondb-restore-origin';

export interface Swap {
  readonly schema: string;
  readonly staging: Staging;
  readonly tables: readonly string[];
  readonly triggers: readonly Definition[];
  readonly overwrite: boolean;
  readonly dropsReplaced: boolean;
  /** Stops it only until the tables are locked. */
  readonly signal: AbortSignal;
  /** Called with true before the first change, and with false if all changes were taken back. */
  readonly onChange: (hasChanged: boolean) => void;
  /** Called with the triggers that no backup has before they are dropped, and with none afterwards. */
  readonly onRisk: (triggers: readonly Definition[]) => void;
  /** The swap adds to both lists. */
  readonly warnings: string[];
  readonly kept: Kept[];
}

/** @param current those of the tables to be replaced @throws NotDoneError if a later one does not fit */
export async function fitTriggers(
  live: ByteConnection,
  { staging, triggers }: Swap,
  current: readonly Definition[],
): Promise<MergedTriggers> {
  const merged = mergeTriggers(triggers, current);
  for (const { name, table = '' } of merged.later) {
    const earlier = merged.dropped.find((it) => it.table === table);
    if (earlier !== undefined)
      throw new NotDoneError(
        printable(
          `Since that point, ${quoteName(table)} has lost the trigger ${quoteName(earlier.name)} and gained ${quoteName(name)}, which may do the same work. Drop the first in the scratch cluster or the second in this cluster, or pass --as NEW`,
        ),
      );
  }
  const advice = '. It is newer than the restored table. Drop that trigger, or pass --as NEW';
  for (const trigger of merged.later) await tryProgram(live, staging, trigger, advice);
  return merged;
}

/** MySQL decides whether the foreign keys of the tables that stay fit the restored ones. */
export async function requireChildrenFit(
  live: ByteConnection,
  { schema, staging, tables }: Swap,
): Promise<void> {
  const isRestored = (it: Named): boolean => it.schema === schema && tables.includes(it.name);
  const probe = { schema: staging.schema, name: PROBE };
  for (const key of await readForeignKeys(live)) {
    if (!isRestored(key.parent) || isRestored(key.child)) continue;
    // LIKE would be logged as it is, and a binlog consumer may lack the schema of the child.
    const columns = key.columns.map(([own]) => quoteName(own)).join(', ');
    await patiently(
      live,
      `CREATE TABLE ${nameOf(probe)} (${quoteName(PROBE)} INT DEFAULT 0 PRIMARY KEY) SELECT ${columns} FROM ${nameOf(key.child)} LIMIT 0`,
    );
    const parent = staging.staged(key.parent.name);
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
  const { schema, staging, tables, overwrite, warnings } = swap;
  if (tables.length === 0) return [];
  const catalog = await readCatalog(live);
  const exists = (table: Named): boolean => catalog.find({ ...table, kind: 'TABLE' }) !== undefined;
  const replaced = tables.filter((name) => overwrite && exists({ schema, name }));
  const staged = tables.map((name) => nameOf(staging.staged(name)));
  const moved = new Set([...staged, ...tables.map((name) => quoteName(schema, name))]);
  const isMoved = (it: Named): boolean => moved.has(nameOf(it));
  const keys = (await readForeignKeys(live)).filter((it) => [it.child, it.parent].some(isMoved));
  const unkeepable = await findUnkeepable(
    live,
    replaced.map((name) => ({ schema, name })),
  );
  const kept = replaced.filter((name) => !swap.dropsReplaced && !unkeepable.has(name));
  const dropped = replaced.filter((name) => !kept.includes(name));
  const parents = dropped.filter((name) =>
    keys.some(({ child, parent }) => nameOf(parent) === quoteName(schema, name) && !isMoved(child)),
  );
  if (replaced.length > 0 && staging === APART) await createHolding(live, schema);
  const locked = new Set([
    ...staged,
    ...replaced.map((name) => quoteName(schema, name)),
    ...keys.flatMap(({ child, parent }) => [child, parent].filter(exists).map(nameOf)),
  ]);
  await patiently(live, `LOCK TABLES ${[...locked].join(' WRITE, ')} WRITE`, swap.signal);
  try {
    for (const name of replaced) await keepCounter(live, { schema, name }, staging.staged(name));
    const current = await readTriggers(live, schema, replaced);
    const triggers = await fitTriggers(live, swap, current);
    swap.onRisk(triggers.later);
    await rename(live, swap, replaced, current);
    // The others wait: under LOCK TABLES, dropping a chain of related tables fails with error 1146.
    await dropReplaced(live, swap, parents, parents);
    for (const trigger of triggers.all)
      warnings.push(...(await createProgram(live, schema, trigger)));
    swap.onRisk([]);
    await detach(live, swap, kept);
    warnings.push(...triggers.warnings);
    for (const { name } of triggers.dropped.filter(({ table = '' }) => replaced.includes(table)))
      warnings.push(
        `The trigger ${quoteName(name)} had been dropped since that point, and is back.`,
      );
  } finally {
    await live.run('UNLOCK TABLES');
  }
  const others = dropped.filter((name) => !parents.includes(name));
  await dropReplaced(live, swap, others, []);
  swap.kept.push(...(await keep(live, swap, kept)));
  return replaced;
}

/** Drops what a restore has staged. After a swap that was cut off, it repairs the foreign keys and keeps the replaced tables. */
export async function removeStaging(live: ByteConnection): Promise<Kept[]> {
  const kept: Kept[] = [];
  const schemas = await listSchemas(live);
  const catalog = await readCatalog(live);
  const finishSwap = async (place: Place): Promise<void> => {
    const { schema, staging } = place;
    const replaced = catalog
      .objectsIn(schema)
      .filter(({ kind, name }) => kind === 'TABLE' && catalog.find({ kind, ...staging.held(name) }))
      .map(({ name }) => name);
    const unkeepable = await findUnkeepable(
      live,
      replaced.map((it) => staging.held(it)),
    );
    const dropped = replaced.filter((it) => unkeepable.has(staging.held(it).name));
    const others = replaced.filter((it) => !dropped.includes(it));
    await detach(live, place, others);
    const referenced = (await readForeignKeys(live))
      .filter(({ child }) => child.schema !== HOLDING && !isTransient(child))
      .map(({ parent }) => nameOf(parent));
    const parents = dropped.filter((name) => referenced.includes(nameOf(staging.held(name))));
    await dropReplaced(live, place, dropped, parents);
    kept.push(...(await keep(live, place, others)));
  };
  if (catalog.find({ kind: 'TABLE', schema: HOLDING, name: ORIGIN }) !== undefined) {
    const schema = await live.value(`SELECT name FROM ${quoteName(HOLDING, ORIGIN)}`);
    await finishSwap({ schema, staging: APART });
  }
  for (const schema of [STAGING, HOLDING])
    if (schemas.delete(schema)) await patiently(live, `DROP DATABASE ${quoteName(schema)}`);
  for (const schema of schemas.keys()) {
    const left = catalog.objectsIn(schema).filter(isTransient);
    if (left.length === 0) continue;
    await live.rows(`USE ${quoteName(schema)}`);
    await finishSwap({ schema, staging: within(schema) });
    for (const object of left)
      await patiently(live, `DROP ${object.kind} IF EXISTS ${nameOf(object)}`).catch((error) => {
        // The application may not drop a routine of root. The next trial of a routine does.
        if (object.kind === 'TABLE' || !isRejection(error)) throw error;
      });
  }
  return kept;
}

async function createHolding(live: ByteConnection, schema: string): Promise<void> {
  const origin = quoteName(HOLDING, ORIGIN);
  await live.rows(`CREATE DATABASE ${quoteName(HOLDING)} CHARACTER SET utf8mb4`);
  await live.rows(`CREATE TABLE ${origin} (name VARCHAR(64) PRIMARY KEY)`);
  await live.rows(`INSERT INTO ${origin} VALUES (${textLiteral(schema)})`);
}

/** Other tables and systems may still have the IDs that were assigned after the restore point. */
async function keepCounter(live: ByteConnection, table: Named, staged: Named): Promise<void> {
  const counterIn = async (of: Named): Promise<bigint> => {
    const [[, create = ''] = []] = await live.rows(`SHOW CREATE TABLE ${nameOf(of)}`);
    return BigInt(/^\).* ENGINE=\w+ AUTO_INCREMENT=(\d+)/m.exec(create)?.[1] ?? 1);
  };
  const next = await counterIn(table);
  if (next > (await counterIn(staged)))
    await live.rows(`ALTER TABLE ${nameOf(staged)} AUTO_INCREMENT = ${next}`);
}

/** A table with triggers cannot move to another schema. They return if the rename fails. */
async function rename(
  live: ByteConnection,
  swap: Swap,
  replaced: readonly string[],
  triggers: readonly Definition[],
): Promise<void> {
  const { schema, staging, tables, onChange } = swap;
  const moves = [
    ...replaced.map((name) => move({ schema, name }, staging.held(name))),
    ...tables.map((name) => move(staging.staged(name), { schema, name })),
  ];
  const dropped: Definition[] = [];
  onChange(true);
  try {
    for (const trigger of triggers) {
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
 * The foreign keys of other tables have followed their parents that were replaced. Once those are
 * dropped, a table that takes such a name adopts the keys, and takes them along when it moves back.
 */
async function dropReplaced(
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

function move(from: Named, to: Named): string {
  return `${nameOf(from)} TO ${nameOf(to)}`;
}
