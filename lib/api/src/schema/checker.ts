import { Ajv } from 'ajv';
import type { Static, TSchema } from 'typebox';
import { Check } from 'typebox/schema';
import { describeErrors, type FieldProblem } from './field-problem.ts';

/** Describing errors takes quadratic time, so only the first ones are reported. */
const MAXIMUM_ERRORS = 300;

/** Returns the problems of a value, or an empty list if it matches the schema. */
export type Checker = (value: unknown) => readonly FieldProblem[];

const ajv = new Ajv({
  allErrors: true,
  // Errors then carry their schema, which has the text of the message.
  verbose: true,
  strict: true,
  allowUnionTypes: true,
  // This pass only shortens the generated code, and doubles the time to compile a schema.
  code: { optimize: false },
});
ajv.addVocabulary([
  'x-radondb-message',
  'x-kubernetes-validations',
  'x-kubernetes-list-type',
  'x-kubernetes-list-map-keys',
]);

/** Compiles a schema when it is first used: not every process uses every schema. */
export function makeChecker(schema: TSchema): Checker {
  let validate: ReturnType<typeof ajv.compile> | undefined;
  return (value) => {
    validate ??= ajv.compile(schema);
    return validate(value)
      ? []
      : describeErrors((validate.errors ?? []).slice(0, MAXIMUM_ERRORS), value);
  };
}

let areParsersCompiled = false;

/** For a process that parses many values and can afford a stall at the first use of each schema. */
export function compileParsers(isOn: boolean): void {
  areParsersCompiled = isOn;
}

/**
 * Creates a function that returns a valid value with its type, and otherwise throws the error from
 * `refuse`. By default it interprets the schema, because compiling the schema of a member report
 * would stall an agent for 250 ms.
 */
export function makeParser<Schema extends TSchema>(
  schema: Schema,
  refuse: (problems: readonly FieldProblem[]) => Error,
): (value: unknown) => Static<Schema> {
  const check = makeChecker(schema);
  return (value) => {
    const problems = !areParsersCompiled && Check(schema, value) ? [] : check(value);
    if (problems.length > 0) throw refuse(problems);
    return value as Static<Schema>;
  };
}
