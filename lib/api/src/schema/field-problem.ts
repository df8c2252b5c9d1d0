import type { ErrorObject } from 'ajv';
import { isRecord } from '../record.ts';
import { nearest } from './nearest.ts';

/** A validation error. `field` is a path such as `spec.mysql.config.sync_binlog`. */
export interface FieldProblem {
  /** Empty for the value as a whole. */
  readonly field: string;
  /** The vocabulary of `StatusCause.reason` in Kubernetes. */
  readonly reason:
    | 'FieldValueRequired'
    | 'FieldValueInvalid'
    | 'FieldValueNotSupported'
    | 'FieldValueForbidden'
    | 'FieldValueDuplicate'
    | 'FieldValueTypeInvalid';
  /** Says what to do. */
  readonly message: string;
}

/**
 * Converts ajv's errors to readable problems without duplicates. For example, ajv reports a failed
 * `anyOf` once for each branch and once for the whole.
 *
 * @param root the validated value, from which the messages quote
 */
export function describeErrors(
  errors: readonly ErrorObject[],
  root: unknown,
): readonly FieldProblem[] {
  const problems = errors
    .filter((error) => isRelevant(error, errors))
    .map((error) => describe(error, root));
  const seen = new Set<string>();
  return problems.filter((problem) => {
    const key = `${problem.field}\n${problem.message}`;
    return seen.has(key) ? false : seen.add(key);
  });
}

/** Formats a path as Kubernetes does: `['spec', 'a.b', '0']` becomes `spec[a.b][0]`. */
export function fieldPath(segments: readonly string[]): string {
  let path = '';
  for (const segment of segments) {
    if (/^\d+$/.test(segment)) path += `[${segment}]`;
    else if (!/^[\w-]+$/.test(segment)) path += `[${segment}]`;
    else path += path === '' ? segment : `.${segment}`;
  }
  return path;
}

export function describeProblems(problems: readonly Omit<FieldProblem, 'reason'>[]): string {
  return problems
    .map(({ field, message }) => (field === '' ? message : `${field}: ${message}`))
    .join('; ');
}

/**
 * Filters out redundant errors. If a branch of an `anyOf` matched the value's type and failed
 * inside it, that branch's errors are kept. Otherwise only the `anyOf` error is kept.
 */
function isRelevant(error: ErrorObject, errors: readonly ErrorObject[]): boolean {
  // The list of allowed values already implies the type.
  if (error.keyword === 'type' && errors.some((other) => isChoiceAt(other, error.instancePath))) {
    return false;
  }
  // Another error describes the invalid key.
  if (error.keyword === 'propertyNames') return false;
  if (error.keyword === 'anyOf') return !errors.some((other) => isInsideBranch(other, error));
  const around = errors.filter(
    (other) => other.keyword === 'anyOf' && error.schemaPath.startsWith(`${other.schemaPath}/`),
  );
  return around.every((alternatives) => isInsideBranch(error, alternatives));
}

function isChoiceAt(error: ErrorObject, instancePath: string): boolean {
  return (
    (error.keyword === 'enum' || error.keyword === 'const') && error.instancePath === instancePath
  );
}

function isInsideBranch(error: ErrorObject, alternatives: ErrorObject): boolean {
  if (!error.schemaPath.startsWith(`${alternatives.schemaPath}/`)) return false;
  return (
    error.instancePath.length > alternatives.instancePath.length ||
    error.keyword === 'required' ||
    error.keyword === 'additionalProperties'
  );
}

function describe(error: ErrorObject, root: unknown): FieldProblem {
  const place = pointerSegments(error.instancePath);
  // For an invalid map key, ajv reports the path of the map, and the key separately.
  const key = error.propertyName;
  const segments = key === undefined ? place : [...place, key];
  const field = fieldPath(segments);
  const value = key ?? valueAt(root, segments);
  switch (error.keyword) {
    case 'required': {
      const missing = String(error.params['missingProperty']);
      return {
        field: fieldPath([...segments, missing]),
        reason: 'FieldValueRequired',
        message: 'is missing: add it',
      };
    }
    case 'additionalProperties':
      return unknownField(error, segments);
    case 'type':
      return {
        field,
        reason: 'FieldValueTypeInvalid',
        message: `must be ${describeType(error.params['type'])}, not ${show(value)}${quotingHint(error, value)}`,
      };
    case 'uniqueItems':
      return {
        field,
        reason: 'FieldValueDuplicate',
        message: `has the same item twice: remove one of ${show(valueAt(value, [String(error.params['i'])]))}`,
      };
    case 'enum':
    case 'const':
    case 'anyOf':
      return notAllowed(error, field, value);
    default:
      return {
        field,
        reason: 'FieldValueInvalid',
        message: `${descriptionOf(error) ?? error.message ?? error.keyword}, not ${show(value)}`,
      };
  }
}

/** YAML reads `0.5` as a number and `true` as a boolean, also where only a text is possible. */
function quotingHint(error: ErrorObject, value: unknown): string {
  if (typeof value !== 'number' && typeof value !== 'boolean') return '';
  const pattern: unknown = error.parentSchema?.['pattern'];
  const fits = typeof pattern !== 'string' || new RegExp(pattern).test(String(value));
  const takesText = [error.params['type']].flat().includes('string');
  return takesText && fits ? `: quote it, as in "${value}"` : '';
}

function unknownField(error: ErrorObject, segments: readonly string[]): FieldProblem {
  const name = String(error.params['additionalProperty']);
  const known = Object.keys(propertiesOf(error));
  const guess = nearest(name, known);
  return {
    field: fieldPath([...segments, name]),
    reason: 'FieldValueForbidden',
    message:
      guess === undefined
        ? `there is no field ${show(name)} here: remove it (known: ${known.join(', ')})`
        : `there is no field ${show(name)} here: did you mean ${show(guess)}?`,
  };
}

function notAllowed(error: ErrorObject, field: string, value: unknown): FieldProblem {
  const allowed = allowedValues(error);
  if (allowed.length === 0) {
    const words = descriptionOf(error) ?? 'does not have a type that is allowed here';
    return { field, reason: 'FieldValueTypeInvalid', message: `${words}, not ${show(value)}` };
  }
  const names = allowed.filter((item) => typeof item === 'string');
  const guess = typeof value === 'string' ? nearest(value, names) : undefined;
  const isUnquoted = typeof value === 'number' && names.includes(String(value));
  const meant = guess === undefined ? '' : `; did you mean ${show(guess)}?`;
  const hint = isUnquoted ? `: quote it, as in "${value}"` : meant;
  return {
    field,
    reason: 'FieldValueNotSupported',
    message: `must be one of ${allowed.map(show).join(', ')}, not ${show(value)}${hint}`,
  };
}

/** ajv runs verbose: each error carries the schema that it is about. */
function allowedValues(error: ErrorObject): readonly unknown[] {
  if (error.keyword === 'const') return [error.params['allowedValue']];
  if (error.keyword === 'enum') return error.params['allowedValues'] ?? [];
  const branches: unknown = error.schema;
  if (!Array.isArray(branches)) return [];
  return branches.every((branch) => isRecord(branch) && 'const' in branch)
    ? branches.map((branch) => branch.const)
    : [];
}

function propertiesOf(error: ErrorObject): object {
  const properties: unknown = error.parentSchema?.['properties'];
  return isRecord(properties) ? properties : {};
}

function descriptionOf(error: ErrorObject): string | undefined {
  const words: unknown = error.parentSchema?.['x-radondb-message'];
  return typeof words === 'string' ? words : undefined;
}

function pointerSegments(pointer: string): readonly string[] {
  return pointer
    .split('/')
    .slice(1)
    .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'));
}

function valueAt(root: unknown, segments: readonly string[]): unknown {
  let value = root;
  for (const segment of segments) {
    value = isRecord(value) || Array.isArray(value) ? Reflect.get(value, segment) : undefined;
  }
  return value;
}

function describeType(type: unknown): string {
  const words = [type].flat().map((name) => (name === 'integer' ? 'whole number' : String(name)));
  return words.map((word) => (/^[aeio]/.test(word) ? `an ${word}` : `a ${word}`)).join(' or ');
}

function show(value: unknown): string {
  const text = value === undefined ? 'nothing' : JSON.stringify(value);
  return text.length <= 80 ? text : `${text.slice(0, 77)}...`;
}
