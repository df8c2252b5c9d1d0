/** Explains the failures of the AWS SDK. */
import { codeOf, messageOf } from '@radondb/runtime';
import {
  byConnection,
  byStatus,
  type Cause,
  DAMAGED,
  FULL,
  NO_BUCKET,
  NO_OBJECT,
  THROTTLED,
  UPLOAD_LOST,
} from './causes.ts';
import { StoreError } from './store.ts';

const EXPIRED: Cause = ['STORE_CREDENTIALS', 'the session token is invalid or has expired'];
const REGION: Cause = ['STORE_MISCONFIGURED', 'the bucket is in another region'];
const LOCKED: Cause = ['STORE_DENIED', 'a retention lock protects the object'];
const CAUSES: Readonly<Record<string, Cause>> = {
  NoSuchKey: NO_OBJECT,
  NoSuchVersion: NO_OBJECT,
  NoSuchBucket: NO_BUCKET,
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
  SlowDown: THROTTLED,
  BadDigest: DAMAGED,
  NoSuchUpload: UPLOAD_LOST,
};

/** @param what such as `write s3://bucket/key` */
export function s3Failure(what: string, error: unknown): StoreError {
  if (error instanceof StoreError) return error;
  const name = error instanceof Error ? error.name : '';
  const status = (error as { $metadata?: { httpStatusCode?: number } }).$metadata?.httpStatusCode;
  const [code, reason] =
    CAUSES[name] ?? byStatus(status) ?? byConnection(codeOf(error), 'check caSecret');
  const [line = ''] = messageOf(error).split('\n', 1);
  const detail = [name === 'Error' ? '' : name, line || codeOf(error)].filter(Boolean).join(': ');
  // The SDK's error is not kept as the cause, because it refers to the signed request.
  return new StoreError(code, `Cannot ${what}: ${reason} (${detail})`);
}
