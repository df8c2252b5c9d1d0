/** The program of a backup Job. lib/api/src/backup/job.ts describes its contract. */

import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { listenHostOf } from '@radondb/api';
import {
  type CopyTask,
  JOB_EXIT_CODES,
  JOB_FAILURE_REASONS,
  JOB_PROGRESS_PATH,
  JOB_PROGRESS_PORT,
  JOB_VARIABLES,
  type JobProgress,
  type JobRequest,
  type JobResult,
  parseJobRequest,
  type StoreSettings,
  storeMounts,
} from '@radondb/api/backup';
import { messageOf } from '@radondb/runtime';
import { type Logger, pino } from 'pino';
import { BackupError } from '../errors.ts';
import { openStore } from '../store/open-store.ts';
import type { Store, StoreOptions } from '../store/store.ts';
import { failureOf } from './failure.ts';
import type { Job } from './job.ts';
import { type Report, trackProgress } from './progress.ts';
import { type JobPod, runTask } from './run-task.ts';

/** The kubelet needs about a minute to mount a rotated Secret. */
const STORE_PATIENCE_MS = 3 * 60_000;
const LOG_EVERY_MS = 10_000;
/** Kubernetes cuts off a longer termination message. */
const RESULT_BYTES = 4_096;

/** The copy builds on the other tasks, so the program passes it in. */
interface Copier {
  copy(
    job: Job,
    task: CopyTask,
    openSource: (settings: StoreSettings) => Promise<Store>,
  ): Promise<NonNullable<JobResult['copy']>>;
}

export async function runJob(signal: AbortSignal, pod: JobPod & Copier): Promise<number> {
  const { env } = process;
  const log = pino({ base: null }, pino.destination({ dest: 1, sync: true }));
  const result: JobResult = {};
  let exitCode = 0;
  try {
    const { store: settings, timeline, task, requestedAtMs } = readRequest(env);
    if ((env['RADONDB_NAMESPACE'] ?? timeline.namespace) !== timeline.namespace)
      throw new BackupError(
        'InvalidRequest',
        `This Job was copied from the namespace ${timeline.namespace}`,
      );
    const { report, current } = publishProgress(env, log);
    const options: StoreOptions = {
      signsOnlyDigests: task.kind === 'copy',
      patienceMs: STORE_PATIENCE_MS,
      onRetry: ({ message }) => {
        log.warn({ reason: message }, 'repeating a request to the store');
        report({ ...current(), message });
      },
    };
    const store = await openStore(settings, storeMounts(env), options);
    const openSource = (it: StoreSettings) => openStore(it, storeMounts(env, 'source'), options);
    const controllerNow = requestedAtMs ? () => requestedAtMs + performance.now() : undefined;
    const job = { store, timeline, signal, report, controllerNow, serverMemory: pod.serverMemory };
    if (task.kind === 'copy' || task.kind === 'inspect-copy')
      result.copy = await pod.copy(job, task, openSource);
    else await runTask(job, task, { pod, log, result });
    log.info(result, 'the Job has finished');
  } catch (error) {
    const cause = signal.aborted ? new BackupError('Interrupted', messageOf(signal.reason)) : error;
    const failure = failureOf(cause);
    log.error({ reason: failure.reason, error: messageOf(cause) }, 'the Job has failed');
    result.failure = failure;
    exitCode = JOB_FAILURE_REASONS[failure.reason]
      ? JOB_EXIT_CODES.permanent
      : JOB_EXIT_CODES.failed;
  }
  if (Buffer.byteLength(JSON.stringify(result)) > RESULT_BYTES) delete result.backup?.gtids;
  await writeFile(env[JOB_VARIABLES.resultFile] ?? '/dev/termination-log', JSON.stringify(result));
  return exitCode;
}

function readRequest(env: NodeJS.ProcessEnv): JobRequest {
  try {
    return parseJobRequest(JSON.parse(env[JOB_VARIABLES.request] ?? ''));
  } catch (error) {
    const problem = `${JOB_VARIABLES.request} is not a valid request: ${messageOf(error)}`;
    throw new BackupError('InvalidRequest', problem);
  }
}

/** Serves the progress to the controller and logs it, until the process exits. */
function publishProgress(
  env: NodeJS.ProcessEnv,
  log: Logger,
): { report: Report; current: () => JobProgress } {
  const tracker = trackProgress(() => performance.now());
  createServer((request, response) => {
    if (request.url !== JOB_PROGRESS_PATH) response.writeHead(404).end();
    else
      response.setHeader('content-type', 'application/json').end(JSON.stringify(tracker.current()));
  })
    .on('error', (error) => log.warn({ reason: error.message }, 'cannot serve the progress'))
    .listen(JOB_PROGRESS_PORT, env['RADONDB_LISTEN_HOST'] ?? listenHostOf(env));
  setInterval(() => log.info(tracker.current(), 'progress'), LOG_EVERY_MS);
  return {
    current: tracker.current,
    report(progress) {
      if (progress.phase !== tracker.current().phase) log.info(progress, 'progress');
      tracker.report(progress);
    },
  };
}
