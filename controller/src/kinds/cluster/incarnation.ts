/**
 * A cluster whose majority is lost begins anew from one member's disk, when a person or its policy has said so (ADR 49). Here: which incarnation its members are of, and
 * whether they may run. Whoever still runs is of the old one and could go on as a cluster of its own, so all of them end first, and only then the new
 * one is written down. Pure.
 */

import {
  type ClusterRecovery,
  nextIncarnation,
  possibleMembers,
  readersSetName,
  recordOf,
  statefulSetName,
} from '@radondb/api';
import type { KubeObject } from '@radondb/kube';
import { objectKey } from '@radondb/kube/clusters';
import type { Observation } from './observation.ts';
import { openPrimary } from './open-primary.ts';
import { isStillAsked, runningRecovery, whyTakenBack } from './operations/recovery-request.ts';
import { cutoverOf } from './restores.ts';

export interface Incarnation {
  readonly clusterId: string;
  /** The one that this incarnation began with; absent: it was not recovered, or nobody remembers. */
  readonly recovery?: ClusterRecovery;
  /** No pod of it may run. */
  readonly isHalted: boolean;
}

/** @param found as written down */
export function incarnationNow(
  observation: Observation,
  found: Pick<Incarnation, 'clusterId' | 'recovery'>,
): Incarnation {
  const { clusterId, recovery } = found;
  const isOver = isRecovered(observation, recovery);
  const known = { clusterId, ...(recovery === undefined || isOver ? {} : { recovery }) };
  const restore = restoreOrderOf(observation, clusterId);
  const order = restore ?? orderOf(observation);
  if (order === null || (restore === null && order.id === recovery?.id))
    return { ...known, isHalted: false };
  // It came back by itself, perhaps hours ago while nobody looked: there is nothing to recover any more.
  if (restore === null && openPrimary(observation) !== null) return { ...known, isHalted: false };
  // Written down while nobody runs, and nobody runs before it is seen to be written down.
  return hasStopped(observation)
    ? { clusterId: nextIncarnation(clusterId), recovery: order, isHalted: true }
    : { ...known, isHalted: true };
}

/** It has opened since, and that was told: an old copy of that member's volume must not begin it once more. */
function isRecovered(observation: Observation, recovery: ClusterRecovery | undefined): boolean {
  const { epoch = 0 } = openPrimary(observation)?.log ?? {};
  return (
    recovery !== undefined &&
    epoch > recovery.epoch &&
    runningRecovery(observation.cluster) === null
  );
}

/** A restore starts the next incarnation in the same way (B3), but from a cluster that serves. */
function restoreOrderOf(observation: Observation, clusterId: string): ClusterRecovery | null {
  const cutover = cutoverOf(observation, clusterId);
  if (cutover === null) return null;
  const { id, member, epoch, action } = cutover;
  return { id, member, epoch, restore: action };
}

/** The recovery that runs, and is still asked for. */
function orderOf(observation: Observation): ClusterRecovery | null {
  const { cluster } = observation;
  const record = runningRecovery(cluster);
  if (record === null || !isStillAsked(record, cluster)) return null;
  if (whyTakenBack(record, observation) !== null) return null;
  return { id: record.id, member: record.member ?? '', epoch: record.epoch ?? 0 };
}

function hasStopped({ cluster, objects }: Observation): boolean {
  const { name } = cluster.metadata;
  const sets = [statefulSetName(name), readersSetName(name)].map((set) =>
    objects.get(objectKey('StatefulSet', set)),
  );
  return (
    sets.every((set) => set === undefined || isEmpty(set)) &&
    possibleMembers(name).every((member) => !objects.has(objectKey('Pod', member)))
  );
}

/** Its controller has seen that it is to have no pods, and has none. */
function isEmpty(set: KubeObject): boolean {
  const status = recordOf(set['status']);
  return (
    recordOf(set['spec'])['replicas'] === 0 &&
    Number(status['replicas'] ?? 0) === 0 &&
    Number(status['observedGeneration'] ?? 0) >= (set.metadata.generation ?? 0)
  );
}
