/**
 * Claims that are created from a volume snapshot: that of the member that restores a new cluster,
 * and those of new members. They are created before the StatefulSet would create empty ones. Pure.
 */

import { claimName, readersSetName, recordOf, statefulSetName } from '@radondb/api';
import { objectKey } from '@radondb/kube/clusters';
import { type Action, EVENT_REASONS } from '../actions.ts';
import type { Observation, SnapshotSource } from '../observation.ts';
import { readConfig } from '../persisted-state.ts';
import type { ClusterModel } from '../resources/model.ts';
import { FROM_SNAPSHOT, snapshotSource, volumeClaim } from '../resources/volume-claim.ts';
import { isFromSnapshot } from './exact-size.ts';
import { bytesOf, isOutdated, volumeOf } from './volume.ts';

interface NewClaim {
  readonly member: string;
  readonly snapshot: SnapshotSource;
  readonly className: string | null;
}

export interface SnapshotClaims {
  /**
   * For `ClusterConfig`: the members whose claim is, or is about to be, created from a snapshot.
   */
  readonly members: readonly string[];
  /** Adds the creation of the claims to the actions that bring the objects up to date. */
  withClaims(actions: readonly Action[]): readonly Action[];
}

export function planSnapshotClaims(observation: Observation, model: ClusterModel): SnapshotClaims {
  const all = [...model.members, ...(model.readers?.members ?? [])].map(({ name }) => name);
  const volumes = all.flatMap((member) => volumeOf(observation, member) ?? []);
  const existing = volumes.filter(isFromSnapshot).map(({ member }) => member);
  const { bootstrapSnapshot: snapshot } = observation;
  // Retained claims would give the cluster the identity that the snapshot has too.
  const isRestore = snapshot !== undefined && volumes.length === 0 && model.clusterId === model.uid;
  const claims = isRestore
    ? 'name' in snapshot
      ? [{ member: all[0] ?? '', snapshot, className: model.storage.className }]
      : []
    : seeds(observation, model);
  const wanted = claims.map(({ member }) => member);
  const creations = claims.map((it) => creation(model, it));
  return {
    members: all.filter((member) => existing.includes(member) || wanted.includes(member)),
    withClaims(actions) {
      const [sets, others] = [actions.filter(isOfSet), actions.filter((it) => !isOfSet(it))];
      if (!isRestore) return claims.length === 0 ? actions : [...others, ...creations, ...sets];
      // Without the ConfigMap, a plan would take the number of members from this one claim.
      return readConfig(observation) === null ? others : [...others, ...creations];
    },
  };
}

function isOfSet(action: Action): boolean {
  return action.do === 'apply' && action.desired.resource.kind === 'StatefulSet';
}

/** The donor has a claim, so no member is ever seeded from a snapshot of its own. */
function seeds(observation: Observation, model: ClusterModel): readonly NewClaim[] {
  const { seed: snapshot, objects } = observation;
  const donor = snapshot && volumeOf(observation, snapshot.donor);
  const { size, className } = model.storage;
  if (!snapshot || !donor || model.temporaryMember !== undefined) return [];
  if (donor.isTerminating || isOutdated(donor, { size, storageClassName: className ?? undefined }))
    return [];
  const added = (set: string, part: Pick<ClusterModel, 'members' | 'running'> | null) => {
    const replicas = recordOf(objects.get(objectKey('StatefulSet', set))?.['spec'])['replicas'];
    return part?.members.slice(Number(replicas ?? 0), part.running) ?? [];
  };
  return [
    ...added(statefulSetName(model.name), model),
    ...added(readersSetName(model.name), model.readers),
  ]
    .filter(({ name }) => volumeOf(observation, name) === null)
    .map(({ name: member }) => ({ member, snapshot, className: donor.className ?? null }));
}

function creation(model: ClusterModel, { member, snapshot, className }: NewClaim): Action {
  const { name, size } = snapshot;
  const storage = bytesOf(size) > bytesOf(model.storage.size) ? size : model.storage.size;
  const { metadata, ...claim } = volumeClaim(model, member);
  const spec = {
    accessModes: ['ReadWriteOnce'],
    ...(className !== null && { storageClassName: className }),
    resources: { requests: { storage } },
    dataSource: snapshotSource(name),
  };
  const annotations = { ...metadata.annotations, [FROM_SNAPSHOT]: name };
  // The owner is applied later, so that `reclaimPolicy: Retain` can take it away again.
  const { ownerReferences: _owners, ...unowned } = metadata;
  const note = `Created the claim ${claimName(member)} from the VolumeSnapshot ${name}`;
  return {
    do: 'create-claim',
    snapshot: name,
    claim: { ...claim, metadata: { ...unowned, annotations }, spec },
    event: { type: 'Normal', reason: EVENT_REASONS.volumeFromSnapshot, action: 'Create', note },
  };
}
