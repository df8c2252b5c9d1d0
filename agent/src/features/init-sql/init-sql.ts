/** Has the primary run `spec.initSql`, and reports the result. */
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { aborted } from '@radondb/runtime';
import { outgoingAddress } from '../../config/local-address.ts';
import { podEnvironment, readCredentials } from '../../config/pod-settings.ts';
import type { BackgroundTask, TaskContext } from '../../tasks/task.ts';
import { startWorker } from '../../workers/start-worker.ts';
import type { InitSqlInput } from './init-sql.worker.ts';
import { readProgress } from './progress.ts';
import { digestOf } from './run-script.ts';

const POLL_MS = 1_000;
const MISSING = 'Waiting for the script: its ConfigMap, Secret or key does not exist.';
const READ_ONLY = 'Waiting until spec.readOnly is false.';

export const runInitSql: BackgroundTask = {
  name: 'init-sql',
  runsOn: 'primary',
  async run(signal, context) {
    const path = process.env['RADONDB_INIT_SQL'];
    if (path !== undefined) await runUntilDone(path, context, signal);
    await aborted(signal);
  },
};

async function runUntilDone(
  path: string,
  context: TaskContext,
  signal: AbortSignal,
): Promise<void> {
  const { sql, config } = context;
  const look = async () => {
    const use = { what: 'read the progress of spec.initSql', deadlineMs: 10_000, signal };
    const progress = await sql.use(use, readProgress);
    if (progress !== null)
      context.setReport({ initSql: { state: progress.state, message: progress.message } });
    return progress;
  };
  for (;;) {
    const progress = await look();
    if (progress?.state === 'done' || progress?.state === 'skipped') return;
    if (config.readOnly === true || context.view.cluster().readOnly === true) {
      context.setReport({ initSql: { state: 'running', message: READ_ONLY } });
      await sleep(POLL_MS, undefined, { signal });
      continue;
    }
    const file = await readFile(path).catch(() => null);
    if (file === null) context.setReport({ initSql: { state: 'running', message: MISSING } });
    // A script that failed runs again only after somebody has changed it.
    if (file === null || (progress?.state === 'failed' && progress.script === digestOf(file))) {
      await sleep(POLL_MS, undefined, { signal });
      continue;
    }
    const { mysql, admin } = config.listen;
    const input: InitSqlInput = {
      host: outgoingAddress(mysql).localAddress ?? admin.host,
      port: mysql.port,
      account: (await readCredentials(podEnvironment(process.env), process.env)).application,
      file,
      hidesErrors: process.env['RADONDB_INIT_SQL_SECRET'] === 'true',
    };
    const done = startWorker('init-sql', input, { signal }).done.then(() => true);
    // A reading that fails must not leave the worker without an owner.
    while (!(await Promise.race([done, sleep(POLL_MS, false)]))) await look().catch(() => null);
  }
}
