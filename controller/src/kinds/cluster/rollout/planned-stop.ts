/**
 * A large buffer pool does not flush within a pod's grace period. A member therefore flushes before
 * the operator stops it, and gets a longer grace period for the pages that remain. Pure.
 */
import { type CompleteMysqlCluster, recordOf } from '@radondb/api';
import { objectKey } from '@radondb/kube/clusters';
import type { Action } from '../actions.ts';
import type { PodFacts } from '../facts/pods.ts';
import type { Observation } from '../observation.ts';
import type { DdlWait } from './ddl-wait.ts';
import type { RolloutStep } from './next-step.ts';

/** Random writes with doublewrite on a slow disk. The pod ends as soon as mysqld has exited. */
const SLOWEST_BYTES_PER_SECOND = 2 * 1024 ** 2;

export function afterFlush(observation: Observation, step: RolloutStep): RolloutStep {
  return (step.kind === 'delete' && waitForFlush(observation, [step.pod])) || step;
}

function waitForFlush({ reports }: Observation, pods: readonly PodFacts[]): RolloutStep | null {
  const flushing = pods
    .map(({ name }) => name)
    .filter((name) => reports.get(name)?.dirtyPages?.canFlush);
  if (flushing.length === 0) return null;
  return { kind: 'wait', why: `dirty pages are being flushed on ${flushing.join(', ')}`, flushing };
}

export function deletePod({ reports, objects }: Observation, { name, uid }: PodFacts): Action {
  const bytes = reports.get(name)?.dirtyPages?.bytes;
  if (bytes === undefined) return { do: 'delete-pod', name, uid };
  const own = recordOf(objects.get(objectKey('Pod', name))?.['spec'])[
    'terminationGracePeriodSeconds'
  ];
  const gracePeriodSeconds = Number(own ?? 0) + Math.ceil(bytes / SLOWEST_BYTES_PER_SECOND);
  return { do: 'delete-pod', name, uid, gracePeriodSeconds };
}

/** @param actions those that apply the objects, including StatefulSets without replicas */
export function planHibernation(
  observation: Observation,
  { spec }: CompleteMysqlCluster,
  pods: readonly PodFacts[],
  actions: readonly Action[],
  ddl: DdlWait | null,
): { readonly actions: readonly Action[]; readonly wait: RolloutStep | null } {
  const sets = actions.filter(
    (it) => it.do === 'apply' && it.desired.resource.kind === 'StatefulSet',
  );
  const others = actions.filter((it) => !sets.includes(it));
  const running = pods.filter((pod) => !pod.isTerminating);
  const isDirty = running.some(({ name }) => observation.reports.get(name)?.dirtyPages);
  if (spec.replicas > 0 || sets.length === 0) return { actions, wait: null };
  if (ddl !== null) return { actions: others, wait: { kind: 'wait', why: ddl.why } };
  if (!isDirty) return { actions, wait: null };
  const wait = waitForFlush(observation, running);
  if (wait !== null) return { actions: others, wait };
  // The first deletion sets the grace period, so it must precede that of the StatefulSet.
  return {
    actions: [...others, ...running.map((it) => deletePod(observation, it)), ...sets],
    wait,
  };
}
