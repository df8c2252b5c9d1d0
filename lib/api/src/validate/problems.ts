import type { FieldProblem } from '../schema/field-problem.ts';

export function invalid(field: string, message: string): FieldProblem {
  return { field, reason: 'FieldValueInvalid', message };
}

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
  return [invalid(field, message)];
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

/**
 * Applies a rule that earlier releases lacked, without the problems that the stored object has too.
 * Its messages must quote the value.
 */
export function newProblems<Type>(
  rule: (object: Type) => readonly FieldProblem[],
  object: Type,
  stored: Type | undefined,
): readonly FieldProblem[] {
  const known = stored === undefined ? [] : rule(stored).map((it) => it.message);
  return rule(object).filter((it) => !known.includes(it.message));
}
