import type { FieldProblem } from '../schema/field-problem.ts';

export function forbidden(field: string, message: string): FieldProblem {
  return { field, reason: 'FieldValueForbidden', message };
}

export function exactlyOne<Value extends object>(
  value: Value,
  field: string,
  names: readonly (keyof Value & string)[],
): readonly FieldProblem[] {
  if (names.filter((name) => value[name] !== undefined).length === 1) return [];
  const message = `must have exactly one of ${names.join(', ')}`;
  return [{ field, reason: 'FieldValueInvalid', message }];
}

/** The items of a list that repeat the `key` of an earlier one. */
export function duplicates<Key extends string>(
  items: readonly Readonly<Record<Key, string>>[],
  list: string,
  key: Key,
): readonly FieldProblem[] {
  return items.flatMap((item, index): FieldProblem[] => {
    if (items.findIndex((other) => other[key] === item[key]) === index) return [];
    const field = `${list}[${index}].${key}`;
    return [{ field, reason: 'FieldValueDuplicate', message: `${item[key]} is listed twice` }];
  });
}
