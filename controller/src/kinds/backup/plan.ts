/**
 * What happens next to a Backup. Pure.
 *
 * The status is the record: a Job is named there before it is created, and deleted only after its
 * result is there. The controller can therefore stop between any two calls.
 */

import { readQuantity } from '@radondb/api';
import type { JobResult, JobTask } from '@radondb/api/backup';
import {
  BACKUP_FINALIZER,
  type BackupOrigin,
  type BackupStatus,
  type BackupTask,
  credentialsSecretOf,
  VERIFY_ANNOTATION,
} from '@radondb/api/v1';
import type { KubeObject } from '@radondb/kube';
import type { Verdict } from '../accounts/verdict.ts';
import {
  isSamePlace,
  isSnapshot,
  isUnfinished,
  type StoredBackup,
  taskOf,
} from '../stored-backups.ts';
import { CLAIM_REFUSED, usesVolume } from './claim.ts';
import { withConditions } from './conditions.ts';
import { whyHistoryUnknown } from './history-check.ts';
import {
  housekeepingDigest,
  housekeepingDueMs,
  housekeepingOf,
  keeperOfObject,
} from './housekeeping.ts';
import { describeResources, type JobInput, jobNameOf } from './job.ts';
import type { JobRun } from './job-run.ts';
import { afterSearch, isSearchDue, isSearching, searchOf } from './moved.ts';
import { readOrigin } from './origin.ts';
import { type BackupEvent, isLoss, type Outcome, outcomeOf, yielded } from './outcome.ts';
import { proofTurn } from './proof.ts';
import { inCurrentTimeline } from './protection.ts';
import { BACKUP_REASONS as R } from './reasons.ts';
import { snapshotTask } from './snapshot-plan.ts';
import { type SourceCluster, whyNoStore, whyNotAvailable } from './source-cluster.ts';

export interface BackupObservation {
  readonly nowMs: number;
  readonly backup: StoredBackup;
  /** All Backups of the cluster, oldest first. */
  readonly backups: readonly StoredBackup[];
  readonly schedules: readonly KubeObject[];
  readonly cluster: SourceCluster | null;
  /** The state of the Job in `status.job`. */
  readonly run: JobRun;
  /** See `Home.uid`. Undefined until the Namespace is in the cache. */
  readonly home: string | undefined;
  /** No Job can be created in a namespace that is being deleted. */
  readonly isNamespaceDeleted: boolean;
}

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
  // The result of a Job that has just ended may name a stored backup.
  const mayBeStored = status.id !== undefined || run.state === 'ended';
  const needsFinalizer =
    spec.reclaimPolicy === 'Delete' && (!isDeleted || (mayBeStored && !seen.isNamespaceDeleted));
  if (hasFinalizer !== needsFinalizer) return { do: 'set-finalizer', present: needsFinalizer };

  const write = (next: BackupStatus, waiting: Verdict<string> | null = null) => ({
    do: 'write-status' as const,
    status: withConditions(backup, withPod(next, seen), waiting, nowMs),
    events: [],
    isSettled: isSettled({ ...seen, backup: { ...backup, status: next } }),
    housekeepingAtMs: housekeepingDueMs(seen, backup),
  });
  const { job, progress, ...idle } = status;
  if (job === undefined) return write(...searchOrStart(seen, idle));
  if (mustYield(seen)) {
    const { status: next, events } = yielded(status);
    return { ...write(next), events };
  }
  if (isDeleted && job.task !== 'delete' && run.state !== 'ended') return write(idle);
  switch (run.state) {
    case 'missing': {
      const rival = rivalOf(seen);
      if (rival !== undefined) return write(rival.status, queuedAfter(rival.backup));
      const request = requestOf(seen, job.task);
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

function outcomeOfJob(
  seen: BackupObservation,
  job: NonNullable<BackupStatus['job']>,
  result: JobResult,
): Outcome {
  const { status = {} } = seen.backup;
  if (!isSearching(status)) return outcomeOf(status, job, explained(result, seen), seen.nowMs);
  const isAnswered = result.backup !== undefined || (result.failure && isLoss(result.failure));
  if (isAnswered) return { status: afterSearch(seen, result), events: [] };
  const { search: _search, ...unsearched } = status;
  return outcomeOf(unsearched, job, explained(result, seen), seen.nowMs);
}

function isSettled(seen: BackupObservation): boolean {
  const { backup } = seen;
  const isIdle = taskOf(backup) === null && backup.status?.job === undefined;
  return isIdle && proofTurn(seen) === 'none' && !isSearchDue(seen);
}

/** A proof never delays a backup. */
function mustYield(seen: BackupObservation): boolean {
  const isProving = seen.backup.status?.job?.task === 'prove' && seen.run.state !== 'ended';
  return isProving && proofTurn(seen) !== 'due';
}

/**
 * Finds another Backup that has recorded a Job concurrently, and may use the same claim. The cache
 * receives writes in order, so the later writer sees the earlier one here. The older Backup waits,
 * and the newer one withdraws its Job unless that already exists.
 * @returns the other Backup, and the next status of this one
 */
function rivalOf({
  backup,
  backups,
}: BackupObservation):
  | { readonly backup: StoredBackup; readonly status: BackupStatus }
  | undefined {
  const { job, progress: _progress, ...idle } = backup.status ?? {};
  if (job === undefined || !usesVolume(job.task)) return undefined;
  const started = backups.filter(({ status }) => usesVolume(status?.job?.task));
  const rival = started.find(({ metadata }) => metadata.uid !== backup.metadata.uid);
  return rival && { backup: rival, status: rival === started[0] ? idle : { ...idle, job } };
}

/** Keeps what the pod of a deletion needs in order to start after the cluster is gone. */
function withPod(status: BackupStatus, { cluster }: BackupObservation): BackupStatus {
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
function explained(result: JobResult, { backup, cluster }: BackupObservation): JobResult {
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

/** A search precedes this Backup's verification, which must read the right store, but no backup. */
function searchOrStart(seen: BackupObservation, status: BackupStatus): ReturnType<typeof start> {
  const { backup, backups } = seen;
  const yields = taskOf(backup) === null && backups.some(isUnfinished);
  const waits = status.retry?.task === 'find' && Date.parse(status.retry.at) > seen.nowMs;
  if (!isSearchDue(seen) || yields || waits || whyWait(seen, 'find') !== null)
    return start(seen, status);
  const jobs = (status.jobs ?? 0) + 1;
  const job = { name: jobNameOf(backup, jobs), task: 'find', request: '' } as const;
  return [{ ...status, jobs, job, search: searchOf(seen) ?? '' }, null];
}

/** The status with the next Job in it, or the same status and what it is waiting for. */
function start(
  seen: BackupObservation,
  status: BackupStatus,
): [BackupStatus, Verdict<string> | null] {
  const { backup, cluster, nowMs } = seen;
  const task = taskOf(backup) ?? backgroundTask(seen);
  const { retry } = status;
  if (task === null || (retry?.task === task && Date.parse(retry.at) > nowMs))
    return [status, null];
  const waiting = whyWait(seen, task);
  if (waiting !== null) return [status, taskOf(backup) === null ? null : waiting];
  const jobs = (status.jobs ?? 0) + 1;
  const request = backup.metadata.annotations?.[VERIFY_ANNOTATION] ?? '';
  const at = new Date(nowMs).toISOString();
  // An earlier problem stays until this run has a result, so that its alert is not interrupted.
  const { deleted = [], problem } = status.retention ?? {};
  const retention = { deleted, ...(problem && { problem }), at, digest: housekeepingDigest(seen) };
  const isCopy = copiesData(backup, task);
  const started = {
    ...status,
    jobs,
    job: {
      name: jobNameOf(backup, jobs),
      task,
      request,
      ...(task === 'prove' && { resources: describeResources(cluster) }),
    },
    ...((isCopy || task === 'retain') && { retention }),
  };
  const { timeline } = cluster ?? {};
  const store = cluster?.spec.backup?.store;
  if (store === undefined || timeline === undefined) return [started, null];
  if (isCopy) return [{ ...started, store, timeline, startedAt: at }, null];
  // The cluster may reach the same store with other Secrets by now.
  return [isSamePlace(status, { ...status, store }) ? { ...started, store } : started, null];
}

/** A stored backup stays Ready during these. */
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

/** One Job runs per cluster, and backups start in the order of their creation. */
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
    backups.filter(isOther).find(({ status }) => status?.job !== undefined) ??
    (copiesData(backup, task) ? backups.find(isCopying) : undefined);
  return ahead !== undefined && isOther(ahead) ? queuedAfter(ahead) : null;
}

function queuedAfter({ metadata }: StoredBackup): Verdict<string> {
  const message = `Waiting for the Backup ${metadata.name} of the same cluster.`;
  return { state: 'waiting', reason: R.queued, message };
}

/** Null if the cluster that the task needs is gone. */
function requestOf(seen: BackupObservation, task: BackupTask): JobInput['request'] | null {
  const { metadata, spec, status = {} } = seen.backup;
  const { store } = isSearching(status) ? (seen.cluster?.spec.backup ?? {}) : status;
  const { timeline: clusterId } = status;
  const jobTask = jobTaskOf(seen, task);
  if (store === undefined || clusterId === undefined || jobTask === null) return null;
  // The namespace is the object's own, whatever its spec and status say.
  const timeline = { namespace: metadata.namespace ?? '', name: spec.clusterRef.name, clusterId };
  return { store, timeline, task: jobTask };
}

function findTask(backup: StoredBackup): JobTask {
  const id = backup.status?.id ?? readOrigin(backup)?.result.id;
  return {
    kind: 'find',
    uid: backup.status?.adopted?.uid ?? backup.metadata.uid,
    ...(id && { id }),
  };
}

function jobTaskOf(seen: BackupObservation, task: BackupTask): JobTask | null {
  const { backup, cluster } = seen;
  const { metadata, status: { id = '' } = {} } = backup;
  if (task === 'delete') {
    const timelineEnded = cluster === null || inCurrentTimeline(cluster, [backup]).length === 0;
    return { kind: task, id, timelineEnded };
  }
  if (task === 'find') return cluster && findTask(backup);
  if (task === 'verify')
    return cluster && { kind: task, id, ...(isSnapshot(backup) && { isSnapshot: true }) };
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
