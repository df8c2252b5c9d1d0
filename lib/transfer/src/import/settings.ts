/** Rewrites SET statements, and follows the settings that decide how later statements are read. */

import {
  type Dialect,
  matches,
  OBSOLETE_MODES,
  type Rewrite,
  remove,
  replace,
  type Statement,
  splitAt,
  type Token,
  unquote,
} from '@radondb/mysql/sql';

interface Assignment {
  readonly tokens: readonly Token[];
  /** In upper case; user variables keep their `@`. */
  readonly name: string;
  readonly isGlobal: boolean;
  readonly value: readonly Token[];
}

const SCOPE = /^(GLOBAL|PERSIST|PERSIST_ONLY|SESSION|LOCAL)$/;
const REPLICATION_VARIABLE = /^(SQL_LOG_BIN|GTID_\w+|BINLOG_\w+|PSEUDO_\w+|WSREP_\w+)$/;
/** They need SESSION_VARIABLES_ADMIN, and tune or check a statement without changing its result. */
const RESTRICTED_VARIABLES =
  `SQL_REQUIRE_PRIMARY_KEY INNODB_STRICT_MODE SQL_LOG_OFF MAX_ALLOWED_PACKET
  BULK_INSERT_BUFFER_SIZE CHARACTER_SET_FILESYSTEM CONNECTION_MEMORY_CHUNK_SIZE CONNECTION_MEMORY_LIMIT
  GLOBAL_CONNECTION_MEMORY_TRACKING HISTOGRAM_GENERATION_MAX_MEM_SIZE IMMEDIATE_SERVER_VERSION INNODB_TMPDIR
  INTERNAL_TMP_MEM_STORAGE_ENGINE LOW_PRIORITY_UPDATES MAX_DELAYED_THREADS MAX_ERROR_COUNT MAX_INSERT_DELAYED_THREADS
  MIN_EXAMINED_ROW_LIMIT ORIGINAL_COMMIT_TIMESTAMP ORIGINAL_SERVER_VERSION PRELOAD_BUFFER_SIZE
  SELECT_INTO_BUFFER_SIZE SELECT_INTO_DISK_SYNC_DELAY XA_DETACH_ON_PREPARE`.split(/\s+/);
/** Restricted too, but the result can differ without them. */
const AFFECTS_DATA = /^(SQL_GENERATE_INVISIBLE_PRIMARY_KEY|CHARACTER_SET_DATABASE)$/;
const NO_ESCAPES = /NO_BACKSLASH_ESCAPES/i;
const ANSI_QUOTES = /\bANSI(_QUOTES)?\b/i;

function assignmentsOf({ tokens }: Statement): Assignment[] {
  // A scope keyword also applies to the following assignments that name no scope.
  let keyword = 'SESSION';
  return splitAt(tokens.slice(1), ',', 0).map((group) => {
    const first = group[0]?.key ?? '';
    if (SCOPE.test(first)) keyword = first;
    if (first === 'NAMES' || first === 'CHARSET' || first === 'CHARACTER') {
      const at = first === 'CHARACTER' ? 2 : 1;
      const value = group.slice(at, at + 1);
      return { tokens: group, name: 'CHARACTER_SET_CLIENT', isGlobal: false, value };
    }
    const equals = group.findIndex(({ key }) => key === '=');
    const left = group.slice(0, Math.max(equals, 0)).filter(({ key }) => key !== ':');
    const scope = first === '@' ? (matches(left, 3, '.') ? left[2]?.key : 'SESSION') : keyword;
    const isGlobal = scope !== 'SESSION' && scope !== 'LOCAL';
    return { tokens: group, name: variableName(left), isGlobal, value: group.slice(equals + 1) };
  });
}

/** In lower case. */
export function assignedVariables(statement: Statement): string[] {
  return assignmentsOf(statement).map(({ name }) => name.toLowerCase());
}

function variableName(tokens: readonly Token[]): string {
  const name = (tokens.at(-1)?.text ?? '').replaceAll(/['"`]/g, '').toUpperCase();
  return matches(tokens, 0, '@') && !matches(tokens, 1, '@') ? `@${name}` : name;
}

function whyDropped({ name, isGlobal }: Assignment): Rewrite['kind'] | null {
  if (REPLICATION_VARIABLE.test(name)) return 'replication';
  if (isGlobal) return 'server';
  if (AFFECTS_DATA.test(name)) return 'affectsData';
  return RESTRICTED_VARIABLES.includes(name) ? 'restricted' : null;
}

/** Drops assignments that need administrative privileges, and SQL modes that no longer exist. */
export function rewriteSet(statement: Statement): { rewrites: Rewrite[]; isEmpty: boolean } {
  const rewrites: Rewrite[] = [];
  let at = 0;
  let isEmpty = true;
  for (const assignment of assignmentsOf(statement)) {
    const comma = at === 0 ? [] : statement.tokens.slice(at, at + 1);
    at += assignment.tokens.length + 1;
    const kind = whyDropped(assignment);
    if (kind !== null) {
      const edits = remove([...comma, ...assignment.tokens]);
      rewrites.push({ kind, detail: `SET ${assignment.name.toLowerCase()}`, edits });
      continue;
    }
    // If all earlier assignments were dropped, this one becomes the first and must lose its comma.
    const dropped = isEmpty ? rewrites.pop() : undefined;
    if (dropped) rewrites.push({ ...dropped, edits: [...dropped.edits, ...remove(comma)] });
    isEmpty = false;
    if (assignment.name === 'SQL_MODE')
      rewrites.push(...assignment.value.flatMap((it) => removeModes(it, statement.dialect)));
  }
  return { rewrites, isEmpty };
}

function removeModes(token: Token, dialect: Dialect): Rewrite[] {
  if (token.kind === 'symbol') return [];
  const modes = unquote(token, dialect).toUpperCase().split(',');
  const obsolete = modes.filter((mode) => OBSOLETE_MODES.has(mode));
  if (obsolete.length === 0 || !modes.every((mode) => /^\w*$/.test(mode))) return [];
  const kept = modes.filter((mode) => !OBSOLETE_MODES.has(mode));
  const edits = [replace(token, `'${kept.join(',')}'`)];
  return [{ kind: 'sqlMode', detail: obsolete.join(', '), edits }];
}

/** The values of the session that affect parsing. */
export interface SessionValues {
  readonly sqlMode: string;
  readonly charset: string;
}

/** Follows `sql_mode` and `character_set_client`, also through the variables that save them. */
export class SessionSettings {
  readonly #values = new Map<string, string | undefined>();
  readonly #defaults: ReadonlyMap<string, string>;
  #dialect: Dialect;

  constructor(initial: SessionValues, serverVersion: number) {
    this.#dialect = { backslashEscapes: true, ansiQuotes: false, charset: '', serverVersion };
    this.#defaults = new Map([
      ['SQL_MODE', initial.sqlMode],
      ['CHARACTER_SET_CLIENT', initial.charset],
    ]);
    this.correct(initial);
  }

  get dialect(): Dialect {
    return this.#dialect;
  }

  /** True after an assignment that only the server can evaluate. Call `correct` then. */
  get isUncertain(): boolean {
    return this.values === null;
  }

  /** Null while the values are uncertain. */
  get values(): SessionValues | null {
    const sqlMode = this.#values.get('SQL_MODE');
    const charset = this.#values.get('CHARACTER_SET_CLIENT');
    return sqlMode === undefined || charset === undefined ? null : { sqlMode, charset };
  }

  /** Undefined: the session's own, or one that only the server can evaluate. */
  get timeZone(): string | undefined {
    return this.#values.get('TIME_ZONE');
  }

  correct({ sqlMode, charset }: SessionValues): void {
    this.#values.set('SQL_MODE', sqlMode).set('CHARACTER_SET_CLIENT', charset);
    this.#update();
  }

  apply(statement: Statement): void {
    // The server evaluates every value before it assigns any.
    const assignments = assignmentsOf(statement).filter((assignment) => !assignment.isGlobal);
    const evaluated = assignments.map(
      (it) => [it.name, this.#evaluate(it, statement.dialect)] as const,
    );
    for (const [name, value] of evaluated) this.#values.set(name, value);
    this.#update();
    const mode = assignments.findLast(({ name }) => name === 'SQL_MODE');
    if (mode !== undefined && this.isUncertain) this.#guess(mode.value);
  }

  /** A dry run cannot ask the server, so it assumes that REPLACE removes modes and all else adds. */
  #guess(expression: readonly Token[]): void {
    const text = expression.map((token) => token.text).join(' ');
    const adds = !expression.some(({ key }) => key === 'REPLACE');
    if (NO_ESCAPES.test(text)) this.#dialect = { ...this.#dialect, backslashEscapes: !adds };
    if (ANSI_QUOTES.test(text)) this.#dialect = { ...this.#dialect, ansiQuotes: adds };
  }

  #evaluate({ name, value }: Assignment, dialect: Dialect): string | undefined {
    const [first] = value;
    if (first === undefined) return undefined;
    if (first.key === 'DEFAULT') return this.#defaults.get(name);
    if (value.length === 1)
      return /^\d/.test(first.key) || first.text.length > 1024
        ? undefined
        : unquote(first, dialect);
    const isVariable = /^@(@((SESSION|LOCAL)\.)?)?\w+$/.test(value.map((it) => it.key).join(''));
    return isVariable ? this.#values.get(variableName(value)) : undefined;
  }

  #update(): void {
    const mode = this.#values.get('SQL_MODE');
    const known = this.#dialect;
    this.#dialect = {
      serverVersion: known.serverVersion,
      charset: this.#values.get('CHARACTER_SET_CLIENT')?.toLowerCase() ?? known.charset,
      backslashEscapes: mode === undefined ? known.backslashEscapes : !NO_ESCAPES.test(mode),
      ansiQuotes: mode === undefined ? known.ansiQuotes : ANSI_QUOTES.test(mode),
    };
  }
}
