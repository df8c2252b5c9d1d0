/**
 * Decides when a cluster gets a new `clusterId`. A recovery from a lost majority (ADR 49) or a
 * restore starts a new incarnation of the cluster from a single member's data. Pure.
 *
 * A member of the old incarnation that kept running could act as a separate cluster. So all members
 * stop first, and only then is the new `clusterId` written to the ConfigMap.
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
import { openPrimary } from './facts/open-primary.ts';
import type { Observation } from './observation.ts';
import { isStillRequested, runningRecovery, whyCanceled } from './operations/recovery-request.ts';
import { cutoverOf } from './restore/in-place.ts';

export interface ClusterIdentity {
  readonly clusterId: string;
  /** The recovery that started this incarnation. It is removed once the recovery has finished. */
  readonly recovery?: ClusterRecovery;
  /** No member may run. */
  readonly isHalted: boolean;
}

/** @param found the stored incarnation */
export function currentIdentity(
  observation: Observation,
  found: Pick<ClusterIdentity, 'clusterId' | 'recovery'>,
): ClusterIdentity {
  const { clusterId, recovery } = found;
  const isOver = isRecovered(observation, recovery);
  const known = { clusterId, ...(recovery === undefined || isOver ? {} : { recovery }) };
  const restore = restoreOrderOf(observation, clusterId);
  const order = restore ?? orderOf(observation);
  if (order === null || (restore === null && order.id === recovery?.id))
    return { ...known, isHalted: false };
  // A primary was elected after all, perhaps while the controller was down, so no recovery is
  // needed.
  if (restore === null && openPrimary(observation) !== null) return { ...known, isHalted: false };
  // The members stay stopped until a later reconcile has read the new incarnation back.
  return hasStopped(observation)
    ? { clusterId: nextIncarnation(clusterId), recovery: order, isHalted: true }
    : { ...known, isHalted: true };
}

/**
 * Whether a primary has opened since the recovery, and the operation has ended. The record is then
 * removed, so that an old copy of the member's volume cannot repeat the recovery.
 */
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

/** The running recovery, unless it has been withdrawn. */
function orderOf(observation: Observation): ClusterRecovery | null {
  const { cluster } = observation;
  const record = runningRecovery(cluster);
  if (record === null || !isStillRequested(record, cluster)) return null;
  if (whyCanceled(record, observation) !== null) return null;
  const { id, member = '', epoch = 0, acceptedAt } = record;
  return { id, member, epoch, ...(acceptedAt !== undefined && { acceptsLostXa: true }) };
}

export function hasStopped({ cluster, objects }: Observation): boolean {
  const { name } = cluster.metadata;
  const sets = [statefulSetName(name), readersSetName(name)].map((set) =>
    objects.get(objectKey('StatefulSet', set)),
  );
  return (
    sets.every((set) => set === undefined || isEmpty(set)) &&
    possibleMembers(name).every((member) => !objects.has(objectKey('Pod', member)))
  );
}

/** Whether the StatefulSet controller has observed `replicas: 0` and reports no pods. */
function isEmpty(set: KubeObject): boolean {
  const status = recordOf(set['status']);
  return (
    recordOf(set['spec'])['replicas'] === 0 &&
    Number(status['replicas'] ?? 0) === 0 &&
    Number(status['observedGeneration'] ?? 0) >= (set.metadata.generation ?? 0)
  );
}
