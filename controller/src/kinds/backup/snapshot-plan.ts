/**
 * The steps of a Backup with `spec.snapshot` that need no Job. Pure.
 *
 * The VolumeSnapshot is named in the status before it is created. Once it is ready, a Job reads
 * what it contains, as `planBackup` decides.
 */
import { isSameLineage, parseDurationMs } from '@radondb/api';
import { idOfSnapshot, type JobFailureReason, type JobTask } from '@radondb/api/backup';
import {
  type BackupSchedule,
  type BackupStatus,
  DEFAULT_KEEP,
  SCHEDULE_LABEL,
  VERIFY_ANNOTATION,
} from '@radondb/api/v1';
import { copyTimeMs } from '../cluster/storage/volume.ts';
import { isSnapshot, isUsable, type StoredBackup, taskOf } from '../stored-backups.ts';
import type { JobRun } from './job-run.ts';
import { type Outcome, outcomeOf } from './outcome.ts';
import { BACKUP_EVENT_REASONS } from './reasons.ts';
import { type SourceCluster, whyNoStore, whyNotAvailable } from './source-cluster.ts';

const TAKEN_WITHIN_MS = 10 * 60_000;
/** A provider may copy the whole volume to its object store before a first snapshot is ready. */
const READY_WITHIN_MS = 12 * 3_600_000;
/** That upload runs in the background, and can be this much slower than a copy. */
const UPLOAD_FACTOR = 5;

export type SnapshotState =
  | { readonly is: 'missing' | 'ready' }
  | { readonly is: 'requested' | 'taken'; readonly error?: string };

export interface SnapshotObservation {
  readonly nowMs: number;
  readonly backup: StoredBackup;
  readonly cluster: SourceCluster | null;
  readonly run: JobRun;
  /** The state of the VolumeSnapshot in `status.snapshot`. */
  readonly snapshot: SnapshotState;
}

export type SnapshotStep =
  | { readonly do: 'choose-donor' | 'create' }
  | { readonly do: 'wait'; readonly status: BackupStatus; readonly message: string }
  | ({ readonly do: 'record' } & Outcome);

/** Returns null if the snapshot needs no step, so that `planBackup` decides. */
export function planSnapshot(seen: SnapshotObservation): SnapshotStep | null {
  const { backup, cluster, run, nowMs } = seen;
  const { status = {} } = backup;
  const task = taskOf(backup);
  if (!isSnapshot(backup) || task === 'delete' || run.state === 'running' || run.state === 'ended')
    return null;
  if (status.id !== undefined) return followSnapshot(seen);
  if (task !== 'backup') return null;
  if (status.snapshot === undefined) {
    const isLater = Date.parse(status.retry?.at ?? '') > nowMs;
    const why =
      whyNoStore(backup.spec.clusterRef.name, cluster) ??
      (cluster && whyNotAvailable(cluster, nowMs));
    return isLater || why !== null ? null : { do: 'choose-donor' };
  }
  return awaitSnapshot(seen, status.snapshot.name);
}

function awaitSnapshot(seen: SnapshotObservation, name: string): SnapshotStep | null {
  const { backup, snapshot, nowMs } = seen;
  const { status = {} } = backup;
  const about = `The VolumeSnapshot ${name}`;
  const wasTaken = status.consistentAt !== undefined;
  if (snapshot.is === 'missing' && wasTaken)
    return failed(seen, 'SnapshotUnusable', `${about} was deleted before the backup was complete.`);
  // The driver's own time can be rounded down, and this must not be earlier than any commit in it.
  if (!wasTaken && (snapshot.is === 'taken' || snapshot.is === 'ready')) {
    const taken = { ...status, consistentAt: new Date(nowMs).toISOString() };
    return { do: 'wait', status: taken, message: `${about} has been taken.` };
  }
  if (snapshot.is === 'ready') return null;
  const error = 'error' in snapshot ? snapshot.error : undefined;
  const copyMs = error === undefined ? copyTimeMs(status.snapshot?.size ?? '0') : 0;
  const late = whyLate(nowMs - Date.parse(status.startedAt ?? ''), wasTaken, copyMs);
  if (late !== null) {
    const why = error ?? 'Check the snapshot controller and the CSI driver.';
    return failed(seen, 'SnapshotFailed', `${about} ${late}. ${why}`);
  }
  if (snapshot.is === 'missing') return { do: 'create' };
  return { do: 'wait', status, message: `${about} is not ready yet. ${error ?? ''}`.trim() };
}

/** What the Job is asked to do once the snapshot is ready. */
export function snapshotTask({ metadata, spec, status = {} }: StoredBackup): JobTask {
  const { snapshot: { name = '' } = {}, donor = '', startedAt = '', consistentAt = '' } = status;
  const id = idOfSnapshot(spec.clusterRef.name, name);
  const owner = { name: metadata.name, uid: metadata.uid };
  return { kind: 'snapshot', id, snapshot: name, owner, donor, startedAt, consistentAt };
}

/** Ends the attempt as a failed Job would. */
export function failed(
  { backup, nowMs }: Pick<SnapshotObservation, 'backup' | 'nowMs'>,
  reason: JobFailureReason,
  message: string,
): SnapshotStep {
  const job = { name: '', task: 'backup', request: '' } as const;
  const result = { failure: { reason, message } };
  return { do: 'record', ...outcomeOf(backup.status ?? {}, job, result, nowMs) };
}

/** A complete Backup has a failed verification for as long as its snapshot is absent or broken. */
function followSnapshot({ backup, snapshot, nowMs }: SnapshotObservation): SnapshotStep | null {
  const { verification: before, ...unverified } = backup.status ?? {};
  const about = `The VolumeSnapshot ${unverified.snapshot?.name} `;
  const wasLost = before?.message.startsWith(about) === true;
  if (snapshot.is === 'ready')
    return wasLost ? { do: 'record', status: unverified, events: [] } : null;
  const error = 'error' in snapshot ? snapshot.error : undefined;
  if (snapshot.is !== 'missing' && error === undefined) return null;
  const problem = about + (error === undefined ? 'no longer exists.' : `cannot be used: ${error}`);
  // Damage that a verification has found must outlast the return of the snapshot.
  const message = before?.outcome === 'Failed' && !wasLost ? before.message : problem;
  if (before?.message === message && taskOf(backup) === null) return null;
  const { job: _job, progress: _progress, retry: _retry, ...status } = unverified;
  const request = backup.metadata.annotations?.[VERIFY_ANNOTATION] ?? '';
  const at = new Date(nowMs).toISOString();
  return {
    do: 'record',
    status: { ...status, verification: { outcome: 'Failed', message, at, request } },
    events: [{ type: 'Warning', reason: BACKUP_EVENT_REASONS.verificationFailed, note: problem }],
  };
}

/**
 * The snapshots that their schedule no longer keeps. Deleting such a Backup deletes its snapshot.
 * @param backups oldest first
 * @param scheduleOf undefined unless the schedule exists and is valid
 */
export function expiredSnapshots(
  backups: readonly StoredBackup[],
  scheduleOf: (name: string) => BackupSchedule | undefined,
  nowMs: number,
): readonly StoredBackup[] {
  const stored = backups.filter(
    ({ metadata, spec, status }) =>
      status?.id !== undefined &&
      status.snapshot !== undefined &&
      spec.reclaimPolicy === 'Delete' &&
      metadata.deletionTimestamp === undefined,
  );
  // B8: the clock of the API server, which has dated the newest Backup, must agree.
  const agreedMs = Math.min(
    nowMs,
    Date.parse(backups.at(-1)?.metadata.creationTimestamp ?? '') || nowMs,
  );
  const nameOf = ({ metadata }: StoredBackup) => metadata.labels?.[SCHEDULE_LABEL];
  return [...new Set(stored.map(nameOf))].flatMap((name) => {
    const own = stored.filter((it) => nameOf(it) === name);
    const schedule = name === undefined ? undefined : scheduleOf(name);
    if (schedule === undefined) return [];
    const keep = { ...DEFAULT_KEEP, ...schedule.spec.keep };
    // A snapshot that has failed its verification, or may yet fail it, displaces no good one.
    const good = own.filter((it) => isUsable(it) && taskOf(it) === null);
    // A replaced history stays restorable, and this may be its only backup.
    const ofEachHistory = good.map(({ status }) =>
      good.findLast((it) => isSameLineage(it.status?.timeline ?? '', status?.timeline ?? '')),
    );
    const kept = new Set([...own.slice(-keep.last), ...good.slice(-keep.last), ...ofEachHistory]);
    const sinceMs = agreedMs - parseDurationMs(keep.for);
    return own.filter((it) => !kept.has(it) && Date.parse(it.status?.consistentAt ?? '') < sinceMs);
  });
}

/** Both limits grow with the volume, because some drivers copy it before they report anything. */
function whyLate(passedMs: number, wasTaken: boolean, copyMs: number): string | null {
  const withinMs = wasTaken
    ? Math.max(READY_WITHIN_MS, UPLOAD_FACTOR * copyMs)
    : Math.max(TAKEN_WITHIN_MS, copyMs);
  if (!(passedMs > withinMs)) return null;
  return wasTaken
    ? `was not ready within ${Math.round(withinMs / 3_600_000)} hours`
    : `was not taken within ${Math.round(withinMs / 60_000)} minutes`;
}
