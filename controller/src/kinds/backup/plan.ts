/**
 * Decides what happens next to a Backup, and follows its Job until the Job ends. Pure.
 *
 * A Job is named in the status before the Job is created, and is deleted only after its result is
 * in the status. The controller can therefore stop between any two API calls.
 */
import type { JobResult } from '@radondb/api/backup';
import {
  BACKUP_FINALIZER,
  type BackupOrigin,
  type BackupStatus,
  credentialsSecretOf,
} from '@radondb/api/v1';
import type { Verdict } from '../accounts/verdict.ts';
import { type StoredBackup, taskOf } from '../stored-backups.ts';
import { CLAIM_REFUSED, usesVolume } from './claim.ts';
import { withConditions } from './conditions.ts';
import { housekeepingDueMs } from './housekeeping.ts';
import type { JobInput } from './job.ts';
import { jobRequest } from './job-request.ts';
import { afterSearch, isSearchDue, isSearching } from './moved.ts';
import { mustYield, planNextJob, queuedAfter, runsBeside } from './next-job.ts';
import type { BackupObservation } from './observation.ts';
import { type BackupEvent, isLoss, type Outcome, outcomeOf, yielded } from './outcome.ts';
import { proofTurn } from './proof.ts';
import { BACKUP_REASONS as R } from './reasons.ts';

export type BackupPlan =
  | { readonly do: 'nothing' }
  | { readonly do: 'set-finalizer'; readonly present: boolean }
  | { readonly do: 'set-origin'; readonly origin: BackupOrigin }
  | { readonly do: 'create-job'; readonly job: Pick<JobInput, 'name' | 'request'> }
  | {
      readonly do: 'write-status';
      readonly status: BackupStatus;
      readonly events: readonly BackupEvent[];
      /** Nothing is left to do until the object changes, or until `housekeepingAtMs`. */
      readonly isSettled: boolean;
      readonly housekeepingAtMs: number | null;
    };

export function planBackup(seen: BackupObservation): BackupPlan {
  const { backup, run, nowMs } = seen;
  const { metadata, spec, status = {} } = backup;
  const hasFinalizer = metadata.finalizers?.includes(BACKUP_FINALIZER) === true;
  const isDeleted = metadata.deletionTimestamp !== undefined;
  if (isDeleted && !hasFinalizer) return { do: 'nothing' };
  const needsFinalizer = spec.reclaimPolicy === 'Delete' && (!isDeleted || mayHaveData(seen));
  if (hasFinalizer !== needsFinalizer) return { do: 'set-finalizer', present: needsFinalizer };

  const write = (next: BackupStatus, waiting: Verdict<string> | null = null) => ({
    do: 'write-status' as const,
    status: withConditions(backup, withPodSettings(next, seen), waiting, nowMs),
    events: [],
    isSettled: isSettled({ ...seen, backup: { ...backup, status: next } }),
    housekeepingAtMs: housekeepingDueMs(seen, backup),
  });
  const { job, progress, ...idle } = status;
  if (job === undefined) {
    const next = planNextJob(seen, idle);
    return write(next.status, next.waiting);
  }
  if (mustYield(seen)) {
    const { status: next, events } = yielded(status, job, nowMs);
    return { ...write(next), events };
  }
  if (isDeleted && job.task !== 'delete' && run.state !== 'ended') return write(idle);
  switch (run.state) {
    case 'missing': {
      const conflict = concurrentStart(seen, job.task);
      if (conflict !== null)
        return write(conflict.keepsJob ? { ...idle, job } : idle, queuedAfter(conflict.other));
      const request = jobRequest(seen, job.task);
      return request === null ? write(idle) : { do: 'create-job', job: { ...job, request } };
    }
    case 'starting':
      return write({ ...idle, job, progress: { phase: 'Starting', message: run.why } });
    case 'running':
      return write({ ...idle, job, progress: run.progress ?? progressWithoutAnswer(progress) });
    case 'ended': {
      const { status: next, events, isDeleted: isGone } = outcomeOfJob(seen, job, run.result);
      return isGone ? { do: 'set-finalizer', present: false } : { ...write(next), events };
    }
  }
}

/** The result of a Job that has just ended may name a stored backup. */
function mayHaveData({ backup, run, isNamespaceDeleted }: BackupObservation): boolean {
  return (backup.status?.id !== undefined || run.state === 'ended') && !isNamespaceDeleted;
}

function outcomeOfJob(
  seen: BackupObservation,
  job: NonNullable<BackupStatus['job']>,
  result: JobResult,
): Outcome {
  const { status = {} } = seen.backup;
  const explained = withKnownCause(result, seen);
  if (!isSearching(status)) return outcomeOf(status, job, explained, seen.nowMs);
  // A search of another store that finds nothing does not make the Backup fail.
  const isAnswered = result.backup !== undefined || (result.failure && isLoss(result.failure));
  if (isAnswered) return { status: afterSearch(seen, result), events: [] };
  const { search: _search, ...unsearched } = status;
  return outcomeOf(unsearched, job, explained, seen.nowMs);
}

function isSettled(seen: BackupObservation): boolean {
  const { backup } = seen;
  const isIdle = taskOf(backup) === null && backup.status?.job === undefined;
  return isIdle && proofTurn(seen) === 'none' && !isSearchDue(seen);
}

/**
 * Finds another Backup that has recorded a Job concurrently, and may use the same claim. The cache
 * receives writes in order, so the later writer sees the earlier writer here. The older Backup
 * keeps its Job and waits. The newer Backup withdraws its Job unless the Job already exists.
 */
function concurrentStart(
  { backup, backups }: BackupObservation,
  task: string,
): { readonly other: StoredBackup; readonly keepsJob: boolean } | null {
  if (!usesVolume(task)) return null;
  const started = backups.filter(
    (it) => usesVolume(it.status?.job?.task) && !runsBeside(backup, task, it),
  );
  const other = started.find(({ metadata }) => metadata.uid !== backup.metadata.uid);
  return other === undefined ? null : { other, keepsJob: other !== started[0] };
}

/** Records the pod settings that a deletion Job needs after the cluster is gone. */
function withPodSettings(status: BackupStatus, { cluster }: BackupObservation): BackupStatus {
  if (cluster === null) return status;
  const { imagePullSecrets, imagePullPolicy, securityContext } = cluster.spec.pod;
  const pod = {
    ...(imagePullSecrets && { imagePullSecrets }),
    ...(imagePullPolicy && { imagePullPolicy }),
    ...(securityContext && { securityContext }),
  };
  const { pod: _earlier, ...rest } = status;
  return Object.keys(pod).length === 0 ? rest : { ...rest, pod };
}

/** Adds the causes of a failure that only the controller knows. */
function withKnownCause(result: JobResult, { backup, cluster }: BackupObservation): JobResult {
  const { failure } = result;
  const { store, progress: { message: why = '' } = {} } = backup.status ?? {};
  if (failure?.reason === R.jobNotStarted && why.startsWith(CLAIM_REFUSED))
    return { ...result, failure: { ...failure, message: `${failure.message} ${why}` } };
  // The ServiceAccount that has the workload identity is deleted with the cluster.
  const usesIdentity = store?.volume === undefined && credentialsSecretOf(store) === undefined;
  const isRefused = ['StoreCredentialsRejected', 'StoreAccessDenied'].includes(
    failure?.reason ?? '',
  );
  if (failure === undefined || cluster !== null || !usesIdentity || !isRefused) return result;
  const message = `The cluster and its workload identity are gone, so delete the data with "backup delete --store". ${failure.message}`;
  return { ...result, failure: { ...failure, message } };
}

function progressWithoutAnswer(last: BackupStatus['progress']) {
  return last === undefined || last.phase === 'Starting' ? { phase: 'Running' } : last;
}
