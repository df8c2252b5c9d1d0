import type { FieldProblem } from '../schema/field-problem.ts';
import {
  type BackupStoreSpec,
  IDENTITY_ENDPOINTS,
  ONE_STORE,
  STORE_KINDS,
} from '../v1/backup-store.ts';
import { forbidden, invalid } from './problems.ts';

/** @param field the path of the store in its object, such as `spec.backup.store` */
export function checkStore(store: BackupStoreSpec, field: string): readonly FieldProblem[] {
  if (STORE_KINDS.filter((kind) => store[kind] !== undefined).length !== 1)
    return [invalid(field, ONE_STORE)];
  for (const kind of ['azure', 'gcs'] as const) {
    const { endpoint, credentialsSecret } = store[kind] ?? {};
    const { pattern, message } = IDENTITY_ENDPOINTS[kind];
    if (credentialsSecret === undefined && endpoint?.match(pattern) === null)
      return [invalid(`${field}.${kind}.endpoint`, message)];
  }
  const { s3 } = store;
  if (s3?.kmsKeyId === undefined || s3.serverSideEncryption !== 'AES256') return [];
  const message = 'requires serverSideEncryption: aws:kms';
  return [forbidden(`${field}.s3.kmsKeyId`, message)];
}
