/** How the result of a Job changes the status of its Backup. Pure. */
import type { JobResult } from '@radondb/api/backup';
import type { BackupStatus, BackupTask, ProofResult } from '@radondb/api/v1';
import { secondsOfJob } from './postponed.ts';
import { hasFailed, PROOF_REASONS } from './proof-status.ts';
import { isPermanent } from './protection.ts';
import { BACKUP_EVENT_REASONS as E } from './reasons.ts';

const ATTEMPTS = 3;
const FIRST_RETRY_MS = 10_000;
const LONGEST_RETRY_MS = 600_000;

type Failure = NonNullable<JobResult['failure']>;
type Verification = NonNullable<BackupStatus['verification']>;

export interface BackupEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly note: string;
}

export interface Outcome {
  readonly status: BackupStatus;
  readonly events: readonly BackupEvent[];
  /** The backup is no longer in the store. */
  readonly isDeleted?: true;
}

type Job = NonNullable<BackupStatus['job']>;

export function outcomeOf(
  before: BackupStatus,
  job: Job,
  result: JobResult,
  nowMs: number,
): Outcome {
  const found = job.task === 'find' ? outcomeOfFind(before, job, result) : null;
  const outcome = found ?? outcomeOfTask(before, job, result, nowMs);
  if (job.task === 'backup' && before.snapshot !== undefined) {
    // The next attempt takes another snapshot only if this one was the cause.
    const { snapshot: _snapshot, consistentAt: _at, ...status } = outcome.status;
    const isUseless = status.failure !== undefined || result.failure?.reason === 'SnapshotUnusable';
    return isUseless ? { ...outcome, status } : outcome;
  }
  if (job.task !== 'backup' && job.task !== 'retain') return outcome;
  const { status, events } = retained(outcome.status, result, job.task);
  // The failure of a backup has usually caused that of its retention.
  const isRepeated = job.task === 'backup' && result.backup === undefined;
  return { status, events: isRepeated ? outcome.events : [...outcome.events, ...events] };
}

/** Null if the store gave no answer. */
function outcomeOfFind(before: BackupStatus, { request }: Job, result: JobResult): Outcome | null {
  const { job: _job, progress: _progress, retry: _retry, ...status } = before;
  const { backup, verification, failure } = result;
  if (backup !== undefined) {
    const found = { ...status, ...backup };
    return verification
      ? verified(found, { ...verification, request })
      : { status: found, events: [] };
  }
  if (failure === undefined || !isLoss(failure)) return null;
  const { verification: _earlier, ...lost } = status;
  return { status: { ...lost, failure }, events: [warning(E.backupFailed, failure.message)] };
}

export function isLoss({ reason }: Failure): boolean {
  return reason === 'BackupDamaged' || reason === 'BackupNotFound';
}

function outcomeOfTask(before: BackupStatus, job: Job, result: JobResult, nowMs: number): Outcome {
  const { job: _job, progress: _progress, retry, ...status } = before;
  const { task, request } = job;
  const now = new Date(nowMs).toISOString();
  if (task === 'retain') return { status, events: [] };
  if (task === 'backup' && result.backup !== undefined) {
    const how = status.snapshot === undefined ? 'cloned from' : 'a snapshot of';
    const note = `Stored backup ${result.backup.id}, ${how} ${result.backup.donor}`;
    const events = [{ type: 'Normal', reason: E.completed, note } as const];
    return { status: { ...status, ...result.backup, completedAt: now }, events };
  }
  if (task === 'verify' && result.verification !== undefined)
    return verified(status, { ...result.verification, request });
  if (task === 'prove' && result.proof !== undefined) return proved(status, job, result.proof, now);
  if (task === 'delete' && (result.failure?.reason ?? 'BackupNotFound') === 'BackupNotFound')
    return { status, events: [], isDeleted: true };

  const failure = result.failure ?? { reason: 'JobFailed', message: 'The Job reported no result.' };
  const failures = (retry?.task === task ? retry.failures : 0) + 1;
  if (isRetried(task, failure, failures)) {
    const waitMs = Math.min(FIRST_RETRY_MS * 3 ** (failures - 1), LONGEST_RETRY_MS);
    const at = new Date(nowMs + waitMs).toISOString();
    return {
      status: { ...status, retry: { task, failures, at, message: failure.message } },
      events: [warning(E.retrying, `Attempt ${failures} failed: ${failure.message}`)],
    };
  }
  return givenUp(status, job, failure, now);
}

function givenUp(status: BackupStatus, job: Job, failure: Failure, now: string): Outcome {
  const { task, request } = job;
  if (task === 'prove')
    return proved(status, job, { outcome: 'Incomplete', message: failure.message }, now);
  if (task === 'backup') {
    const events = [warning(E.backupFailed, failure.message)];
    return { status: { ...status, failure, completedAt: now }, events };
  }
  const outcome = isLoss(failure) ? 'Failed' : 'Incomplete';
  return verified(status, { outcome, message: failure.message, at: now, request });
}

/** A deletion and an adoption are retried for ever, because the user can fix the store. */
function isRetried(task: BackupTask, failure: Failure, failures: number): boolean {
  return task === 'delete' || task === 'find' || (!isPermanent(failure) && failures < ATTEMPTS);
}

/** A Job reports what retention has done even if its backup fails. */
function retained(
  status: BackupStatus,
  { retention, failure, backup }: JobResult,
  task: BackupTask,
): Outcome {
  const { digest, at, deleted = [] } = status.retention ?? {};
  const problem = retention?.problem ?? (task === 'retain' || backup ? failure : undefined);
  const done = {
    deleted: retention?.deleted ?? deleted,
    ...(retention?.left !== undefined && { left: retention.left }),
    ...(problem && { problem: problem.message }),
    ...(retention?.warning && { warning: retention.warning }),
  };
  // Without a digest, retention runs again soon.
  const recorded = retention !== undefined && digest !== undefined && { digest };
  return {
    status: { ...status, retention: { ...(at && { at }), ...done, ...recorded } },
    events: [
      ...(problem ? [warning(E.retentionFailed, problem.message)] : []),
      ...(done.warning ? [warning(E.lockTooShort, done.warning)] : []),
    ],
  };
}

function verified({ postponed: _done, ...status }: BackupStatus, result: Verification): Outcome {
  const { outcome, message, request } = result;
  const earlier = status.verification;
  // Only a full verification can clear a backup that was found damaged.
  const staysFailed =
    earlier?.outcome === 'Failed' && ['KeyMissing', 'Incomplete'].includes(outcome);
  const event: BackupEvent =
    outcome === 'Verified'
      ? { type: 'Normal', reason: E.verified, note: message }
      : warning(isFailure(outcome) ? E.verificationFailed : E.notVerified, message);
  return {
    status: { ...status, verification: staysFailed ? { ...earlier, request } : result },
    events: [event],
  };
}

function proved(before: BackupStatus, job: Job, result: ProofResult, at: string): Outcome {
  const { postponed: _done, ...status } = before;
  const { request, resources } = job;
  const { outcome, message: note } = result;
  const proof = { ...result, ...(resources && { resources }), at, request };
  const earlier = status.proof;
  // Only another comparison can clear a difference, which keeps both backups.
  const stays = earlier?.outcome === 'Different' && !['Proven', 'Different'].includes(outcome);
  return {
    status: { ...status, proof: stays ? { ...earlier, request } : proof },
    events: [
      { type: hasFailed(proof) ? 'Warning' : 'Normal', reason: PROOF_REASONS[outcome], note },
    ],
  };
}

/** Withdraws the Job of a verification or proof. That is not a failed attempt. */
export function yielded(before: BackupStatus, { task }: Job, nowMs: number): Outcome {
  const { job: _job, progress: _progress, retry: _retry, jobs = 0, ...status } = before;
  const earlier = before.postponed?.task === task ? before.postponed.seconds : 0;
  const postponed = { task, seconds: earlier + secondsOfJob(before, nowMs) };
  const reason = task === 'prove' ? E.proofYielded : E.verificationYielded;
  const note = 'Stopped the Job, because another Job goes first or the cluster has changed';
  // The Job with the last number may be kept for its log, but this one must be deleted.
  return {
    status: { ...status, postponed, jobs: jobs + 1 },
    events: [{ type: 'Normal', reason, note }],
  };
}

/** Whether a verification has found damage, in the backup or in the archive. */
export function isFailure(outcome: string | undefined): boolean {
  return outcome === 'Failed' || outcome === 'ArchiveDamaged';
}

function warning(reason: string, note: string): BackupEvent {
  return { type: 'Warning', reason, note };
}
