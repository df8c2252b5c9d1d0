/** Explains the failures of the Google Cloud SDK. Its reason codes are too coarse for that. */
import { codeOf, messageOf } from '@radondb/runtime';
import {
  byConnection,
  byStatus,
  type Cause,
  DAMAGED,
  NO_BUCKET,
  NO_OBJECT,
  storeFailure,
  UPLOAD_LOST,
} from './causes.ts';
import type { StoreError } from './store.ts';

const CAUSES: readonly (readonly [status: number, message: RegExp, Cause])[] = [
  [400, /MD5/i, DAMAGED],
  [401, /^/, ['STORE_CREDENTIALS', 'the service account key or token is invalid or has expired']],
  [403, /retention/i, ['STORE_DENIED', 'a retention policy protects the object']],
  [403, /\bhold\b/i, ['STORE_DENIED', 'a hold protects the object']],
  [403, /billing/i, ['STORE_DENIED', 'the billing account of the project is disabled']],
  [403, /scope/i, ['STORE_DENIED', "the node's access scopes forbid it; use workload identity"]],
  [403, /storage\.objects\./, ['STORE_DENIED', 'access is denied; grant roles/storage.objectUser']],
  [404, /bucket does not exist/i, NO_BUCKET],
  [410, /^/, UPLOAD_LOST],
];

/** What a request addressed decides what its 404 means. Without this, it is the bucket. */
const MISSING = new WeakMap<object, Cause>();

/** For `catch`. */
export function missing(what: 'object' | 'upload'): (error: unknown) => never {
  return (error) => {
    if (error instanceof Error) MISSING.set(error, what === 'object' ? NO_OBJECT : UPLOAD_LOST);
    throw error;
  };
}

export function gcsFailure(what: string, error: unknown): StoreError {
  const { code, status = code } = error as { code?: unknown; status?: unknown };
  if (typeof status !== 'number') return storeFailure(what, byConnection(codeOf(error)), error);
  const message = messageOf(error);
  const known = CAUSES.find(([it, pattern]) => it === status && pattern.test(message))?.[2];
  const absent = status === 404 ? (MISSING.get(error as object) ?? NO_BUCKET) : null;
  return storeFailure(what, known ?? absent ?? byStatus(status) ?? byConnection(''), error);
}
