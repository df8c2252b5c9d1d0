/**
 * Validates a spec against the existing resources. Unlike the webhook, the controller does not have
 * the previous spec.
 */

import { authoritySecretName, type CompleteMysqlCluster, type FieldProblem } from '@radondb/api';
import { checkNoDowngrade } from '@radondb/api/validate';
import { objectKey } from '@radondb/kube/clusters';
import { checkPasswords } from './internal-passwords.ts';
import type { Kept } from './kept.ts';
import { nonTerminatingNames, type Observation } from './observation.ts';
import { checkKeptSites } from './plan-sites.ts';
import { checkUndoCopies } from './restores.ts';
import { checkRetainedSeries } from './upgrade/retained.ts';

export function keptProblems(
  observation: Observation,
  cluster: CompleteMysqlCluster,
  kept: Kept | null,
): readonly FieldProblem[] {
  if (kept === null) return [];
  const { spec } = cluster;
  const ofSeries = [
    ...(kept.version === null ? [] : checkNoDowngrade(kept.version, spec.mysql.version)),
    ...checkRetainedSeries(observation, spec.mysql.version),
  ];
  // A separation replaces the Secrets and the configuration while no mysqld runs.
  if ((kept.separation?.step ?? 'open') !== 'open') return ofSeries;
  return [
    ...ofSeries,
    ...checkPasswords(observation, spec.replicas),
    ...checkUndoCopies(observation, spec.replicas),
    ...checkAuthority(observation, spec.replicas),
    ...checkKeptSites(observation, cluster),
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
