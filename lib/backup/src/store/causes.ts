/** The causes of failure that all object stores share. */
import { codeOf, messageOf } from '@radondb/runtime';
import { StoreError, type StoreErrorCode } from './store.ts';

export type Cause = readonly [code: StoreErrorCode, reason: string];

export const NO_OBJECT: Cause = ['STORE_NOT_FOUND', 'the object does not exist'];
export const NO_BUCKET: Cause = ['STORE_MISCONFIGURED', 'the bucket does not exist'];
export const FULL: Cause = ['STORE_FULL', 'the store is full or its quota is exhausted'];
export const THROTTLED: Cause = ['STORE_UNAVAILABLE', 'the store is throttling requests'];
export const DAMAGED: Cause = ['STORE_UNAVAILABLE', 'the data was damaged in transit'];
export const UPLOAD_LOST: Cause = ['STORE_UNAVAILABLE', 'the upload was aborted in the store'];

/** The SDK's error is not kept as the cause, because it refers to the signed request. */
export function storeFailure(what: string, [code, reason]: Cause, error: unknown): StoreError {
  // The query of a URL can hold a SAS token or the ID of an upload session.
  const [line = ''] = messageOf(error).replaceAll(/\?\S+/g, '').split('\n', 1);
  const detail = line.trim() || codeOf(error);
  return new StoreError(code, `Cannot ${what}: ${reason}${detail && ` (${detail})`}`);
}

export function byStatus(status: number | undefined): Cause | null {
  if (status === undefined || status < 300) return null;
  if (status === 507) return FULL;
  if (status === 429) return THROTTLED;
  if (status === 401 || status === 403) return ['STORE_DENIED', 'access is denied'];
  const isTransient = status === 408 || (status >= 500 && status !== 501);
  return isTransient
    ? ['STORE_UNAVAILABLE', `the store is unavailable, HTTP ${status}`]
    : ['STORE_MISCONFIGURED', `the store rejected the request with HTTP ${status}`];
}

/** @param advice what to do about a certificate that is not trusted */
export function byConnection(code: string, advice = 'check the endpoint'): Cause {
  if (/CERT|SELF_SIGNED|UNABLE_TO_VERIFY/.test(code)) {
    return ['STORE_MISCONFIGURED', `the store's TLS certificate is not trusted; ${advice}`];
  }
  if (code === 'EPROTO') return ['STORE_MISCONFIGURED', 'the endpoint does not speak TLS'];
  return ['STORE_UNAVAILABLE', 'the store is unreachable or does not answer'];
}
