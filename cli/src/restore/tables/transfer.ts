/** Copies tables and stored programs from the scratch cluster into the running one. */
import { PassThrough } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatBytes } from '@radondb/api';
import { NotFoundError } from '@radondb/box';
import { type ByteConnection, listSchemas, viewError } from '@radondb/mysql/client';
import { type Named, type ObjectKind, printable, quoteName, textLiteral } from '@radondb/mysql/sql';
import type { Definition, Schema } from '../../dump/definitions.ts';
import { Dumper } from '../../dump/dumper.ts';
import { openSnapshot, type Snapshot } from '../../dump/snapshot.ts';
import { NotDoneError } from '../../exit-codes.ts';
import { type Catalog, describe } from '../../import/catalog.ts';
import { Importer } from '../../import/importer.ts';
import { Report } from '../../import/report.ts';
import { count } from '../../transfer/progress.ts';
import { addStatement, nameOf, orphanQuery, readForeignKeys } from './foreign-keys.ts';
import { createProgram, isRejection, patiently, readDestination, resetSession } from './live.ts';
import { type Plan, planTables, untouched } from './plan.ts';
import { requireChildrenFit, swapTables } from './swap.ts';
import { STAGING, type Wanted } from './wanted.ts';

const EVENT_LOOKS = 40;
const EVENT_LOOK_MS = 250;
const NAMES_SHOWN = 10;

export interface TransferOptions {
  readonly wanted: Wanted;
  /** Stops it until the tables are moved into place. Later, it only skips the checks. */
  readonly signal: AbortSignal;
  /** @throws NotDoneError if tables of this size do not fit */
  readonly requireRoom: (bytes: number) => void;
}

export class Transfer {
  /** What is in place. */
  readonly report = new Report();
  readonly warnings: string[] = [];
  /** Why views or stored programs could not be created. */
  readonly failures: string[] = [];
  replaced: readonly string[] = [];
  /** Whether objects outside the staging schemas may have changed. */
  hasChanged = false;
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
    const { wanted, signal } = this.#options;
    const { toSchema: schema, overwrite } = wanted;
    const live = this.#live;
    const snapshot = await this.#openSnapshot();
    const destination = await readDestination(live, schema);
    const plan = planTables(wanted, snapshot, await readForeignKeys(this.#scratch), destination);
    const tables = plan.tables.map(({ newName }) => newName);
    const rows = await this.#load({ ...snapshot, tables: plan.tables, definitions: [] });
    this.progress = () => 'Moving the tables into place';
    await requireChildrenFit(live, { schema, tables });
    await this.#tryPrograms(plan);
    await this.#addForeignKeys(plan);
    signal.throwIfAborted();
    const { collation = '' } = snapshot.schemas[0] ?? {};
    await live.rows(`CREATE DATABASE IF NOT EXISTS ${quoteName(schema)} COLLATE ${collation}`);
    const onChange = (hasChanged: boolean): void => {
      this.hasChanged = hasChanged;
    };
    const { triggers } = plan;
    const swap = { schema, tables, triggers, overwrite, signal, onChange };
    this.replaced = await swapTables(live, swap);
    this.hasChanged = true;
    for (const name of tables) this.report.created({ kind: 'TABLE', schema, name });
    for (const { name } of triggers) this.report.created({ kind: 'TRIGGER', schema, name });
    this.report.inserted({ kind: 'TABLE', schema, name: '' }, rows);
    this.report.endTransaction(true);
    await this.#createPrograms(plan, { name: schema, collation }, destination.catalog);
    const others = untouched(wanted, plan, destination.catalog).map(describe);
    this.warnings.push(
      ...plan.warnings,
      ...others.map((it) => `The ${it} did not exist at that point, and is unchanged.`),
    );
    this.progress = () => 'Checking the foreign keys';
    await this.#findOrphans((it) => it.schema === schema && tables.includes(it.name));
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
    const schemas = [...(await listSchemas(scratch)).keys()];
    if (!schemas.includes(schema)) throw missing(`database ${quoteName(schema)}`, schemas);
    const sizes = await scratch.rows(
      `SELECT TABLE_NAME, DATA_LENGTH + INDEX_LENGTH FROM information_schema.TABLES WHERE TABLE_SCHEMA = ${textLiteral(schema)} ORDER BY 1`,
    );
    const names = sizes.map(([name = '']) => name);
    const absent = tables?.find((name) => !names.includes(name));
    if (absent !== undefined) throw missing(`table ${quoteName(schema, absent)}`, names);
    const chosen = sizes.filter(([name = '']) => tables?.includes(name) ?? true);
    this.#options.requireRoom(chosen.reduce((sum, [, bytes]) => sum + Number(bytes), 0));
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

  /** Pipes a dump into an import. Resolves to the number of rows. */
  async #load(snapshot: Snapshot): Promise<number> {
    const pipe = new PassThrough().on('error', () => {});
    const dumper = new Dumper(this.#scratch, pipe);
    const source = { size: null, open: () => pipe };
    const importer = new Importer(this.#live, source, this.#options.signal);
    const place = (): string => (dumper.table === null ? '' : ` ${nameOf(dumper.table)}`);
    this.progress = () =>
      `Copying${place()}: ${count(dumper.rows, 'row')}, ${formatBytes(dumper.bytes)} so far`;
    const dumping = dumper.write(snapshot).then(
      () => pipe.end(),
      (error: Error) => pipe.destroy(error),
    );
    try {
      await importer.run({ defaultSchema: STAGING, isConfined: true, overwrite: false });
    } finally {
      this.#scratch.close();
      pipe.destroy(new Error('The import has ended'));
      await dumping;
    }
    await resetSession(this.#live);
    this.warnings.push(...importer.report.warningLines());
    return dumper.rows;
  }

  /** Finds out in the staging schema whether the server accepts the triggers and routines. */
  async #tryPrograms({ triggers, programs }: Plan): Promise<void> {
    for (const definition of [...triggers, ...programs]) {
      const { kind, name } = definition;
      if (kind === 'VIEW' || kind === 'EVENT') continue;
      await createProgram(this.#live, STAGING, definition).catch((error: unknown) => {
        throw isRejection(error) ? new NotDoneError(cannotCreate(definition, error)) : error;
      });
      await this.#live.rows(`DROP ${kind} ${quoteName(STAGING, name)}`);
    }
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

  async #createPrograms({ programs }: Plan, schema: Schema, before: Catalog): Promise<void> {
    const { tables, overwrite } = this.#options.wanted;
    const live = this.#live;
    let current = (await listSchemas(live)).get(schema.name);
    const collate = async (to: string): Promise<void> => {
      if (tables === null && to !== current)
        await patiently(live, `ALTER DATABASE ${quoteName(schema.name)} COLLATE ${to}`);
      current = to;
    };
    for (const definition of programs) {
      const { name, program } = definition;
      const object = { kind: definition.kind as ObjectKind, schema: schema.name, name };
      const replaces = overwrite && before.find(object) !== undefined;
      const isView = object.kind === 'VIEW';
      try {
        // Parameters and variables without a character set take the database's at creation.
        await collate(program.schemaCollation || schema.collation);
        if (replaces && !isView) await patiently(live, `DROP ${object.kind} ${nameOf(object)}`);
        const verb = replaces && isView ? 'CREATE OR REPLACE' : 'CREATE';
        await createProgram(live, schema.name, definition, verb);
        this.report.created(object);
      } catch (error) {
        if (!isRejection(error)) throw error;
        this.failures.push(cannotCreate(definition, error));
      }
    }
    await collate(schema.collation);
  }

  /** The tables on the other side of a foreign key are not of the same point in time. */
  async #findOrphans(isRestored: (table: Named) => boolean): Promise<void> {
    const live = this.#live;
    for (const key of await readForeignKeys(live)) {
      const { name, child, parent } = key;
      if (isRestored(child) === isRestored(parent) || this.#options.signal.aborted) continue;
      const what = `The foreign key ${quoteName(name)} of ${nameOf(child)}`;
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

function cannotCreate({ kind, name }: Definition, { message }: Error): string {
  return printable(`Cannot create the ${kind.toLowerCase()} ${quoteName(name)}: ${message}`);
}
