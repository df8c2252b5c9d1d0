/** Runs an import: an optional dry run over the whole input, then one statement at a time. */

import type { ByteConnection } from '@radondb/mysql/client';
import {
  InputError,
  isInsert,
  noteGarbage,
  type Piece,
  readStatement,
  rejectClientCommand,
  Splitter,
  type Statement,
} from '@radondb/mysql/sql';
import type { SchemaObject } from './catalog.ts';
import { openInput } from './input.ts';
import { type Plan, Planner, type PlannerOptions } from './planner.ts';
import { Report } from './report.ts';
import { assertSurvivedUtf16 } from './screening.ts';
import { readServerFacts, readSessionValues, readWarnings, runOwn } from './server.ts';

export interface Source {
  /** In bytes; null for a pipe, which can be read only once. */
  readonly size: number | null;
  open(signal: AbortSignal): AsyncIterable<Buffer>;
}

export type ImportOptions = Pick<PlannerOptions, 'defaultSchema' | 'isConfined' | 'overwrite'>;

const IMPLICIT_COMMIT = /^(CREATE|ALTER|DROP|RENAME|TRUNCATE|START|BEGIN)$/;
const CHANGES_NOTHING = /^(SET|START|BEGIN|COMMIT|UNLOCK|SELECT)$/;

export class Importer {
  readonly report = new Report();
  phase: 'checking' | 'loading' = 'checking';
  bytesRead = 0;
  /** The first line of the statement in progress, or null between statements. */
  line: number | null = null;
  /** The first line of the last statement that was completed. */
  completedLine = 0;
  readonly #connection: ByteConnection;
  readonly #source: Source;
  readonly #signal: AbortSignal;

  /** @param signal stops the import before the next statement */
  constructor(connection: ByteConnection, source: Source, signal: AbortSignal) {
    this.#connection = connection;
    this.#source = source;
    this.#signal = signal;
  }

  /** No statement is ever sent twice. @throws InputError, SqlError, or the signal's reason */
  async run(options: ImportOptions): Promise<void> {
    const facts = await readServerFacts(this.#connection);
    const dryRun = new Planner({ ...facts, ...options });
    if (this.#source.size !== null) await this.#read(dryRun, facts.maxStatementBytes);
    this.phase = 'loading';
    const planner = new Planner({ ...facts, ...options, doomed: dryRun.guard.dropped });
    await this.#read(planner, facts.maxStatementBytes);
    if (this.report.hasUncommittedRows)
      throw new InputError('The input turns autocommit off and ends without COMMIT.');
  }

  async #read(planner: Planner, maxStatementBytes: number): Promise<void> {
    const input = await openInput(this.#countedBytes());
    if (input.isUtf16 && this.phase === 'loading') this.report.changed({ kind: 'utf16' });
    const splitter = new Splitter(maxStatementBytes);
    // While the server runs an INSERT, the next statement of a file is read, but not yet sent. A
    // pipe may pause for any length of time, which would delay the news of an error.
    const readsAhead = this.#source.size !== null;
    let running = Promise.resolve();
    const drain = async (): Promise<void> => {
      for (;;) {
        const piece = splitter.next(planner.settings.dialect);
        if (piece === null) return;
        await running;
        this.#signal.throwIfAborted();
        running = this.#handle(planner, piece, input.isUtf16);
        if (readsAhead && piece.text.startsWith('INSERT')) running.catch(() => {});
        else await running;
      }
    };
    try {
      for await (const chunk of input.chunks) {
        noteGarbage(chunk.length);
        splitter.push(chunk);
        await drain();
      }
      splitter.end();
      await drain();
    } finally {
      await running;
    }
    planner.origin.assertComplete();
  }

  async *#countedBytes(): AsyncGenerator<Buffer> {
    this.bytesRead = 0;
    for await (const chunk of this.#source.open(this.#signal)) {
      this.bytesRead += chunk.length;
      yield chunk;
    }
  }

  async #handle(planner: Planner, piece: Piece, isUtf16: boolean): Promise<void> {
    const { text: sql, line } = piece;
    if (piece.kind === 'comment') return planner.origin.readComment(sql, line);
    rejectClientCommand(sql, line);
    const statement = readStatement(sql, planner.settings.dialect);
    if (statement.tokens.length === 0) return;
    this.line = line;
    const plan = planner.plan(statement);
    if (isUtf16 && plan.sql !== null) assertSurvivedUtf16(statement);
    if (this.phase === 'loading') {
      await this.#commitBefore(statement, plan);
      await this.#execute(statement, plan, line);
      if (planner.settings.isUncertain)
        planner.settings.correct(await readSessionValues(this.#connection));
      this.completedLine = line;
    }
    this.line = null;
  }

  /** DDL commits implicitly even if it then fails. An explicit COMMIT keeps the count right. */
  async #commitBefore({ verb, isTemporary }: Statement, plan: Plan): Promise<void> {
    const commits = plan.sql !== null && IMPLICIT_COMMIT.test(verb) && !isTemporary;
    if (!commits || !this.report.hasUncommittedRows) return;
    await this.#connection.run('COMMIT');
    this.report.endTransaction(true);
  }

  async #execute({ verb, isTemporary }: Statement, plan: Plan, line: number) {
    const { report } = this;
    if (plan.before.length > 0) await runOwn(this.#connection, plan.before);
    for (const change of plan.changes) report.changed(change);
    if (plan.warning !== undefined) report.warn(line, plan.warning);
    if (plan.sql === null) return;
    const outcome = await this.#connection.run(plan.sql);
    const table = isInsert(verb) ? plan.object : undefined;
    if (!CHANGES_NOTHING.test(verb)) report.statements += 1;
    if (table !== undefined) report.inserted(table, outcome.affectedRows);
    if (outcome.affectedRows > 0) report.hasUncommittedRows = true;
    if (verb === 'CREATE' && !isTemporary && plan.object) report.created(plan.object);
    if (outcome.isInTransaction === false) report.endTransaction(verb !== 'ROLLBACK');
    if (outcome.hasWarnings && verb !== 'SET') await this.#checkWarnings(table, line);
  }

  async #checkWarnings(table: SchemaObject | undefined, line: number): Promise<void> {
    for (const { text, hasChangedData } of await readWarnings(this.#connection, table)) {
      if (hasChangedData)
        throw new InputError(
          `MySQL did not store a value as the dump has it (${text}). The statement has run, so the table contains the changed value.`,
        );
      this.report.warn(line, text);
    }
  }
}
