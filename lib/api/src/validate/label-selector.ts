import type { FieldProblem } from '../schema/field-problem.ts';
import { invalid } from './problems.ts';

/** A requirement of a label selector or a node selector. Only the latter has Gt and Lt. */
interface Requirement {
  readonly operator: string;
  readonly values?: readonly string[];
}

/** Checks every `matchExpressions` list in a value, at any depth. */
export function checkSelectorsIn(value: unknown, field: string): readonly FieldProblem[] {
  if (Array.isArray(value)) {
    return value.flatMap((item, index) => checkSelectorsIn(item, `${field}[${index}]`));
  }
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, child]) =>
    // A label can have this name too, but its value is not a list.
    name === 'matchExpressions' && Array.isArray(child)
      ? checkRequirements(child as readonly Requirement[], `${field}.${name}`)
      : checkSelectorsIn(child, `${field}.${name}`),
  );
}

function checkRequirements(
  requirements: readonly Requirement[],
  field: string,
): readonly FieldProblem[] {
  return requirements.flatMap(({ operator, values = [] }, index) => {
    const message = valuesProblem(operator, values);
    return message === undefined ? [] : [invalid(`${field}[${index}].values`, message)];
  });
}

function valuesProblem(operator: string, values: readonly string[]): string | undefined {
  if (operator === 'Gt' || operator === 'Lt') {
    const isNumber = values.length === 1 && /^[0-9]{1,18}$/.test(values[0] ?? '');
    return isNumber ? undefined : 'Gt and Lt need one whole number';
  }
  const needsValues = operator === 'In' || operator === 'NotIn';
  return needsValues === values.length > 0
    ? undefined
    : 'In and NotIn need values, Exists and DoesNotExist take none';
}
