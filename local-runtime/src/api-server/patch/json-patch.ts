import { deepEqual, isObject } from '../object.ts';
import { badRequest, StatusError } from '../status-error.ts';

interface Operation {
  readonly op: string;
  readonly path: string;
  readonly from?: string;
  readonly value?: unknown;
}

/**
 * Applies an RFC 6902 patch to a copy of the document. Unlike in the RFC, `test` treats a missing
 * value as null.
 * @throws StatusError 400 if the patch is malformed, or 422 if an operation fails
 */
export function applyJsonPatch(document: unknown, patch: unknown): unknown {
  if (!Array.isArray(patch))
    throw badRequest('json: cannot unmarshal object into Go value of type jsonpatch.Patch');
  return patch.reduce<unknown>(
    (current, operation) => applyOperation(current, parse(operation)),
    structuredClone(document),
  );
}

function parse(operation: unknown): Operation {
  if (
    !isObject(operation) ||
    typeof operation['op'] !== 'string' ||
    typeof operation['path'] !== 'string'
  ) {
    throw badRequest('a JSON patch must be a list of {op, path, value}');
  }
  return operation as unknown as Operation;
}

/** Like kube-apiserver, omits the reason from the response. */
function operationFailed(reason: string): StatusError {
  const message = 'the server rejected our request due to an error in our request';
  const error = new StatusError(422, 'Invalid', message, {});
  error.cause = reason;
  return error;
}

function applyOperation(document: unknown, { op, path, from, value }: Operation): unknown {
  switch (op) {
    case 'add':
      return put(document, path, structuredClone(value), 'add');
    case 'replace':
      get(document, path);
      return put(document, path, structuredClone(value), 'replace');
    case 'remove':
      return remove(document, path);
    case 'test':
      if (!deepEqual(read(document, path) ?? null, value ?? null)) {
        throw operationFailed(`testing value ${path} failed: test failed`);
      }
      return document;
    case 'copy':
      return put(document, path, structuredClone(get(document, from ?? '')), 'add');
    case 'move': {
      const moved = get(document, from ?? '');
      return put(remove(document, from ?? ''), path, moved, 'add');
    }
    default:
      throw operationFailed(`Unexpected kind: ${op}`);
  }
}

function tokens(path: string): string[] {
  if (path === '') return [];
  if (path.split('/').includes('__proto__')) throw operationFailed(`invalid path ${path}`);
  return path
    .split('/')
    .slice(1)
    .map((token) => token.replaceAll('~1', '/').replaceAll('~0', '~'));
}

/** NaN unless the token is an integer. */
function indexOf(token: string): number {
  return /^-?\d+$/.test(token) ? Number(token) : Number.NaN;
}

function read(document: unknown, path: string): unknown {
  let current = document;
  for (const token of tokens(path)) {
    if (Array.isArray(current)) current = current[indexOf(token)];
    else if (isObject(current) && Object.hasOwn(current, token)) current = current[token];
    else return undefined;
  }
  return current;
}

function get(document: unknown, path: string): unknown {
  const value = read(document, path);
  if (value === undefined) throw operationFailed(`path ${path} does not exist`);
  return value;
}

function parentOf(document: unknown, path: string): { parent: unknown; last: string } {
  const parts = tokens(path);
  const last = parts.at(-1) ?? '';
  const parentPath = path.slice(0, path.lastIndexOf('/'));
  return { parent: parts.length === 1 ? document : read(document, parentPath), last };
}

function put(document: unknown, path: string, value: unknown, how: 'add' | 'replace'): unknown {
  if (path === '') return value;
  const { parent, last } = parentOf(document, path);
  if (isObject(parent)) parent[last] = value;
  else if (Array.isArray(parent)) {
    const index = last === '-' ? parent.length : indexOf(last);
    if (!Number.isInteger(index) || index < 0 || index > parent.length) {
      throw operationFailed(`Unable to access invalid index: ${last}`);
    }
    parent.splice(index, how === 'replace' ? 1 : 0, value);
  } else
    throw operationFailed(
      `${how} operation does not apply: doc is missing path: "${path}": missing value`,
    );
  return document;
}

function remove(document: unknown, path: string): unknown {
  const { parent, last } = parentOf(document, path);
  if (isObject(parent) && Object.hasOwn(parent, last)) delete parent[last];
  else if (Array.isArray(parent) && indexOf(last) < parent.length) parent.splice(indexOf(last), 1);
  else
    throw operationFailed(
      `remove operation does not apply: doc is missing path: "${path}": missing value`,
    );
  return document;
}
