/** Recognizes the kind of a statement and the objects that it targets. Pure. */
import type { Dialect } from './lexis.ts';
import { matches, splitAt, type Token, tokenize, unquote } from './tokens.ts';

const OBJECT_KINDS = ['TABLE', 'VIEW', 'TRIGGER', 'FUNCTION', 'PROCEDURE', 'EVENT'] as const;
export type ObjectKind = (typeof OBJECT_KINDS)[number];

export interface Target {
  /** Null for the current schema. */
  readonly schema: string | null;
  readonly name: string;
  /** The index of the name's last token. */
  readonly at: number;
}

export interface Statement {
  readonly sql: string;
  readonly dialect: Dialect;
  /** For INSERT and REPLACE, only the first few tokens, because rows are not tokenized. */
  readonly tokens: readonly Token[];
  /** The first keyword. Empty if the statement has only comments. */
  readonly verb: string;
  /** Null for other statements, such as SET, USE and CREATE USER. */
  readonly kind: ObjectKind | 'DATABASE' | 'INDEX' | null;
  /** The index of the keyword that gives the kind. */
  readonly kindAt: number;
  readonly isTemporary: boolean;
  readonly targets: readonly Target[];
}

const INSERT_HEAD_TOKENS = 10;
const KINDS: ReadonlyMap<string, Statement['kind']> = new Map<string, Statement['kind']>([
  ...OBJECT_KINDS.map((kind) => [kind, kind] as const),
  ['TABLES', 'TABLE'],
  ['DATABASE', 'DATABASE'],
  ['SCHEMA', 'DATABASE'],
  ['INDEX', 'INDEX'],
]);
const wordSet = (words: string): ReadonlySet<string> => new Set(words.split(' '));
const DEFINITION_MODIFIERS = wordSet(
  'OR REPLACE TEMPORARY ALGORITHM = UNDEFINED MERGE TEMPTABLE SQL SECURITY DEFINER INVOKER UNIQUE FULLTEXT SPATIAL IGNORE ONLINE',
);
const BEFORE_NAME = wordSet(
  'IF NOT EXISTS LOW_PRIORITY HIGH_PRIORITY DELAYED QUICK IGNORE INTO FROM TABLE',
);
const ROW_VERBS = wordSet('INSERT REPLACE UPDATE DELETE TRUNCATE');
const DEFINITION_VERBS = wordSet('CREATE ALTER DROP RENAME');
const DATABASE_OPTIONS = wordSet('DEFAULT CHARACTER CHARSET COLLATE ENCRYPTION READ');

export function readStatement(
  sql: string,
  dialect: Dialect,
  source: Iterable<Token> = tokenize(sql, dialect),
): Statement {
  const tokens: Token[] = [];
  for (const token of source) {
    tokens.push(token);
    if (tokens.length === INSERT_HEAD_TOKENS && isInsert(tokens[0]?.key)) break;
  }
  const verb = tokens[0]?.key ?? '';
  const kindAt = DEFINITION_VERBS.has(verb) ? findKind(tokens) : 0;
  const kind = ROW_VERBS.has(verb) ? 'TABLE' : (KINDS.get(tokens[kindAt]?.key ?? '') ?? null);
  const isTemporary = matches(tokens, kindAt - 1, 'TEMPORARY');
  const head = { sql, dialect, tokens, verb, kind, kindAt, isTemporary };
  return { ...head, targets: nameOffsets(head).flatMap((at) => readTarget(head, at)) };
}

export function isInsert(verb: string | undefined): boolean {
  return verb === 'INSERT' || verb === 'REPLACE';
}

function findKind(tokens: readonly Token[]): number {
  let at = 1;
  while (DEFINITION_MODIFIERS.has(tokens[at]?.key ?? ''))
    at = matches(tokens, at, 'DEFINER', '=') ? endOfAccount(tokens, at + 2) : at + 1;
  return at;
}

/** The index after `user`, `user@host` or `CURRENT_USER()`. An unquoted host has several tokens. */
export function endOfAccount(tokens: readonly Token[], start: number): number {
  if (matches(tokens, start + 1, '(', ')')) return start + 3;
  if (!matches(tokens, start + 1, '@')) return start + 1;
  let end = start + 3;
  while (tokens[end - 1]?.key && tokens[end] && tokens[end]?.start === tokens[end - 1]?.end)
    end += 1;
  return end;
}

type Head = Omit<Statement, 'targets'>;

function nameOffsets({ tokens, verb, kind, kindAt }: Head): number[] {
  if (verb === 'USE' || verb === 'CALL') return [1];
  if (kind === null) return [];
  let first = kindAt + 1;
  while (BEFORE_NAME.has(tokens[first]?.key ?? '')) first += 1;
  const after = (...keys: string[]): number[] =>
    tokens.flatMap(({ key, depth }, at) => (depth === 0 && keys.includes(key) ? [at + 1] : []));
  if (kind === 'DATABASE') return DATABASE_OPTIONS.has(tokens[first]?.key ?? '') ? [] : [first];
  if (kind === 'INDEX') return after('ON').slice(0, 1);
  if (kind === 'TRIGGER' && verb === 'CREATE') return [first, ...after('ON').slice(0, 1)];
  if (verb === 'DROP' || verb === 'RENAME') return [first, ...after(',', 'TO')];
  return [first];
}

function readTarget({ tokens, dialect }: Head, at: number): Target[] {
  const [first, dot, second] = tokens.slice(at, at + 3);
  if (first === undefined || first.kind === 'symbol') return [];
  const name = unquote(first, dialect);
  if (dot?.key !== '.' || second === undefined) return [{ schema: null, name, at }];
  return [{ schema: name, name: unquote(second, dialect), at: at + 2 }];
}

/** Each `x` of `x.y`: a schema, a table or an alias. */
export function qualifiers({ tokens, dialect }: Statement): string[] {
  return tokens.flatMap((token, at) =>
    matches(tokens, at + 1, '.') && !matches(tokens, at - 1, '.') ? [unquote(token, dialect)] : [],
  );
}

/** The column and key definitions of a CREATE TABLE, or the clauses of an ALTER TABLE. */
export function tableElements({ tokens, verb, targets }: Statement): Token[][] {
  const start = (targets[0]?.at ?? tokens.length) + 1;
  if (verb === 'ALTER') return splitAt(tokens.slice(start), ',', 0);
  if (!matches(tokens, start, '(')) return [];
  const end = tokens.findIndex(({ depth }, at) => at > start && depth === 0);
  return splitAt(tokens.slice(start + 1, end), ',', 1);
}
