import type { FieldProblem } from '../schema/field-problem.ts';
import { storesOverlap } from '../v1/backup-copy.ts';
import { credentialsSecretOf } from '../v1/backup-store.ts';
import type { ClusterBackupSpec } from '../v1/cluster-backup.ts';
import { checkStore } from './backup-store.ts';
import { invalid } from './problems.ts';

const FIELD = 'spec.backup.copy.store';

/** Members can delete from the first store, so nothing that they get may lead to the second. */
export function checkBackupCopy({ store, copy }: ClusterBackupSpec): readonly FieldProblem[] {
  if (copy === undefined) return [];
  const problems = checkStore(copy.store, FIELD);
  if (problems.length > 0) return problems;
  const refuse = (message: string): readonly FieldProblem[] => [invalid(FIELD, message)];
  if (store.volume !== undefined && store.volume.claimName === copy.store.volume?.claimName)
    return refuse('must not use the claim of spec.backup.store, which the members mount');
  if (storesOverlap(store, copy.store))
    return refuse('must not overlap spec.backup.store: use another bucket');
  const secret = credentialsSecretOf(copy.store);
  if (secret !== undefined && secret === credentialsSecretOf(store))
    return refuse('must not use the credentialsSecret of spec.backup.store, which the members get');
  return [];
}
