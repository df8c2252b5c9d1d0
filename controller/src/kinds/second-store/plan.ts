/** When a copy Job runs, and what its result means. See docs/design/second-store.md. Pure. */
import { type MysqlClusterStatus, parseDurationMs } from '@radondb/api';
import { COPY_EVERY_MS, type CopyTask, type JobResult } from '@radondb/api/backup';
import { locationOf } from '@radondb/api/status';
import {
  type BackupCopySpec,
  type BackupCopyStatus,
  type BackupStoreSpec,
  COPY_BACKUPS_ANNOTATION,
  DEFAULT_COPY_WINDOW,
} from '@radondb/api/v1';
import { contentDigest } from '../../content-digest.ts';
import { housekeepingOf } from '../backup/housekeeping.ts';
import type { JobRun } from '../backup/job-run.ts';
import { currentBackups } from '../backup/protection.ts';
import type { SourceCluster } from '../backup/source-cluster.ts';
import {
  awaitsSecondStore,
  inspectionId,
  SECOND_STORE_REASONS,
} from '../cluster/restore/second-store.ts';
import type { StoredBackup } from '../stored-backups.ts';

/** A cluster waits for the answer. */
const INSPECT_EVERY_MS = 30_000;

/** What a Job was started for. It is an annotation of the Job until the status has its result. */
export type Run = NonNullable<BackupCopyStatus['lastRun']>;

export interface CopyObservation {
  readonly cluster: SourceCluster;
  readonly timeline: string;
  readonly first: BackupStoreSpec;
  readonly copy: BackupCopySpec;
  /** As it is about to be written. */
  readonly status: MysqlClusterStatus;
  readonly backups: readonly StoredBackup[];
  /** `run` is undefined if the Job belongs to an earlier cluster of this name. */
  readonly job: { readonly run: Run | undefined; readonly state: JobRun } | undefined;
  readonly nowMs: number;
}

export type CopyStep =
  | { readonly do: 'nothing' | 'delete-job' }
  | { readonly do: 'create-job'; readonly run: Run; readonly task: CopyTask };

/** A cluster has one name for its copy Jobs, so two never run at once. */
export function planSecondStore(seen: CopyObservation): {
  readonly status: BackupCopyStatus;
  readonly step: CopyStep;
} {
  const { cluster, timeline, copy, job } = seen;
  const location = locationOf({ store: copy.store, timeline });
  const stored = cluster.object.status?.backupCopy;
  const before = stored?.location === location ? stored : { location };
  const run = nextRun(seen);
  const isWanted = isDue(seen, run, before.lastRun);
  if (job === undefined) {
    if (!isWanted) return { status: before, step: { do: 'nothing' } };
    return { status: before, step: { do: 'create-job', run, task: taskOf(seen, run, before) } };
  }
  if (job.run?.settings !== run.settings) return { status: before, step: { do: 'delete-job' } };
  if (job.run.startedAt === before.lastRun?.startedAt) {
    // A failed Job stays for its log.
    const stays = before.lastRun.reason !== undefined && !isWanted;
    return { status: before, step: { do: stays ? 'nothing' : 'delete-job' } };
  }
  return { status: statusOf(before, job.run, job.state), step: { do: 'nothing' } };
}

function nextRun(seen: CopyObservation): Run {
  const { cluster, timeline, first, copy, status, nowMs } = seen;
  const { uid = '', annotations } = cluster.object.metadata;
  const startedAt = new Date(nowMs).toISOString();
  if (awaitsSecondStore(status)) return { startedAt, settings: inspectionId(copy, uid) };
  const newest = currentBackups(cluster, seen.backups).findLast((it) => it.status?.id)?.status;
  const request = annotations?.[COPY_BACKUPS_ANNOTATION];
  return {
    startedAt,
    settings: contentDigest({ first, copy, timeline }),
    ...(newest && { backups: contentDigest([newest.id, newest.verification?.outcome ?? '']) }),
    ...(request && { request }),
  };
}

function isDue({ cluster, status, nowMs }: CopyObservation, next: Run, last?: Run): boolean {
  const isInspection = awaitsSecondStore(status);
  if (cluster.spec.paused || (!isInspection && !status.epoch)) return false;
  if (last?.settings !== next.settings) return true;
  if (last.backups !== next.backups) return true;
  if (next.request !== undefined && next.request !== last.request) return true;
  // A time in the future comes from a clock that has been corrected since.
  const ageMs = Math.abs(nowMs - Date.parse(last.startedAt));
  return ageMs >= (isInspection ? INSPECT_EVERY_MS : COPY_EVERY_MS);
}

function taskOf(seen: CopyObservation, run: Run, { lastRun }: BackupCopyStatus): CopyTask {
  const { cluster, first, copy, status } = seen;
  const path = copy.store.volume?.path;
  if (awaitsSecondStore(status)) return { kind: 'inspect-copy', ...(path && { path }) };
  const { policy: _ofFirstStore, ...housekeeping } = housekeepingOf({
    cluster,
    backups: [],
    schedules: [],
  });
  return {
    kind: 'copy',
    source: first,
    windowMs: parseDurationMs(copy.recoveryWindow ?? DEFAULT_COPY_WINDOW),
    isComplete: lastRun?.settings !== run.settings || lastRun.request !== run.request,
    ...housekeeping,
  };
}

function statusOf(before: BackupCopyStatus, run: Run, job: JobRun): BackupCopyStatus {
  const { location, copiedUntil, lastRun } = before;
  if (job.state === 'ended') {
    const { state } = job.result.copy ?? {};
    const found = state ? { location, ...(copiedUntil && { copiedUntil }), ...state } : before;
    return { ...found, lastRun: { ...run, ...verdictOf(job.result) } };
  }
  const interim = job.state === 'running' ? job.progress?.copy : undefined;
  if (interim?.copiedUntil === undefined) return before;
  // A Job that takes long has shown that an earlier failure is over.
  return { location, ...interim, ...(lastRun && lastRun.reason === undefined && { lastRun }) };
}

function verdictOf({ failure, copy }: JobResult): Pick<Run, 'reason' | 'message'> {
  if (failure !== undefined) return failure;
  if (copy === undefined) return { reason: 'JobFailed', message: 'The Job reported no result.' };
  if (copy.isEmpty === false) {
    const message = 'The second store has data of an earlier cluster of this name.';
    return { reason: SECOND_STORE_REASONS.notEmpty, message };
  }
  return copy.problem ?? (copy.warning === undefined ? {} : { message: copy.warning });
}
