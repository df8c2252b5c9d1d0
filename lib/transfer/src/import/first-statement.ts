/**
 * After `DELIMITER $$`, one piece of a script can have several statements, which the mysql client
 * sends together. Each needs a plan of its own, or skipping the first would skip them all. Pure.
 */
import {
  type Dialect,
  type Piece,
  readStatement,
  type Statement,
  type Token,
  tokenize,
} from '@radondb/mysql/sql';

const HAS_BODY = /^(PROCEDURE|FUNCTION|TRIGGER|EVENT|PACKAGE)$/;
const DEFINES = /^(CREATE|ALTER|DROP|RENAME)$/;
/** A token takes a hundred times the memory of its text. */
const MANY_TOKENS = 50_000;

/** The piece's first statement, and what follows its semicolon. */
export function firstStatement(
  piece: Piece,
  dialect: Dialect,
): { statement: Statement; rest: Piece | null } {
  const { text, line, isBlock } = piece;
  const read = (sql: string): Statement => readStatement(sql, dialect, neededTokens(sql, dialect));
  const end = isBlock ? tokenize(text, dialect).find(({ key }) => key === ';') : undefined;
  const statement = read(text.slice(0, end?.start));
  const { tokens, verb, kindAt } = statement;
  if (end === undefined) return { statement, rest: null };
  if (/^(CREATE|ALTER)$/.test(verb) && HAS_BODY.test(tokens[kindAt]?.key ?? ''))
    return { statement: read(text), rest: null };
  const restAt = end.end + text.slice(end.end).search(/[^ \t-\r]|$/);
  const lines = text.slice(0, restAt).split('\n').length - 1;
  return { statement, rest: { ...piece, text: text.slice(restAt), line: line + lines } };
}

/** Late in a long statement, the planner needs only definitions, assignments and schema names. */
function* neededTokens(sql: string, dialect: Dialect): Generator<Token> {
  const qualifiers = new Set<string>();
  let [verb, count] = ['', 0];
  let previous: Token | undefined;
  for (const token of tokenize(sql, dialect)) {
    verb ||= token.key;
    if (++count < MANY_TOKENS || DEFINES.test(verb) || (verb === 'SET' && token.depth === 0))
      yield token;
    else if (token.key === '.' && previous && !/^\d+$/.test(previous.text)) {
      if (!qualifiers.has(previous.text)) yield* [previous, token, previous];
      qualifiers.add(previous.text);
    }
    previous = token;
  }
}
