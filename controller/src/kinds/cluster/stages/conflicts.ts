/**
 * Validates a spec against the existing resources. Unlike the webhook, the controller does not have
 * the previous spec.
 */

import { authoritySecretName, type CompleteMysqlCluster, type FieldProblem } from '@radondb/api';
import { checkNoDowngrade } from '@radondb/api/validate';
import { objectKey } from '@radondb/kube/clusters';
import { nonTerminatingNames, type Observation } from '../observation.ts';
import type { PersistedState } from '../persisted-state.ts';
import { checkUndoCopies } from '../restore/in-place.ts';
import { checkPasswords } from '../secrets/internal-passwords.ts';
import { checkPersistedSites } from '../sites/plan.ts';
import { checkRetainedSeries } from '../upgrade/retained.ts';

export function conflictsWithState(
  observation: Observation,
  cluster: CompleteMysqlCluster,
  persisted: PersistedState | null,
): readonly FieldProblem[] {
  if (persisted === null) return [];
  const { spec } = cluster;
  const ofSeries = [
    ...(persisted.version === null ? [] : checkNoDowngrade(persisted.version, spec.mysql.version)),
    ...checkRetainedSeries(observation, spec.mysql.version),
  ];
  // A separation replaces the Secrets and the configuration while no mysqld runs.
  if ((persisted.separation?.step ?? 'open') !== 'open') return ofSeries;
  return [
    ...ofSeries,
    ...checkPasswords(observation, spec.replicas),
    ...checkUndoCopies(observation, spec.replicas),
    ...checkAuthority(observation, spec.replicas),
    ...checkPersistedSites(observation, cluster),
  ];
}

/** The running members would reject a member that restarts with a certificate of a new CA. */
function checkAuthority(observation: Observation, replicas: number): readonly FieldProblem[] {
  const secret = authoritySecretName(observation.cluster.metadata.name);
  const isUsed = replicas > 0 && nonTerminatingNames(observation, 'Pod').length > 0;
  if (!isUsed || observation.objects.has(objectKey('Secret', secret))) return [];
  return [
    {
      field: `Secret ${secret}`,
      reason: 'FieldValueRequired',
      message:
        'is missing, and running members trust no other CA: restore it from a backup, with its labels, or stop all members with spec.replicas: 0; new certificates are then issued, and the members can be started again',
    },
  ];
}
