/** Builds the request that the Job of a Backup executes. Pure. */
import { readQuantity } from '@radondb/api';
import { FOUND_TOGETHER, type JobTask } from '@radondb/api/backup';
import type { BackupTask } from '@radondb/api/v1';
import { isSnapshot } from '../stored-backups.ts';
import { adoptedAlong } from './adopted-along.ts';
import { housekeepingOf, keeperOfObject } from './housekeeping.ts';
import type { JobInput } from './job.ts';
import { isSearching } from './moved.ts';
import type { BackupObservation } from './observation.ts';
import { readOrigin } from './origin.ts';
import { proofTurn } from './proof.ts';
import { inCurrentTimeline } from './protection.ts';
import { snapshotTask } from './snapshot-plan.ts';

/** Returns null if the cluster that the task needs is gone. */
export function jobRequest(seen: BackupObservation, task: BackupTask): JobInput['request'] | null {
  const { metadata, spec, status = {} } = seen.backup;
  const { store } = isSearching(status) ? (seen.cluster?.spec.backup ?? {}) : status;
  const { timeline: clusterId } = status;
  const jobTask = jobTaskOf(seen, task);
  if (store === undefined || clusterId === undefined || jobTask === null) return null;
  // The namespace is the object's own, whatever its spec and status say.
  const timeline = { namespace: metadata.namespace ?? '', name: spec.clusterRef.name, clusterId };
  return { store, timeline, task: jobTask };
}

function findTask(seen: BackupObservation): JobTask {
  const { backup } = seen;
  const others = isSearching(backup.status ?? {})
    ? []
    : adoptedAlong(seen).slice(0, FOUND_TOGETHER);
  const id = backup.status?.id ?? readOrigin(backup)?.result.id;
  return {
    kind: 'find',
    uid: backup.status?.adopted?.uid ?? backup.metadata.uid,
    ...(id && { id }),
    ...(others.length > 0 && { others: others.map(({ wanted }) => wanted) }),
  };
}

function jobTaskOf(seen: BackupObservation, task: BackupTask): JobTask | null {
  const { backup, cluster } = seen;
  const { metadata, status: { id = '' } = {} } = backup;
  if (task === 'delete') {
    const timelineEnded = cluster === null || inCurrentTimeline(cluster, [backup]).length === 0;
    return { kind: task, id, timelineEnded };
  }
  if (task === 'find') return cluster && findTask(seen);
  const forProof = proofTurn(seen) !== 'none' && { forProof: true };
  if (task === 'verify')
    return cluster && { kind: task, id, ...(isSnapshot(backup) ? { isSnapshot: true } : forProof) };
  const settings = cluster?.spec.backup;
  if (settings === undefined) return null;
  if (task === 'prove') return { kind: task, id };
  if (task === 'retain') return { kind: task, ...housekeepingOf(seen) };
  if (isSnapshot(backup)) return snapshotTask(backup);
  const bandwidth = readQuantity(settings.job?.maxBandwidth ?? '');
  return {
    kind: task,
    owner: { name: metadata.name, uid: metadata.uid },
    keeper: keeperOfObject(backup),
    // A second Job verifies, so the backup is recorded as soon as it is stored.
    verify: false,
    ...(bandwidth !== null && { maxBytesPerSecond: Math.floor(bandwidth) }),
    ...housekeepingOf(seen),
  };
}
