/** Copies tables and stored programs from the scratch cluster into the running one. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ByteConnection, listSchemas, viewError } from '@radondb/mysql/client';
import { type Named, printable, quoteName, textLiteral } from '@radondb/mysql/sql';
import { count } from '@radondb/runtime';
import { NotFoundError } from '@radondb/runtime/command';
import type { Definition } from '../dump/definitions.ts';
import { openSnapshot, type Snapshot } from '../dump/snapshot.ts';
import { describe } from '../import/catalog.ts';
import { Report } from '../import/report.ts';
import { renameConstraints } from './constraint-names.ts';
import { type OpenDefiner, withDefiners } from './definers.ts';
import { addStatement, nameOf, orphanQuery, readForeignKeys } from './foreign-keys.ts';
import type { Kept } from './keep.ts';
import { isRejection, patiently, readDestination, tryProgram } from './live.ts';
import { type Plan, planTables, untouched } from './plan.ts';
import { createPrograms } from './programs.ts';
import type { TableSizes } from './room.ts';
import { StagedTables } from './staged-tables.ts';
import { APART, type Staging, within } from './staging.ts';
import { describeChildren, describeReplacements } from './surprises.ts';
import { fitTriggers, requireChildrenFit, type Swap, swapTables } from './swap.ts';
import { readTriggers } from './triggers.ts';
import type { Wanted } from './wanted.ts';

const EVENT_LOOKS = 40;
const EVENT_LOOK_MS = 250;
const NAMES_SHOWN = 10;

export interface TransferOptions {
  readonly wanted: Wanted;
  /** Whether the cluster has the binlog endpoint. */
  readonly hasConsumers: boolean;
  /** Whether the application may not read every schema. It could read those of `APART`. */
  readonly isRestricted: boolean;
  readonly dropsReplaced: boolean;
  readonly openDefiner: OpenDefiner;
  /** Further sessions of the same accounts, for copying in parallel. */
  readonly open: Readonly<Record<'scratch' | 'live', () => Promise<ByteConnection>>>;
  /** Stops it until the tables are moved into place. Later, it only skips the checks. */
  readonly signal: AbortSignal;
  /** @throws NotDoneError if tables of this size do not fit */
  readonly requireRoom: (sizes: TableSizes) => void;
}

export class Transfer {
  /** What is in place. */
  readonly report = new Report();
  readonly warnings: string[] = [];
  /** Why views or stored programs could not be created. */
  readonly failures: string[] = [];
  replaced: readonly string[] = [];
  readonly kept: Kept[] = [];
  /** Whether objects other than the staged ones may have changed. */
  hasChanged = false;
  /** Triggers that may be missing now, and that another attempt would not bring back. */
  atRisk: readonly Definition[] = [];
  progress = (): string => 'Reading the definitions';
  readonly #scratch: ByteConnection;
  readonly #live: ByteConnection;
  readonly #options: TransferOptions;

  constructor(scratch: ByteConnection, live: ByteConnection, options: TransferOptions) {
    this.#scratch = scratch;
    this.#live = live;
    this.#options = options;
  }

  async run(): Promise<void> {
    const { wanted, signal, hasConsumers, isRestricted } = this.#options;
    const { toSchema: schema } = wanted;
    const [scratch, live] = [this.#scratch, this.#live];
    const staging = hasConsumers || isRestricted ? within(schema) : APART;
    const snapshot = await this.#openSnapshot();
    const { collation = '' } = snapshot.schemas[0] ?? {};
    const enter = async (session: ByteConnection, name: string): Promise<void> => {
      if (!(await listSchemas(session)).has(name))
        await session.rows(`CREATE DATABASE ${quoteName(name)} COLLATE ${collation}`);
      // A consumer's replicate_do_db filters DDL by the current schema.
      await session.rows(`USE ${quoteName(name)}`);
    };
    const destination = await readDestination(live, schema);
    const plan = planTables(wanted, snapshot, await readForeignKeys(scratch), destination, staging);
    const swap = this.#swapOf(plan, staging);
    const { tables } = swap;
    const staged = new StagedTables(scratch, live, plan, signal);
    this.progress = () => staged.progress();
    await enter(live, staging.schema);
    await staged.create();
    await this.#tryDefinitions(plan, swap);
    await staged.fill();
    await this.#noteSurprises();
    this.progress = () => 'Moving the tables into place';
    await this.#withDefiners(plan, async (session) => {
      await requireChildrenFit(live, swap);
      await this.#addForeignKeys(plan);
      signal.throwIfAborted();
      await enter(session, schema);
      this.replaced = await swapTables(session, swap);
      this.hasChanged = true;
      this.#count(swap, staged.rows);
      const target = { wanted, collation, before: destination.catalog };
      await createPrograms(session, plan.programs, target, this);
    });
    plan.warnings.push(
      ...(await renameConstraints(live, schema, plan.provisional, staged.rebuildable)),
    );
    const others = untouched(wanted, plan, destination.catalog).map(describe);
    this.warnings.push(
      ...plan.warnings,
      ...others.map((it) => `The ${it} did not exist at that point, and is unchanged.`),
    );
    this.progress = () => 'Checking the foreign keys';
    await this.#findOrphans((it) => it.schema === schema && tables.includes(it.name));
  }

  /** After the copy, during which the running cluster may have changed. */
  async #noteSurprises(): Promise<void> {
    const { wanted, dropsReplaced } = this.#options;
    this.warnings.push(
      ...(await describeReplacements(this.#scratch, this.#live, wanted, dropsReplaced)),
      ...describeChildren(wanted, await readForeignKeys(this.#live)),
    );
  }

  async #openSnapshot(): Promise<Snapshot> {
    const { schema, tables } = this.#options.wanted;
    const scratch = this.#scratch;
    const missing = (what: string, others: readonly string[]): Error => {
      const more = others.length > NAMES_SHOWN ? ' and others' : '';
      const list = `${others.slice(0, NAMES_SHOWN).join(', ') || 'none'}${more}`;
      return new NotFoundError(
        printable(
          `The ${what} did not exist at that point (there were: ${list}). Choose a point before it was dropped, with --before-gtid or --to-time`,
        ),
      );
    };
    if ((await scratch.value('SELECT @@event_scheduler')) !== 'DISABLED')
      this.warnings.push(
        'Scheduled events could run in the scratch cluster, and may have changed the restored rows. Upgrade the agent image of the operator.',
      );
    await scratch.run(
      'SET show_gipk_in_create_table_and_information_schema = 1, information_schema_stats_expiry = 0',
    );
    const schemas = [...(await listSchemas(scratch)).keys()];
    if (!schemas.includes(schema)) throw missing(`database ${quoteName(schema)}`, schemas);
    const sizes = await scratch.rows(
      `SELECT TABLE_NAME, DATA_LENGTH, INDEX_LENGTH FROM information_schema.TABLES WHERE TABLE_SCHEMA = ${textLiteral(schema)} ORDER BY 1`,
    );
    const names = sizes.map(([name = '']) => name);
    const absent = tables?.find((name) => !names.includes(name));
    if (absent !== undefined) throw missing(`table ${quoteName(schema, absent)}`, names);
    const chosen = sizes.filter(([name = '']) => tables?.includes(name) ?? true);
    const total = (at: number): number => chosen.reduce((sum, row) => sum + Number(row[at]), 0);
    this.#options.requireRoom({ rowBytes: total(1), indexBytes: total(2) });
    if (tables === null) await this.#awaitEvents(schema);
    return await openSnapshot(scratch, tables?.map((it) => quoteName(schema, it)) ?? [schema]);
  }

  /** A new primary gives replicated events their real status just after it has opened. */
  async #awaitEvents(schema: string): Promise<void> {
    const query = `SELECT EVENT_NAME FROM information_schema.EVENTS WHERE EVENT_SCHEMA = ${textLiteral(schema)} AND STATUS NOT IN ('ENABLED', 'DISABLED')`;
    let names = await this.#scratch.rows(query);
    for (let look = 0; names.length > 0 && look < EVENT_LOOKS; look += 1) {
      await sleep(EVENT_LOOK_MS);
      names = await this.#scratch.rows(query);
    }
    for (const name of names.flat())
      this.warnings.push(
        `It is not known whether the event ${quoteName(name)} was enabled. Set its status with ALTER EVENT.`,
      );
  }

  #swapOf({ tables, triggers, warnings }: Plan, staging: Staging): Swap {
    const { wanted, signal, dropsReplaced } = this.#options;
    return {
      schema: wanted.toSchema,
      overwrite: wanted.overwrite,
      staging,
      triggers,
      signal,
      warnings,
      dropsReplaced,
      kept: this.kept,
      tables: tables.map(({ newName }) => newName),
      onChange: (hasChanged) => {
        this.hasChanged = hasChanged;
      },
      onRisk: (later) => {
        this.atRisk = later;
      },
    };
  }

  #count({ schema, staging, tables, triggers }: Swap, rows: number): void {
    for (const name of tables) this.report.created({ kind: 'TABLE', schema, name });
    for (const { name } of triggers) this.report.created({ kind: 'TRIGGER', schema, name });
    this.report.inserted({ kind: 'TABLE', schema, name: '' }, rows);
    this.report.endTransaction(true);
    const [first] = tables;
    if (this.#options.hasConsumers && first !== undefined)
      this.warnings.push(
        `Binlog consumers get the rows under temporary names, such as ${nameOf(staging.staged(first))}, and then RENAME TABLE. A consumer that does not apply DDL needs a new snapshot of the restored tables.`,
      );
  }

  /** `work` also gets the triggers of the tables that are to be replaced. */
  async #withDefiners(
    { tables, triggers, programs }: Plan,
    work: (session: ByteConnection, current: readonly Definition[]) => Promise<void>,
  ): Promise<void> {
    const { wanted, openDefiner } = this.#options;
    const names = tables.map(({ newName }) => newName);
    const current = await readTriggers(this.#live, wanted.toSchema, names);
    const all = [...triggers, ...programs, ...current];
    await withDefiners(this.#live, openDefiner, all, (session) => work(session, current));
  }

  /** Finds out whether the server accepts them, before any row is copied. */
  async #tryDefinitions(plan: Plan, swap: Swap): Promise<void> {
    await requireChildrenFit(this.#live, swap);
    await this.#withDefiners(plan, async (session, current) => {
      await session.rows(`USE ${quoteName(swap.staging.schema)}`);
      const routines = plan.programs.filter(({ kind }) => kind !== 'VIEW' && kind !== 'EVENT');
      for (const it of [...plan.triggers, ...routines]) await tryProgram(session, swap.staging, it);
      await fitTriggers(session, swap, current);
    });
  }

  async #addForeignKeys({ foreignKeys }: Plan): Promise<void> {
    for (const key of foreignKeys)
      await patiently(this.#live, addStatement(key), this.#options.signal).catch((error) => {
        if (!isRejection(error)) throw error;
        this.failures.push(
          `Cannot create the foreign key ${quoteName(key.name)} from ${quoteName(key.child.name)} to ${nameOf(key.parent)}: ${error.message}`,
        );
      });
  }

  /** The tables on the other side of a foreign key are not of the same point in time. */
  async #findOrphans(isRestored: (table: Named) => boolean): Promise<void> {
    const live = this.#live;
    for (const key of await readForeignKeys(live)) {
      const { name, child, parent } = key;
      if (isRestored(child) === isRestored(parent)) continue;
      const what = `The foreign key ${quoteName(name)} of ${nameOf(child)}`;
      if (this.#options.signal.aborted) {
        this.warnings.push(`${what} was not checked for rows without a parent.`);
        continue;
      }
      if ((await viewError(live, parent)) !== null) {
        this.warnings.push(`${what} refers to ${nameOf(parent)}, which does not exist.`);
        continue;
      }
      const orphans = Number(await live.value(orphanQuery(key)));
      if (orphans > 0)
        this.warnings.push(
          `${what} has ${count(orphans, 'row')} without a parent in ${nameOf(parent)}.`,
        );
    }
  }
}
