/** The tasks of a copy Job, whose store is the second one. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  COPY_EVERY_MS,
  type CopyTask,
  clusterFolder,
  type JobResult,
  type StoreSettings,
  storeMounts,
} from '@radondb/api/backup';
import type { CopyState } from '@radondb/api/v1';
import { exists } from '@radondb/runtime/files';
import { jobTime } from '../job/clocks.ts';
import { shortened } from '../job/failure.ts';
import type { Job } from '../job/job.ts';
import type { Report } from '../job/progress.ts';
import { type Store, StoreError } from '../store/store.ts';
import type { Assessment } from './assess.ts';
import { copyCluster } from './copy-cluster.ts';

type Result = NonNullable<JobResult['copy']>;

export async function runCopyTask(
  job: Job,
  task: CopyTask,
  openSource: (settings: StoreSettings) => Promise<Store>,
): Promise<Result> {
  if (task.kind === 'inspect-copy') return { isEmpty: await isEmpty(job, task.path) };
  let latest: Parameters<Report>[0] = { phase: 'Starting' };
  let copy: CopyState | undefined;
  const report: Report = (progress) => {
    latest = progress;
    job.report(copy ? { ...progress, copy } : progress);
  };
  const pause = (signal: AbortSignal) => sleep(COPY_EVERY_MS, undefined, { signal });
  const order = { ...task, source: await openSource(task.source), pause };
  const outcome = await copyCluster({ ...job, report }, order, (interim) => {
    copy = stateOf(job, interim);
    report(latest);
  });
  const { problem, moved, warnings, retentionProblem } = outcome;
  const more = warnings.length > 1 ? ` (and ${warnings.length - 1} more problems)` : '';
  return {
    state: { ...stateOf(job, outcome), ...(retentionProblem && { retentionProblem }) },
    moved,
    ...(problem && { problem: { ...problem, message: shortened(problem.message) } }),
    ...(warnings[0] !== undefined && { warning: shortened(warnings[0] + more) }),
  };
}

/** The controller compares `copiedUntil` with its own clock. */
function stateOf(job: Job, { copiedUntilMs, recoverable, backup }: Assessment): CopyState {
  const skewMs = job.controllerNow ? job.controllerNow() - jobTime(job) : 0;
  const time = (ms: number): string => new Date(ms).toISOString();
  return {
    ...(copiedUntilMs !== undefined && { copiedUntil: time(copiedUntilMs + skewMs) }),
    ...(recoverable && {
      recoverable: { from: time(recoverable.fromMs), to: time(recoverable.toMs) },
    }),
    ...(backup !== undefined && { backup }),
  };
}

/** @throws StoreError, so that a store that cannot be read never counts as empty */
async function isEmpty({ store, timeline, signal }: Job, path?: string): Promise<boolean> {
  if ((await store.folders(clusterFolder(timeline), { signal })).length > 0) return false;
  const { volumeDir = '' } = storeMounts(process.env);
  if (path === undefined || (await exists(join(volumeDir, path)))) return true;
  throw new StoreError(
    'STORE_MISCONFIGURED',
    `The directory ${path} does not exist in the volume. Correct spec.backup.copy.store.volume.path, or create the directory if the store is new`,
  );
}
