import type { TSchema } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { describeProblems, type FieldProblem } from '../schema/field-problem.ts';
import type { Infer } from './parts.ts';

/** A message from another process does not match its schema. */
export class ProtocolError extends Error {
  readonly code = 'PROTOCOL';
  /** The message's type, as in `MemberReport`. */
  readonly what: string;
  readonly problems: readonly FieldProblem[];

  constructor(what: string, problems: readonly FieldProblem[]) {
    super(`not a ${what}: ${describeProblems(problems)}`);
    this.name = 'ProtocolError';
    this.what = what;
    this.problems = problems;
  }
}

/** Creates the error factory of a parser: `makeParser(schema, refusing('MemberReport'))`. */
export function refusing(what: string): (problems: readonly FieldProblem[]) => ProtocolError {
  return (problems) => new ProtocolError(what, problems);
}

/** Creates the parser of a message. Its ProtocolError lists everything that is wrong. */
export function parserOf<Schema extends TSchema>(
  what: string,
  schema: Schema,
): (value: unknown) => Infer<Schema> {
  return makeParser(schema, refusing(what));
}
