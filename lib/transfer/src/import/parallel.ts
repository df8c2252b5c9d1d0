/**
 * Creates and fills the tables of a dump on several connections. The groups of statements commit in
 * the order of the file, so after an error the loaded rows are exactly those before its line. Only
 * CREATE TABLE can take effect early. Any other statement waits for all groups.
 */
import { isDeepStrictEqual } from 'node:util';
import { type ByteConnection, SqlError } from '@radondb/mysql/client';
import { isInsert, type Statement, textLiteral } from '@radondb/mysql/sql';
import { messageOf } from '@radondb/runtime';
import { describe, type SchemaObject } from './catalog.ts';
import { Lane, type Result, type Step } from './lane.ts';
import {
  bindsSession,
  CARRIED,
  hasConstantRows,
  isPlainSet,
  isPlainTable,
  parentsOf,
} from './movable.ts';
import { Pace } from './pace.ts';
import type { Report } from './report.ts';

const LANES = 4;
const GROUP_BYTES = 256 * 1024;
/** A longer statement runs alone, which bounds the memory. */
const LONGEST_BYTES = 4 * 1024 * 1024;
/** A load balancer may cut an idle connection, so the lanes are opened again after this pause. */
const IDLE_MS = 10_000;

export type Connect = (endpoint: 'primary' | 'replicas') => Promise<ByteConnection>;

export interface Place {
  readonly object: SchemaObject | undefined;
  readonly line: number;
  /** A dump tool has written the statement, and no transaction of the file is open. */
  readonly isFree: boolean;
  /** Throws the error again, unless the load can go on without the object. */
  readonly leaveOut: (line: number, error: unknown) => void;
}

interface Table extends Pick<Place, 'leaveOut'> {
  readonly object: SchemaObject;
  /** What its CREATE TABLE locks: the table, its parents and its children. */
  readonly names: ReadonlySet<string>;
  /** Resolves when its next group may start, and to false if that group must not run. */
  isReady: Promise<boolean>;
}

export class ParallelLoad {
  readonly pace: Pace;
  /** The line of the statement that has stopped the load. */
  failedLine: number | null = null;
  readonly #main: ByteConnection;
  readonly #connect: Connect;
  readonly #report: Report;
  readonly #children = new Map<string, string[]>();
  readonly #running: { readonly table: Table; readonly done: Promise<void> }[] = [];
  /** In the order of their next use. Empty once everything runs on the main connection. */
  #lanes: Lane[] | undefined;
  /** The table that was created last, while nothing can have changed it or given it a trigger. */
  #table: Table | null = null;
  #steps: Step[] = [];
  #bytes = 0;
  #submittedMs = 0;
  #settings: string | null | undefined;

  constructor(main: ByteConnection, connect: Connect, report: Report) {
    this.#main = main;
    this.#connect = connect;
    this.#report = report;
    this.pace = new Pace(
      main,
      () => connect('replicas'),
      (cause) =>
        report.warn(report.completedLine, `${cause}, so import uses one connection at a time.`),
    );
  }

  get isIdle(): boolean {
    return this.#running.length + this.#steps.length === 0;
  }

  /** False if the caller must run the statement, which it then may do at once. */
  async take(statement: Statement, { object, line, isFree, leaveOut }: Place): Promise<boolean> {
    const { sql, verb, tokens } = statement;
    if (verb === 'COMMIT' && tokens.length === 1 && !this.isIdle) return true;
    if (bindsSession(statement)) await this.end();
    if (this.#lanes?.length === 0) return false;
    const isCreate = object !== undefined && isPlainTable(statement);
    if (isCreate) await this.#begin(object, parentsOf(statement), leaveOut);
    const isRows =
      isInsert(verb) && this.#table !== null && isDeepStrictEqual(object, this.#table.object);
    const isMovable =
      isCreate || (isRows && sql.length < LONGEST_BYTES && hasConstantRows(statement));
    const settings = isFree && isMovable ? await this.#prepare(line) : null;
    if (settings !== null) {
      this.#steps.push({ sql, line, isCreate, settings });
      this.#bytes += sql.length;
      if (this.#bytes >= GROUP_BYTES) await this.#submit();
      return true;
    }
    this.#settings = undefined;
    if (isPlainSet(statement)) return false;
    await this.drain();
    if (!isCreate && !isInsert(verb)) this.#table = null;
    return false;
  }

  /** Waits until all groups have ended. @throws the error that is first in the file */
  async drain(): Promise<void> {
    await this.#submit().finally(() => this.#running.at(-1)?.done);
    this.#running.length = 0;
  }

  /** Drains, and leaves all further statements to the caller. */
  async end(): Promise<void> {
    await this.drain();
    await Promise.all([this.pace.end(), ...(this.#lanes ?? []).map((it) => it.connection.end())]);
    this.#lanes = [];
  }

  async #begin(object: SchemaObject, parents: string[], leaveOut: Place['leaveOut']) {
    await this.#submit();
    const name = object.name.toLowerCase();
    for (const parent of parents) this.#children.getOrInsert(parent, []).push(name);
    const names = new Set([name, ...parents, ...(this.#children.get(name) ?? [])]);
    // A later group keeps its locks until the earlier ones commit, so those must never need them.
    const related = this.#running.findLast(({ table }) => !table.names.isDisjointFrom(names));
    const isReady = Promise.allSettled([related?.done]).then(([it]) => it.status === 'fulfilled');
    this.#table = { object, names, leaveOut, isReady };
  }

  /** The settings for a step, or null if the main connection must run it. */
  async #prepare(line: number): Promise<string | null> {
    if (this.#settings !== undefined) return this.#settings;
    if (this.#lanes && this.isIdle && performance.now() > this.#submittedMs + IDLE_MS) {
      await this.end();
      this.#lanes = undefined;
    }
    const query = `SELECT ${['autocommit', ...CARRIED].map((it) => `@@${it}`).join()}`;
    const [[autocommit, ...values] = []] = await this.#main.rows(query);
    const all = values.map(
      (it, at) => `${CARRIED[at]} = ${/^\d$/.test(it) ? it : textLiteral(it)}`,
    );
    const isUsable = autocommit === '1' && (this.#lanes ?? (await this.#open(line))).length > 0;
    this.#settings = isUsable ? `SET autocommit = 0, ${all.join()}` : null;
    return this.#settings;
  }

  async #open(line: number): Promise<Lane[]> {
    const opened = await Promise.allSettled(
      Array.from({ length: LANES }, () => this.#connect('primary')),
    );
    this.#lanes = opened.flatMap((it) => (it.status === 'fulfilled' ? new Lane(it.value) : []));
    const refused = opened.find((it) => it.status === 'rejected');
    if (refused === undefined) return this.#lanes;
    const cause = messageOf(refused.reason.cause ?? refused.reason);
    this.#report.warn(line, `Import uses one connection, because it cannot open more (${cause}).`);
    await this.end();
    return [];
  }

  async #submit(): Promise<void> {
    const [table, steps] = [this.#table, this.#steps];
    const [lane] = this.#lanes ?? [];
    if (table === null || lane === undefined || steps.length === 0) return;
    [this.#steps, this.#bytes] = [[], 0];
    const width = (await this.pace.keepsUp()) ? LANES : 1;
    for (; this.#running.length >= width; this.#running.shift()) await this.#running[0]?.done;
    this.#lanes?.push(...this.#lanes.splice(0, 1));
    const turn = this.#running.at(-1)?.done ?? Promise.resolve();
    // The rows of a table keep their order: only its commits overlap with its next group.
    const result = table.isReady.then((is) =>
      is ? lane.run(table.object, steps, turn) : { ran: [] },
    );
    table.isReady = result.then(({ ran, failure }) => ran.length > 0 && failure === undefined);
    const done = result.then((it) => this.#finish(lane.connection, table, steps, it, turn));
    // Ending the session rolls its group back, and releases the locks that a later one waits for.
    done.catch(() => lane.connection.close());
    this.#running.push({ table, done });
    this.#submittedMs = performance.now();
  }

  async #finish(
    connection: ByteConnection,
    { object, leaveOut }: Table,
    steps: readonly Step[],
    { ran, failure }: Result,
    turn: Promise<void>,
  ): Promise<void> {
    const report = this.#report;
    const hasCreated = ran[0]?.isCreate === true;
    if (hasCreated) report.created(object);
    if (hasCreated) report.statements += 1;
    await turn.catch((earlier: unknown) => {
      const isUnknown = steps[0]?.isCreate && isLoss(failure?.error);
      if (hasCreated || isUnknown)
        report.afterFailure.push(
          `The later ${describe(object)} ${hasCreated ? 'was' : 'may have been'} created, without rows.`,
        );
      throw earlier;
    });
    for (const step of ran) {
      if (step === ran[hasCreated ? 1 : 0])
        await this.#commit(connection, step, ran.at(-1) ?? step);
      if (!step.isCreate) report.inserted(object, step.rows);
      if (!step.isCreate) report.statements += 1;
      report.endTransaction(true);
      report.serverWarned(step.line, step.warnings);
      report.completedLine = step.line;
    }
    if (failure === undefined) return;
    try {
      leaveOut(failure.line, failure.error);
      // A statement that has failed keeps its metadata lock until its transaction ends.
      await connection.run('ROLLBACK');
    } catch (error) {
      this.failedLine = failure.line;
      throw error;
    }
  }

  async #commit(connection: ByteConnection, first: Step, last: Step): Promise<void> {
    try {
      // A later statement of the file may ask for the value that these rows have generated.
      const id = await connection.value('SELECT LAST_INSERT_ID(), LAST_INSERT_ID(0)');
      if (id !== '0') await this.#main.run(`DO LAST_INSERT_ID(${id})`);
      await connection.run('COMMIT');
    } catch (error) {
      this.failedLine = first.line;
      if (first !== last)
        this.#report.afterFailure.push(
          `The statements through line ${last.line} were in the same transaction.`,
        );
      throw error;
    }
  }
}

function isLoss(error: unknown): boolean {
  return error instanceof SqlError && error.errno === null;
}
