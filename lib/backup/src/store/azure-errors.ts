/** Explains the failures of the Azure SDK. */
import { codeOf } from '@radondb/runtime';
import {
  byConnection,
  byStatus,
  type Cause,
  DAMAGED,
  NO_OBJECT,
  storeFailure,
  THROTTLED,
  UPLOAD_LOST,
} from './causes.ts';
import type { StoreError } from './store.ts';

const REJECTED: Cause = [
  'STORE_CREDENTIALS',
  'the account key, SAS token or identity is wrong or has expired',
];
const NO_CONTAINER: Cause = ['STORE_MISCONFIGURED', 'the container does not exist'];
const ARCHIVED: Cause = ['STORE_DENIED', 'the blob is in the archive tier; rehydrate it'];
const CAUSES: Readonly<Record<string, Cause>> = {
  BlobNotFound: NO_OBJECT,
  ContainerNotFound: NO_CONTAINER,
  ContainerBeingDeleted: NO_CONTAINER,
  AccountIsDisabled: ['STORE_DENIED', 'the storage account is disabled'],
  AuthenticationFailed: REJECTED,
  InvalidAuthenticationInfo: REJECTED,
  AuthorizationFailure: [
    'STORE_DENIED',
    'access is denied; check the credentials and the network rules of the account',
  ],
  AuthorizationPermissionMismatch: [
    'STORE_DENIED',
    'access is denied; an identity needs the role Storage Blob Data Contributor, and a SAS token the permissions rwdl',
  ],
  KeyBasedAuthenticationNotPermitted: [
    'STORE_DENIED',
    'the account does not allow shared keys; use workload identity',
  ],
  BlobImmutableDueToPolicy: ['STORE_DENIED', 'an immutability policy protects the blob'],
  BlobImmutableDueToLegalHold: ['STORE_DENIED', 'a legal hold protects the blob'],
  SnapshotsPresent: ['STORE_DENIED', 'the blob has snapshots'],
  LeaseIdMissing: ['STORE_DENIED', 'the blob is leased'],
  BlobArchived: ARCHIVED,
  BlobBeingRehydrated: ARCHIVED,
  ServerBusy: THROTTLED,
  Md5Mismatch: DAMAGED,
  InvalidBlockList: UPLOAD_LOST,
  ConditionNotMet: ['STORE_UNAVAILABLE', 'the blob was replaced while it was being read'],
  ENOTFOUND: ['STORE_UNAVAILABLE', 'the host name cannot be resolved; check the account name'],
};

export function azureFailure(what: string, error: unknown): StoreError {
  const { statusCode, details } = error as {
    statusCode?: number;
    details?: { errorCode?: string };
  };
  const code = details?.errorCode ?? codeOf(error);
  return storeFailure(what, CAUSES[code] ?? byStatus(statusCode) ?? byConnection(code), error);
}
