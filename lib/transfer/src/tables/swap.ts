/**
 * Moves the staged tables into place with one RENAME TABLE. The steps around it run under LOCK
 * TABLES, so that no client finds a table without its triggers or foreign keys.
 */
import type { ByteConnection } from '@radondb/mysql/client';
import { type Named, printable, quoteName, textLiteral } from '@radondb/mysql/sql';
import { NotDoneError } from '@radondb/runtime/command';
import type { Definition } from '../dump/definitions.ts';
import { addStatement, type ForeignKey, nameOf, readForeignKeys } from './foreign-keys.ts';
import { detach, dropReplaced, findUnkeepable, freeTime, move } from './keep.ts';
import { createProgram, isRejection, patiently, readCatalog, tryProgram } from './live.ts';
import { APART, HOLDING, ORIGIN, PROBE, type Staging } from './staging.ts';
import { type MergedTriggers, mergeTriggers, readTriggers } from './triggers.ts';

export interface Swap {
  readonly schema: string;
  readonly staging: Staging;
  readonly tables: readonly string[];
  readonly triggers: readonly Definition[];
  readonly overwrite: boolean;
  readonly dropsReplaced: boolean;
}

/** What completes or reverts an interrupted swap. It is stored before the first change. */
export interface SavedSwap {
  readonly replaced: readonly string[];
  /** The triggers of the replaced tables. No backup may have them. */
  readonly previous: readonly Definition[];
  /** The triggers that the restored tables get. */
  readonly triggers: readonly Definition[];
  /** The foreign keys from other tables to the replaced ones. */
  readonly foreignKeys: readonly ForeignKey[];
  readonly keptAtMs: number;
  readonly warnings: readonly string[];
  /** If false, RENAME TABLE may or may not have run. */
  readonly isRenamed: boolean;
}

export interface SwapControl {
  /** Stops it only until the tables are locked. */
  readonly signal: AbortSignal;
  /** Must not resolve before the value would survive a failover. */
  save(swap: SavedSwap): Promise<void>;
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

/** Resolves to warnings. `finishSwap` must follow. */
export async function swapTables(
  live: ByteConnection,
  swap: Swap,
  { signal, save }: SwapControl,
): Promise<string[]> {
  const { schema, staging, tables, overwrite } = swap;
  const catalog = await readCatalog(live);
  const exists = (table: Named): boolean => catalog.find({ ...table, kind: 'TABLE' }) !== undefined;
  const replaced = tables.filter((name) => overwrite && exists({ schema, name }));
  const staged = tables.map((name) => nameOf(staging.staged(name)));
  const moved = new Set([...staged, ...tables.map((name) => quoteName(schema, name))]);
  const isMoved = (it: Named): boolean => moved.has(nameOf(it));
  const keys = (await readForeignKeys(live)).filter((it) => [it.child, it.parent].some(isMoved));
  const foreignKeys = keys.filter(({ child }) => !isMoved(child));
  const unkeepable = await findUnkeepable(
    live,
    replaced.map((name) => ({ schema, name })),
  );
  const kept = replaced.filter((name) => !swap.dropsReplaced && !unkeepable.has(name));
  const parents = replaced.filter(
    (name) =>
      !kept.includes(name) &&
      foreignKeys.some(({ parent }) => nameOf(parent) === quoteName(schema, name)),
  );
  if (replaced.length > 0 && staging === APART) await createHolding(live, schema);
  const locked = new Set([
    ...staged,
    ...replaced.map((name) => quoteName(schema, name)),
    ...keys.flatMap(({ child, parent }) => [child, parent].filter(exists).map(nameOf)),
  ]);
  if (locked.size > 0)
    await patiently(live, `LOCK TABLES ${[...locked].join(' WRITE, ')} WRITE`, signal);
  try {
    for (const name of replaced) await keepCounter(live, { schema, name }, staging.staged(name));
    const previous = await readTriggers(live, schema, replaced);
    const { all: triggers, dropped, warnings: said } = await fitTriggers(live, swap, previous);
    const returning = dropped
      .filter(({ table = '' }) => replaced.includes(table))
      .map(
        (it) => `The trigger ${quoteName(it.name)} had been dropped since that point, and is back.`,
      );
    const keptAtMs = freeTime(catalog, schema, replaced);
    const saved = {
      replaced,
      previous,
      triggers,
      foreignKeys,
      keptAtMs,
      warnings: [...said, ...returning],
    };
    await save({ ...saved, isRenamed: false });
    await rename(live, swap, replaced, previous);
    await save({ ...saved, isRenamed: true });
    // The others wait: under LOCK TABLES, dropping a chain of related tables fails with error 1146.
    await dropReplaced(live, swap, parents, parents);
    const warnings: string[] = [];
    for (const trigger of triggers) warnings.push(...(await createProgram(live, schema, trigger)));
    await detach(live, swap, kept);
    return warnings;
  } finally {
    await live.run('UNLOCK TABLES');
  }
}

async function createHolding(live: ByteConnection, schema: string): Promise<void> {
  const origin = quoteName(HOLDING, ORIGIN);
  await live.rows(`CREATE DATABASE IF NOT EXISTS ${quoteName(HOLDING)} CHARACTER SET utf8mb4`);
  await live.rows(`CREATE TABLE IF NOT EXISTS ${origin} (name VARCHAR(64) PRIMARY KEY)`);
  await live.rows(`INSERT IGNORE INTO ${origin} VALUES (${textLiteral(schema)})`);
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
  const { schema, staging, tables } = swap;
  const moves = [
    ...replaced.map((name) => move({ schema, name }, staging.held(name))),
    ...tables.map((name) => move(staging.staged(name), { schema, name })),
  ];
  const dropped: Definition[] = [];
  try {
    // From the last, so that creating the missing ones again gives the same order.
    for (const trigger of triggers.toReversed()) {
      await live.rows(`DROP TRIGGER ${nameOf(trigger)}`);
      dropped.unshift(trigger);
    }
    if (moves.length > 0) await live.rows(`RENAME TABLE ${moves.join(', ')}`);
  } catch (error) {
    if (!isRejection(error)) throw error;
    for (const trigger of dropped) await createProgram(live, schema, trigger);
    throw error;
  }
}
