import type { FieldProblem } from '../schema/field-problem.ts';
import type { BackupStoreSpec } from '../v1/backup-store.ts';

/** @param field the path of the store in its object, such as `spec.backup.store` */
export function checkStore(
  { s3, volume }: BackupStoreSpec,
  field: string,
): readonly FieldProblem[] {
  if ((s3 === undefined) === (volume === undefined)) {
    const message = 'must have exactly one of s3 and volume';
    return [{ field, reason: 'FieldValueInvalid', message }];
  }
  if (s3?.kmsKeyId === undefined || s3.serverSideEncryption !== 'AES256') return [];
  const message = 'requires serverSideEncryption: aws:kms';
  return [{ field: `${field}.s3.kmsKeyId`, reason: 'FieldValueForbidden', message }];
}
