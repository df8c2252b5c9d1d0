/**
 * MySQL computes generated columns, functional indexes and CHECK constraints with the settings of
 * the session that writes a row. A dump sets UTC and its own SQL mode, so the statements that
 * compute something get the server's settings back, which are those of the applications.
 */
import { type ByteConnection, SqlError } from '@radondb/mysql/client';
import {
  applyEdits,
  isInsert,
  readStatement,
  SERVER_MODES,
  type Statement,
} from '@radondb/mysql/sql';
import type { SchemaObject } from './catalog.ts';
import { columnsOf, hasExpressions } from './generated-columns.ts';
import { readWarnings } from './server.ts';
import {
  HAS_LOCAL_ZONE,
  onlyComputes,
  withZone,
  zoneDependents,
  zoneWarning,
} from './time-zone.ts';
import { TRIAL_TABLE } from './trial-table.ts';

/** Only the trial table, which has no AUTO_INCREMENT or generated column, may lack a value. */
const MISSING_VALUE = [1048, 1364];

export interface Computation {
  readonly sql: string;
  /** Assignments for the time of the statement. */
  readonly settings: readonly string[];
  /** The statement must begin its transaction, or replicas do not learn the time zone. */
  readonly isZoned?: boolean;
  readonly warning?: string | undefined;
}

export class ComputedValues {
  readonly #connection: ByteConnection;
  readonly #hasLocalZone: boolean;
  readonly #modes: readonly string[];
  /** The table that is being filled. `create` is null if it computes nothing. */
  #table: { readonly name: string; readonly create: Statement | null } | null = null;

  private constructor(connection: ByteConnection, hasLocalZone: boolean, modes: string) {
    this.#connection = connection;
    this.#hasLocalZone = hasLocalZone;
    this.#modes = modes ? [`sql_mode = CONCAT(@@sql_mode, '${modes}')`] : [];
  }

  static async open(connection: ByteConnection): Promise<ComputedValues> {
    const [[isLocal, modes = ''] = []] = await connection.rows(
      `SELECT ${HAS_LOCAL_ZONE}, ${SERVER_MODES}`,
    );
    return new ComputedValues(connection, isLocal === '1', modes);
  }

  /** How to run a statement of the dump. It must see each of them. */
  async plan(statement: Statement, isInUtc: boolean): Promise<Computation> {
    const { sql, verb, kind, tokens } = statement;
    const settings = [...this.#modes, ...(isInUtc ? ['time_zone = DEFAULT'] : [])];
    if (!isInsert(verb)) {
      this.#table = null;
      // phpMyAdmin adds the indexes after the rows. A date in the statement is meant in UTC.
      const hasDate = tokens.some(({ text }) => /^['"]\d{4}-/.test(text));
      const isAlter = verb === 'ALTER' && kind === 'TABLE';
      const builds = isAlter
        ? onlyComputes(statement, await this.#definition(statement))
        : kind === 'INDEX';
      this.#table = null;
      return { sql, settings: builds && !hasDate ? settings : [] };
    }
    const create = await this.#definition(statement);
    if (create === null) return { sql, settings: [] };
    const plain = { sql, settings: this.#modes };
    if (zoneDependents(create).length === 0) return plain;
    const zoned = withZone(statement, columnsOf(create), isInUtc ? '+00:00' : '');
    if (zoned !== null) return { sql: zoned, settings, isZoned: true };
    if (!isInUtc || !this.#hasLocalZone) return plain;
    return { ...plain, warning: zoneWarning(create, 'This statement') };
  }

  /** The name of the table that is being filled may now mean another one. */
  forgetTable(): void {
    this.#table = null;
  }

  /** Runs `work` with the settings, and then gives the session those of the dump again. */
  async under({ settings }: Computation, work: () => Promise<void>): Promise<void> {
    if (settings.length === 0) return await work();
    await this.#connection.run(
      `SET @radondb_mode = @@sql_mode, @radondb_zone = @@time_zone, ${settings.join()}`,
    );
    try {
      await work();
    } finally {
      // If the connection is lost, the next statement says so.
      await this.#connection
        .run('SET sql_mode = @radondb_mode, time_zone = @radondb_zone')
        .catch(() => {});
    }
  }

  /**
   * The warnings of an INSERT that has just run. An expression may warn, and may even blame an
   * ordinary column. The same rows in a temporary table without expressions show what is left.
   */
  async warningsOf(insert: Statement, { sql }: Computation, table: SchemaObject) {
    const connection = this.#connection;
    const all = await readWarnings(connection, table);
    if (all.length === 0 || !this.#table?.create || withZone(insert, [], '') === null) return all;
    const { start, end } = nameOf(insert);
    const list = /^\s*\((.*?)\)\s*VALUES?\s*\(/is.exec(insert.sql.slice(end))?.[1];
    try {
      await connection.run(
        `CREATE TEMPORARY TABLE ${TRIAL_TABLE} (radondb_row SERIAL INVISIBLE PRIMARY KEY) SELECT ${list || '*'} FROM ${this.#table.name} LIMIT 0`,
      );
      await connection.run(applyEdits(sql, [{ start, end, text: TRIAL_TABLE }]));
      return (await readWarnings(connection, table)).filter(
        ({ code, text }) => !MISSING_VALUE.includes(code) || all.some((it) => it.text === text),
      );
    } catch (error) {
      if (error instanceof SqlError && error.errno !== null) return all;
      throw error;
    } finally {
      await connection.run(`DROP TEMPORARY TABLE IF EXISTS ${TRIAL_TABLE}`);
    }
  }

  /** The server is asked, because the dump may fill a table that it does not create. */
  async #definition(insert: Statement): Promise<Statement | null> {
    const { start, end } = nameOf(insert);
    const name = insert.sql.slice(start, end);
    if (name === '') return null;
    if (this.#table?.name === name) return this.#table.create;
    let shown = '';
    await this.#connection.run(`SHOW CREATE TABLE ${name}`, (row) => {
      shown = row[1]?.toString('latin1') ?? '';
    });
    const create = readStatement(shown, { ...insert.dialect, backslashEscapes: true });
    this.#table = { name, create: hasExpressions(create) ? create : null };
    return this.#table.create;
  }
}

/** Where the statement names its table. */
function nameOf({ tokens, targets: [target] }: Statement): { start: number; end: number } {
  const last = target?.at ?? -1;
  return {
    start: tokens[target?.schema ? last - 2 : last]?.start ?? 0,
    end: tokens[last]?.end ?? 0,
  };
}
