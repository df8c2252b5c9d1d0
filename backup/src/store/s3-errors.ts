/** Explains the failures of the AWS SDK. */
import { codeOf, messageOf } from '@radondb/runtime';
import { StoreError, type StoreErrorCode } from './store.ts';

type Cause = readonly [StoreErrorCode, string];

const EXPIRED: Cause = ['STORE_CREDENTIALS', 'the session token is invalid or has expired'];
const REGION: Cause = ['STORE_MISCONFIGURED', 'the bucket is in another region'];
const FULL: Cause = ['STORE_FULL', 'the store is full or its quota is exhausted'];
const LOCKED: Cause = ['STORE_DENIED', 'a retention lock protects the object'];
const CAUSES: Readonly<Record<string, Cause>> = {
  NoSuchKey: ['STORE_NOT_FOUND', 'the object does not exist'],
  NoSuchBucket: ['STORE_MISCONFIGURED', 'the bucket does not exist'],
  PermanentRedirect: REGION,
  AuthorizationHeaderMalformed: REGION,
  InvalidAccessKeyId: ['STORE_CREDENTIALS', 'the store does not know the access key ID'],
  SignatureDoesNotMatch: ['STORE_CREDENTIALS', 'the secret access key is wrong'],
  ExpiredToken: EXPIRED,
  InvalidToken: EXPIRED,
  CredentialsProviderError: [
    'STORE_CREDENTIALS',
    'the pod has no workload identity, and no credentialsSecret is set',
  ],
  InvalidObjectState: ['STORE_DENIED', 'the object is in a cold storage class'],
  // Cloudflare R2 and Alibaba Cloud OSS send these with HTTP 409.
  ObjectLockedByBucketPolicy: LOCKED,
  FileImmutable: LOCKED,
  SecondLevelDomainForbidden: [
    'STORE_MISCONFIGURED',
    'the store needs the bucket in the host name; set s3.pathStyle: false',
  ],
  XMinioStorageFull: FULL,
  XMinioAdminBucketQuotaExceeded: FULL,
  QuotaExceeded: FULL,
  RequestTimeTooSkewed: ['STORE_UNAVAILABLE', "this node's clock differs from the store's"],
  RequestTimeout: ['STORE_UNAVAILABLE', 'the request was too slow'],
  BadDigest: ['STORE_UNAVAILABLE', 'the data was damaged in transit'],
  NoSuchUpload: ['STORE_UNAVAILABLE', 'the upload was aborted in the store'],
};

/** @param what such as `write s3://bucket/key` */
export function s3Failure(what: string, error: unknown): StoreError {
  if (error instanceof StoreError) return error;
  const name = error instanceof Error ? error.name : '';
  const status = (error as { $metadata?: { httpStatusCode?: number } }).$metadata?.httpStatusCode;
  const [code, reason] = CAUSES[name] ?? byStatus(status) ?? byConnection(codeOf(error));
  const [line = ''] = messageOf(error).split('\n', 1);
  const detail = [name === 'Error' ? '' : name, line || codeOf(error)].filter(Boolean).join(': ');
  // The SDK's error is not kept as the cause, because it refers to the signed request.
  return new StoreError(code, `Cannot ${what}: ${reason} (${detail})`);
}

function byStatus(status: number | undefined): Cause | null {
  if (status === undefined || status < 300) return null;
  if (status === 507) return FULL;
  if (status === 401 || status === 403) return ['STORE_DENIED', 'access is denied'];
  const isTransient = status === 408 || status === 429 || (status >= 500 && status !== 501);
  return isTransient
    ? ['STORE_UNAVAILABLE', `the store is unavailable, HTTP ${status}`]
    : ['STORE_MISCONFIGURED', `the store rejected the request with HTTP ${status}`];
}

function byConnection(code: string): Cause {
  if (/CERT|SELF_SIGNED|UNABLE_TO_VERIFY/.test(code)) {
    return ['STORE_MISCONFIGURED', "the store's TLS certificate is not trusted; check caSecret"];
  }
  if (code === 'EPROTO') return ['STORE_MISCONFIGURED', 'the endpoint does not speak TLS'];
  return ['STORE_UNAVAILABLE', 'the store is unreachable or does not answer'];
}
