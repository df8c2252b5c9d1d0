/** Sizes the working volume of a Backup by the data, up to the size of a member's volume. Pure. */
import { recordOf } from '@radondb/api';
import { volumeSizeOf } from '@radondb/api/status';
import type { KubeObject } from '@radondb/kube';
import { roomFor } from '../cluster/storage/fit.ts';
import { bytesOf, GIB, sizeText } from '../cluster/storage/volume.ts';
import type { BackupObservation } from './observation.ts';
import type { ProofObservation } from './proof.ts';
import { BACKUP_REASONS } from './reasons.ts';
import type { SourceCluster } from './source-cluster.ts';

/** Some providers refuse smaller volumes. */
const MIN_BYTES = 20 * GIB;
/** A proof restores an earlier backup, and a wrong estimate must not fail a Job every night. */
const EARLIER_BACKUPS = 7;
/** MySQL reports a full volume in many ways, and a Job can mistake them for damage. */
const NO_ROOM = /\b(is|became) full\b|no space left|\berr(or|no):? 28\b|file write failure/i;

/** The volume holds one copy at a time. A replay makes that copy as large as the current data. */
export function workVolumeSize({ backup, backups }: ProofObservation, { object }: SourceCluster) {
  const [full, dataSize] = [volumeSizeOf(object), object.status?.storage?.dataSize];
  const index = backups.findIndex(({ metadata }) => metadata.uid === backup.metadata.uid);
  const recent = [...backups.slice(0, index).slice(-EARLIER_BACKUPS), backup];
  if (dataSize === undefined || recent.some(({ status }) => status?.needsFullVolume)) return full;
  const largest = Math.max(bytesOf(dataSize), ...recent.map(({ status }) => status?.bytes ?? 0));
  const bytes = Math.max(MIN_BYTES, roomFor(largest));
  return bytes < bytesOf(full) ? sizeText(bytes) : full;
}

export function isSmallerThan(claim: KubeObject, size: string): boolean {
  const { storage } = recordOf(recordOf(recordOf(claim['spec'])['resources'])['requests']);
  return bytesOf(String(storage)) < bytesOf(size);
}

/** Repeats a Job with a member's size if the smaller size of its claim may have made it fail. */
export function withSizeCorrected(seen: BackupObservation, claim?: KubeObject): BackupObservation {
  const { backup, cluster, run } = seen;
  const { retry: _attempts, ...status } = backup.status ?? {};
  if (run.state !== 'ended' || !cluster || !claim) return seen;
  const size = volumeSizeOf(cluster.object);
  if (status.needsFullVolume || run.result.backup || !isSmallerThan(claim, size)) return seen;
  const { verification, proof, ...result } = run.result;
  const { reason = 'JobFailed', message = (verification ?? proof)?.message } = result.failure ?? {};
  const lacksRoom =
    reason === 'JobFailed' ? NO_ROOM.test(message ?? '') : reason === 'VolumeTooSmall';
  // A pod that waits for a node, or for free storage, would fit even less with a larger volume.
  const isUnbound = recordOf(claim['status'])['phase'] !== 'Bound' && /volume/i.test(message ?? '');
  if (!lacksRoom && !(reason === BACKUP_REASONS.jobNotStarted && isUnbound)) return seen;
  const failure = {
    reason: lacksRoom ? 'JobFailed' : reason,
    message: `The next attempt gets a volume of ${size}. ${message}`,
  };
  return {
    ...seen,
    backup: { ...backup, status: { ...status, needsFullVolume: true } },
    run: { ...run, result: { ...result, failure } },
  };
}
