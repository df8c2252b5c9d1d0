/** Keeps a rollout within the voters' PodDisruptionBudget, which also counts evictions. Pure. */
import { isReaderName, recordOf, statefulSetName } from '@radondb/api';
import type { ClusterView } from '@radondb/api/status';
import { objectKey } from '@radondb/kube/clusters';
import { POD_DISRUPTION_BUDGETS } from '@radondb/kube/resources';
import type { PodFacts } from '../facts/pods.ts';
import type { Observation } from '../observation.ts';
import type { ClusterModel } from '../resources/model.ts';
import type { RolloutStep } from './next-step.ts';

/**
 * As with an eviction, a pod that is not ready costs nothing. A budget whose status nothing has
 * computed, as in a local cluster, expects no pods and holds nothing up.
 *
 * @param outdated the pods that still have to be restarted
 */
export function withinBudget(
  { cluster, objects }: Observation,
  step: RolloutStep,
  outdated: readonly PodFacts[],
): RolloutStep {
  const { name } = cluster.metadata;
  if (step.kind !== 'delete' || isReaderName(name, step.pod.name)) return step;
  const budget = objects.get(objectKey(POD_DISRUPTION_BUDGETS.kind, statefulSetName(name)));
  const { disruptionsAllowed, expectedPods } = recordOf(budget?.['status']);
  if (disruptionsAllowed !== 0 || expectedPods === 0) return step;
  // If the budget is used up by a pod that only this rollout can repair, waiting would never end.
  const voters = outdated.filter((pod) => !isReaderName(name, pod.name));
  if (voters.some((pod) => pod.isReady !== true)) return step;
  return { kind: 'wait', why: `the PodDisruptionBudget ${name} allows no disruption` };
}

/**
 * Lagging voters normally use up the budget, but their pods are ready while they are the read
 * fallback.
 */
export function hidesLag(
  { ha: { readFallback, maxLagMs } }: ClusterModel,
  { log, members }: ClusterView,
): boolean {
  const replicas = log?.voters.filter((name) => name !== log.primary) ?? [];
  const lags = (name: string): boolean => (members.get(name)?.mysql?.lagMs ?? 0) > maxLagMs;
  return readFallback === 'replica' && replicas.length > 0 && replicas.every(lags);
}
