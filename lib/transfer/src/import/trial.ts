/**
 * Asks the server in the first pass whether it will accept a statement. PREPARE parses it without
 * running it, and a temporary table shows whether InnoDB can hold a definition. Neither changes a
 * schema or reaches the binary log.
 */
import { type ByteConnection, SqlError } from '@radondb/mysql/client';
import {
  closing,
  isSystemSchema,
  matches,
  quoteName,
  readStatement,
  type Statement,
  textLiteral,
  toBytes,
  withoutObsoleteModes,
} from '@radondb/mysql/sql';
import { lacking, withAdvice } from './advice.ts';
import { describe, type SchemaObject } from './catalog.ts';
import type { Plan } from './planner.ts';
import type { ServerFacts } from './server.ts';
import type { SessionSettings } from './settings.ts';
import { onTrialTable, TRIAL_TABLE } from './trial-table.ts';

const numbers = (list: string): ReadonlySet<number> => new Set(list.split(' ').map(Number));
// Only errors that the load is sure to meet count. Others can come from the trial itself, in which
// the dump's schemas and tables do not exist.
/** Syntax; unknown character sets, collations, variables and engines; forbidden functions. */
const PARSE_ERRORS = numbers('1064 1115 1193 1253 1273 1286 1582 3102 3763 3770 3814');
/** Keys, AUTO_INCREMENT columns, defaults and CHECK constraints that MySQL cannot have. */
const TABLE_ERRORS = numbers(
  '1069 1070 1075 1101 1117 1170 1171 3109 3750 3758 3813 3814 3818 4108 4109',
);
/** Lengths and values, which depend on the character set. */
const CHARSET_ERRORS = numbers('1067 1071 1074 1118 1291');
const ACCESS_DENIED = 1044;
const NO_SUCH_FUNCTION = numbers('1305 1630');

const UNTRIED_VERBS = /^(INSERT|REPLACE|UPDATE|DELETE|SELECT|DO|CALL|COMMIT|START|BEGIN)$/;
/** A longer statement is not tried. */
const LONGEST_STATEMENT = 1024 * 1024;
/** Beyond this, nothing more is remembered, and ALTER TABLE is only parsed. */
const MEMORY_BYTES = 16 * 1024 * 1024;
/** Each ALTER TABLE repeats the earlier statements of its table. Beyond these, it is only parsed. */
const REPEATED_STATEMENTS = 8;

interface TrialTable {
  readonly statements: readonly string[];
  readonly hasCharset: boolean;
}

export class Trial {
  readonly #connection: ByteConnection;
  readonly #longest: number;
  /** Statements without an object that have passed. A dump repeats them for each table. */
  readonly #passed = new Set<string>();
  readonly #tables = new Map<string, TrialTable>();
  /** Stored functions, keywords, and the built-in functions that were found, in upper case. */
  readonly #functions: Set<string>;
  #remembered = 0;
  #settings = '';

  private constructor(connection: ByteConnection, { inventory, maxStatementBytes }: ServerFacts) {
    this.#connection = connection;
    this.#longest = Math.min(LONGEST_STATEMENT, maxStatementBytes / 2 - 100);
    const functions = inventory.objects.filter(({ kind }) => kind === 'FUNCTION');
    this.#functions = new Set(functions.map(({ name }) => name.toUpperCase()));
  }

  /** Selects a schema, because the server needs one to parse a name. Any will do. */
  static async open(connection: ByteConnection, facts: ServerFacts): Promise<Trial> {
    const schema = facts.inventory.schemas.find((name) => !isSystemSchema(name));
    await connection.run(toBytes(`USE ${quoteName(schema ?? 'information_schema')}`));
    await connection.run(
      'SET @radondb_mode = @@sql_mode, @radondb_client = @@character_set_client, @radondb_collation = @@collation_connection, @radondb_zone = @@time_zone',
    );
    const trial = new Trial(connection, facts);
    // A keyword before a parenthesis, as in "= ANY (", is no unknown function.
    for (const [word = ''] of await connection.rows('SELECT WORD FROM information_schema.KEYWORDS'))
      trial.#functions.add(word);
    return trial;
  }

  /** Leaves no user schema selected, so that no statement of the dump can end up in it. */
  async close(): Promise<void> {
    await this.#connection.run('USE information_schema');
    await this.#connection.run(
      'SET sql_mode = @radondb_mode, character_set_client = @radondb_client, collation_connection = @radondb_collation, time_zone = @radondb_zone, @radondb_trial = NULL',
    );
  }

  /** Why the server will refuse the planned statement. */
  async check(original: Statement, plan: Plan, settings: SessionSettings): Promise<string[]> {
    const { sql, object } = plan;
    // These can change a table in ways that its trial would not have.
    if (original.kind === 'INDEX' || /^(CALL|EXECUTE)$/.test(original.verb)) this.#tables.clear();
    if (sql === null || UNTRIED_VERBS.test(original.verb)) return [];
    if (object?.kind === 'FUNCTION') this.#functions.add(object.name.toUpperCase());
    const table = object?.kind === 'TABLE' ? quoteName(object.schema, object.name) : '';
    const earlier = this.#tables.get(table);
    this.#tables.delete(table);
    if (sql.length > this.#longest || this.#passed.has(sql)) return [];
    if (!(await this.#adopt(settings))) return [];
    const statement = readStatement(sql, original.dialect);
    const error =
      (await this.#parse(statement)) ??
      (table === '' ? null : await this.#build(statement, table, earlier));
    if (error !== null) return [`${subject(object)}${withAdvice(error)}`];
    if (object === undefined && this.#hasRoomFor(sql)) this.#passed.add(copy(sql));
    if (object?.kind !== 'VIEW') return [];
    return (await this.#unknownFunctions(statement)).map((name) => subject(object) + lacking(name));
  }

  /** Gives the session the dump's settings. False if they are unknown or invalid. */
  async #adopt({ values, timeZone }: SessionSettings): Promise<boolean> {
    if (values === null) return false;
    const mode = textLiteral(withoutObsoleteModes(values.sqlMode.toUpperCase()));
    const charset = textLiteral(values.charset);
    // Whether the default of a TIMESTAMP column is in range depends on the time zone.
    const zone = timeZone === undefined ? '@radondb_zone' : textLiteral(timeZone);
    const set = `SET sql_mode = ${mode}, character_set_client = ${charset}, character_set_connection = ${charset}, time_zone = ${zone}`;
    if (set !== this.#settings && (await this.#attempt(set)) === null) this.#settings = set;
    return set === this.#settings;
  }

  async #parse({ sql, kind }: Statement): Promise<SqlError | null> {
    const error = await this.#prepare(sql);
    const errno = error?.errno ?? 0;
    const isDenied = kind === 'DATABASE' && errno === ACCESS_DENIED && /^\W*CREATE/i.test(sql);
    return PARSE_ERRORS.has(errno) || isDenied ? error : null;
  }

  async #prepare(sql: string): Promise<SqlError | null> {
    const hex = Buffer.from(sql, 'latin1').toString('hex');
    await this.#connection.run(`SET @radondb_trial = X'${hex}'`);
    return await this.#attempt('PREPARE radondb_trial FROM @radondb_trial');
  }

  /** Creates the table as a temporary one, with the ALTER TABLE statements that it has had. */
  async #build(statement: Statement, key: string, earlier?: TrialTable): Promise<SqlError | null> {
    const { verb, tokens, kindAt } = statement;
    const hasCharset = tokens.some((it) => it.depth === 0 && /^(CHARSET|COLLATE)$/.test(it.key));
    // With IF NOT EXISTS, the first definition stays.
    if (verb === 'CREATE' && earlier !== undefined && matches(tokens, kindAt + 1, 'IF'))
      return null;
    const table = verb === 'CREATE' ? { statements: [], hasCharset } : earlier;
    const sql = onTrialTable(statement);
    if (table === undefined || sql === null) return null;
    const statements = sql === '' ? table.statements : [...table.statements, copy(sql)];
    let error: SqlError | null = null;
    if (sql !== '') {
      for (const each of statements) error ??= await this.#attempt(each);
      await this.#attempt(`DROP TEMPORARY TABLE IF EXISTS ${TRIAL_TABLE}`);
    }
    if (error === null && statements.length <= REPEATED_STATEMENTS && this.#hasRoomFor(sql))
      this.#tables.set(key, { ...table, statements });
    const errno = error?.errno ?? 0;
    const counts = TABLE_ERRORS.has(errno) || (table.hasCharset && CHARSET_ERRORS.has(errno));
    return counts ? error : null;
  }

  /** The parser takes any unknown function for a stored one, so each is looked up on its own. */
  async #unknownFunctions({ tokens, targets }: Statement): Promise<string[]> {
    const unknown = new Set<string>();
    for (const [at, { key, kind }] of tokens.entries()) {
      const isCall = kind === 'word' && at > (targets[0]?.at ?? 0) && matches(tokens, at + 1, '(');
      if (!isCall || !/^\w+$/.test(key) || this.#functions.has(key)) continue;
      if (!/^([(,=<>+*/-]|SELECT|WHERE|AND|OR|WHEN|THEN|ELSE)$/.test(tokens[at - 1]?.key ?? ''))
        continue;
      // The column list of a common table expression looks like a call.
      if (matches(tokens, closing(tokens, at + 1) + 1, 'AS', '(')) continue;
      const error = await this.#prepare(`DO ${key}()`);
      if (NO_SUCH_FUNCTION.has(error?.errno ?? 0)) unknown.add(key);
      else this.#functions.add(key);
    }
    return [...unknown];
  }

  /** @throws SqlError if the connection is lost */
  async #attempt(sql: string): Promise<SqlError | null> {
    try {
      await this.#connection.run(sql);
      return null;
    } catch (error) {
      if (error instanceof SqlError && error.errno !== null) return error;
      throw error;
    }
  }

  #hasRoomFor(sql: string): boolean {
    this.#remembered += sql.length + 100;
    return this.#remembered < MEMORY_BYTES;
  }
}

function subject(object: SchemaObject | undefined): string {
  return object === undefined ? '' : `Cannot load the ${describe(object)}. `;
}

/** A slice of a string would keep the whole chunk of the input in memory. */
function copy(sql: string): string {
  return Buffer.from(sql, 'latin1').toString('latin1');
}
