/**
 * After `DELIMITER $$`, one piece of a script can have several statements, which the mysql client
 * sends together. Each needs a plan of its own, or skipping the first would skip them all. Pure.
 */
import { type Dialect, type Piece, readStatement, type Statement } from '@radondb/mysql/sql';

const HAS_BODY = /^(PROCEDURE|FUNCTION|TRIGGER|EVENT|PACKAGE)$/;

/** The piece's first statement, and what follows its semicolon. */
export function firstStatement(
  piece: Piece,
  dialect: Dialect,
): { statement: Statement; rest: Piece | null } {
  const { text, line } = piece;
  const whole = readStatement(text, dialect);
  const { tokens, verb, kindAt } = whole;
  const hasBody = /^(CREATE|ALTER)$/.test(verb) && HAS_BODY.test(tokens[kindAt]?.key ?? '');
  const end = hasBody ? undefined : tokens.find(({ key }) => key === ';');
  if (end === undefined) return { statement: whole, rest: null };
  const rest = text.slice(end.end).replace(/^[ \t-\r]+/, '');
  const lines = text.slice(0, text.length - rest.length).split('\n').length - 1;
  return {
    statement: readStatement(text.slice(0, end.start), dialect),
    rest: { ...piece, text: rest, line: line + lines },
  };
}
