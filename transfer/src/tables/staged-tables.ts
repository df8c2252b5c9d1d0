/** Creates and fills the staged tables, and compares each with the scratch cluster. */
import { formatBytes } from '@radondb/api';
import { type ByteConnection, SqlError } from '@radondb/mysql/client';
import { PRINTED, readTables, showCreateTable, type Table } from '@radondb/mysql/rows';
import {
  applyEdits,
  convertTables,
  type Named,
  printable,
  readStatement,
} from '@radondb/mysql/sql';
import { count } from '@radondb/runtime';
import { NotDoneError } from '@radondb/runtime/command';
import { zoneDependents } from '../import/time-zone.ts';
import { hasGainedKey, requireSameDefinition, requireSameRows } from './compare.ts';
import { RowCopy } from './copy-rows.ts';
import { nameOf } from './foreign-keys.ts';
import { isRejection, prepareToLoad, resetSession } from './live.ts';
import type { Plan, PlannedTable } from './plan.ts';

/** MySQL copies a table of this size within seconds. */
const REBUILD_BYTES = 16 * 1024 * 1024;

export class StagedTables {
  rows = 0;
  /** The new names of the tables that MySQL can rebuild quickly, and with the same values. */
  readonly rebuildable = new Set<string>();
  progress = (): string => 'Creating the tables';
  readonly #scratch: ByteConnection;
  readonly #live: ByteConnection;
  readonly #plan: Plan;
  readonly #signal: AbortSignal;
  readonly #created: { table: PlannedTable; source: Table; isZoned: boolean }[] = [];

  constructor(scratch: ByteConnection, live: ByteConnection, plan: Plan, signal: AbortSignal) {
    this.#scratch = scratch;
    this.#live = live;
    this.#plan = plan;
    this.#signal = signal;
  }

  /** The staging schema must be the current one. */
  async create(): Promise<void> {
    const [scratch, live, { tables, warnings }] = [this.#scratch, this.#live, this.#plan];
    const series = "SELECT SUBSTRING_INDEX(@@version, '.', 2)";
    const isSameSeries = (await scratch.value(series)) === (await live.value(series));
    await prepareToLoad(live);
    const creates = new Map<PlannedTable, string>();
    for (const table of tables) {
      this.#signal.throwIfAborted();
      const create = table.stage(await showCreateTable(scratch, table));
      creates.set(table, create);
      await naming(table, this.#createTable(table, create));
    }
    await resetSession(live);
    const [inScratch, inLive] = [tableReader(scratch), tableReader(live)];
    for (const [table, create] of creates) {
      const [source, staged] = [await inScratch(table), await inLive(table.staged)];
      const shown = await showCreateTable(live, staged);
      requireSameDefinition({ ...source, create }, { ...staged, create: shown }, isSameSeries);
      if (hasGainedKey(source, staged))
        warnings.push(
          `The table ${nameOf(table)} had no primary key, and sql_generate_invisible_primary_key has added one.`,
        );
      const isZoned = zoneDependents(readStatement(create, PRINTED)).length > 0;
      this.#created.push({ table, source, isZoned });
    }
  }

  async fill(): Promise<void> {
    const [scratch, live, signal] = [this.#scratch, this.#live, this.#signal];
    for (const { table, source, isZoned } of this.#created) {
      let rows = 0;
      const onRows = (more: number): void => {
        rows += more;
      };
      const pair = { scratch, live, source, staged: table.staged, signal, onRows };
      const copy = new RowCopy(pair, isZoned);
      this.progress = () =>
        `Copying ${nameOf(table)}: ${count(rows, 'row')}, ${formatBytes(copy.bytes)} so far`;
      await prepareToLoad(live);
      await naming(table, copy.run());
      await resetSession(live);
      this.rows += rows;
      rows = 0;
      this.progress = () => `Comparing ${nameOf(table)}: ${count(rows, 'row')} so far`;
      await naming(table, requireSameRows(pair));
      const isComputed = isZoned || source.columns.some(({ generated }) => generated === 'stored');
      if (copy.bytes <= REBUILD_BYTES && !isComputed) this.rebuildable.add(table.newName);
    }
  }

  /** A migrated or old table can have an engine or an option that the cluster now refuses. */
  async #createTable(table: PlannedTable, create: string): Promise<void> {
    const sql = table.corrections.reduce((text, { apply }) => apply(text), create);
    try {
      await this.#live.run(sql);
    } catch (error) {
      const rewrites = isRejection(error) ? convertTables(readStatement(sql, PRINTED)) : [];
      if (rewrites.length === 0) throw error;
      await this.#live.run(
        applyEdits(
          sql,
          rewrites.flatMap(({ edits }) => edits),
        ),
      );
      const options = rewrites.map(({ detail }) => detail).join(', ');
      this.#plan.warnings.push(
        `The table ${nameOf(table)} is restored without ${options}, which the cluster does not accept.`,
      );
    }
  }
}

/** For tables of one schema, which is read once. */
function tableReader(session: ByteConnection): (table: Named) => Promise<Table> {
  let tables: readonly Table[] | undefined;
  return async (table) => {
    tables ??= await readTables(session, { include: [table.schema] });
    const found = tables.find(({ name }) => name === table.name);
    if (found !== undefined) return found;
    throw new NotDoneError(printable(`The table ${nameOf(table)} was dropped during the restore`));
  };
}

async function naming(table: Named, work: Promise<void>): Promise<void> {
  await work.catch((error: unknown) => {
    if (!(error instanceof SqlError)) throw error;
    throw new NotDoneError(printable(`Cannot restore ${nameOf(table)}: ${error.message}`));
  });
}
