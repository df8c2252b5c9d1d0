/** Chooses the next Job of a Backup that has no Job, and records the Job in the status. Pure. */
import { type BackupStatus, type BackupTask, VERIFY_ANNOTATION } from '@radondb/api/v1';
import type { Verdict } from '../accounts/verdict.ts';
import {
  isSamePlace,
  isSnapshot,
  isUnfinished,
  type StoredBackup,
  taskOf,
} from '../stored-backups.ts';
import { whyHistoryUnknown } from './history-check.ts';
import { housekeepingDigest, housekeepingDueMs } from './housekeeping.ts';
import { describeResources, jobNameOf } from './job.ts';
import { isSearchDue, searchOf } from './moved.ts';
import type { BackupObservation } from './observation.ts';
import { firstInLine, GRACE_SECONDS, secondsOfJob } from './postponed.ts';
import { proofTurn } from './proof.ts';
import { BACKUP_REASONS as R } from './reasons.ts';
import { whyNoStore, whyNotAvailable } from './source-cluster.ts';

/** Returns the status with the next Job in it, or the same status and what the Backup waits for. */
export function planNextJob(
  seen: BackupObservation,
  status: BackupStatus,
): { readonly status: BackupStatus; readonly waiting?: Verdict<string> } {
  const jobs = (status.jobs ?? 0) + 1;
  const name = jobNameOf(seen.backup, jobs);
  if (maySearch(seen)) {
    const job = { name, task: 'find', request: '' } as const;
    return { status: { ...status, jobs, job, search: searchOf(seen) ?? '' } };
  }
  const pending = taskOf(seen.backup);
  // A new verification holds a volume, so it runs, or is postponed too, before this one continues.
  const isNext = () => isTurnToVerify(seen) && !seen.backups.some((it) => taskOf(it) === 'verify');
  if (pending === 'postponed' && !isNext()) return { status };
  const requested = pending === 'postponed' ? 'verify' : pending;
  const task = requested ?? backgroundTask(seen);
  if (task === null || isBackingOff(seen, task)) return { status };
  const waiting = whyWait(seen, task);
  if (waiting !== null) return requested === null ? { status } : { status, waiting };
  return { status: withJob(seen, { ...status, jobs }, { name, task }) };
}

/** Whether the running verification or proof must stop for another Job. */
export function mustYield(seen: BackupObservation): boolean {
  const { status = {} } = seen.backup;
  const task = seen.run.state === 'ended' ? undefined : status.job?.task;
  if (task === 'prove') return proofTurn(seen) !== 'due';
  const isLong = secondsOfJob(status, seen.nowMs) >= GRACE_SECONDS;
  return task === 'verify' && isLong && !isTurnToVerify(seen);
}

/** A backup goes first, unless it is waiting for its cluster. */
function isTurnToVerify(seen: BackupObservation): boolean {
  const backup = seen.backups.find((it) => taskOf(it) === 'backup' && !isSnapshot(it));
  if (backup && whyWait({ ...seen, backup, backups: [] }, 'backup') === null) return false;
  // Stopping for another verification would only repeat the download.
  if (secondsOfJob(seen.backup.status ?? {}, seen.nowMs) > 2 * GRACE_SECONDS) return true;
  const waiting = seen.backups.filter((it) => ['verify', 'postponed'].includes(taskOf(it) ?? ''));
  return (firstInLine(waiting) ?? seen.backup).metadata.uid === seen.backup.metadata.uid;
}

/**
 * After the cluster's store has changed, a Job searches the new store for the backup. The search
 * runs before the Backup's verification, which must read the right store. If the Backup has no such
 * task, the search waits until no other backup is unfinished.
 */
function maySearch(seen: BackupObservation): boolean {
  if (taskOf(seen.backup) === null && seen.backups.some(isUnfinished)) return false;
  return isSearchDue(seen) && !isBackingOff(seen, 'find') && whyWait(seen, 'find') === null;
}

function isBackingOff({ backup, nowMs }: BackupObservation, task: BackupTask): boolean {
  const retry = backup.status?.retry;
  return retry?.task === task && Date.parse(retry.at) > nowMs;
}

function withJob(
  seen: BackupObservation,
  status: BackupStatus,
  { name, task }: { readonly name: string; readonly task: BackupTask },
): BackupStatus {
  const { backup, cluster, nowMs } = seen;
  const request = backup.metadata.annotations?.[VERIFY_ANNOTATION] ?? '';
  const at = new Date(nowMs).toISOString();
  // An earlier problem stays until this run has a result, so that its alert is not interrupted.
  const retention = { deleted: [], ...status.retention, at, digest: housekeepingDigest(seen) };
  const isCopy = copiesData(backup, task);
  const started = {
    ...status,
    job: {
      name,
      task,
      request,
      ...(task === 'prove' && { resources: describeResources(cluster) }),
      ...((task === 'verify' || task === 'prove') && { startedAt: at }),
    },
    ...((isCopy || task === 'retain') && { retention }),
  };
  const { timeline } = cluster ?? {};
  const store = cluster?.spec.backup?.store;
  if (store === undefined || timeline === undefined) return started;
  if (isCopy) return { ...started, store, timeline, startedAt: at };
  // The cluster may reach the same store with other Secrets by now.
  return isSamePlace(status, { ...status, store }) ? { ...started, store } : started;
}

/** Returns a task that is due although nobody waits for it. The Backup stays Ready meanwhile. */
function backgroundTask(seen: BackupObservation): BackupTask | null {
  const { backup, backups, nowMs } = seen;
  // A backup that is about to start applies retention itself.
  if ((housekeepingDueMs(seen, backup) ?? Infinity) <= nowMs && !backups.some(isUnfinished))
    return 'retain';
  return proofTurn(seen) === 'due' ? 'prove' : null;
}

function copiesData(backup: StoredBackup, task: BackupTask): boolean {
  return task === 'backup' && !isSnapshot(backup);
}

/** The Job that completes a snapshot is short and has its own volume, so it stops no verification. */
export function runsBeside(backup: StoredBackup, task: string, other: StoredBackup): boolean {
  return task === 'backup' && isSnapshot(backup) && other.status?.job?.task === 'verify';
}

/** Otherwise one Job runs per cluster, and backups start in the order of their creation. */
function whyWait(seen: BackupObservation, task: BackupTask): Verdict<string> | null {
  const { backup, backups, cluster, nowMs } = seen;
  const { name } = backup.spec.clusterRef;
  if ((task === 'verify' || task === 'find') && cluster === null) return whyNoStore(name, cluster);
  if (task === 'backup') {
    const why = whyNoStore(name, cluster) ?? (cluster && whyNotAvailable(cluster, nowMs));
    if (why !== null) return why;
  }
  const unknown = whyHistoryUnknown(cluster, backup, task);
  if (unknown !== null) return unknown;
  const isOther = ({ metadata }: StoredBackup): boolean => metadata.uid !== backup.metadata.uid;
  // A snapshot can take hours to become ready, and needs no Job until then.
  const isCopying = (it: StoredBackup): boolean => isUnfinished(it) && !isSnapshot(it);
  const ahead =
    backups.filter(isOther).find((it) => it.status?.job && !runsBeside(backup, task, it)) ??
    (copiesData(backup, task) ? backups.find(isCopying) : undefined);
  return ahead !== undefined && isOther(ahead) ? queuedAfter(ahead) : null;
}

export function queuedAfter({ metadata }: StoredBackup): Verdict<string> {
  const message = `Waiting for the Backup ${metadata.name} of the same cluster.`;
  return { state: 'waiting', reason: R.queued, message };
}
