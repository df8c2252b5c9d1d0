/** Runs the bundled program of a backup Job against a local cluster, with a member's mounts. */
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  JOB_NODE_ARGS,
  JOB_PROGRESS_PATH,
  JOB_PROGRESS_PORT,
  parseJobProgress,
  parseJobResult,
} from '@radondb/api/backup';
import { pino } from 'pino';
import { podEnvironment } from '../../../agent/src/config/pod-settings.ts';
import { openClusterSource } from '../../../agent/src/features/backup/job/cluster-source.ts';
import type { DemoCluster } from '../cluster/radondb-command.ts';

export async function backupJobsOf(
  demo: DemoCluster,
  program = join(demo.data, 'programs/worker.mjs'),
) {
  const { agentPid } = (await demo.member('demo-0')).local;
  const words = async (file) => (await readFile(`/proc/${agentPid}/${file}`, 'utf8')).split('\0');
  const [args, variables] = [await words('cmdline'), await words('environ')];
  const clusterFile = args[args.indexOf('--cluster-config') + 1];
  const inherited = variables.flatMap((it) => {
    const match = /^(RADONDB_(?:TLS_DIR|MYSQLD|ADDRESSES))=(.*)$/.exec(it);
    return match === null ? [] : [[match[1], match[2]]];
  });
  const { clusterId } = JSON.parse(await readFile(clusterFile, 'utf8'));
  const timeline = { namespace: 'default', name: 'demo', clusterId };

  async function start(request, env, nodeArgs: string[] = []) {
    const folder = await mkdtemp(join(demo.folder, 'job-'));
    const host = `127.254.${randomInt(1, 255)}.${randomInt(1, 255)}`;
    const child = spawn(process.execPath, [...JOB_NODE_ARGS, ...nodeArgs, program, 'backup-job'], {
      env: {
        PATH: process.env['PATH'],
        AWS_EC2_METADATA_DISABLED: 'true',
        ...Object.fromEntries(inherited),
        RADONDB_JOB: JSON.stringify({ timeline, ...request }),
        RADONDB_RESULT_FILE: join(folder, 'result'),
        RADONDB_CLUSTER_CONFIG: clusterFile,
        RADONDB_DATA_DIR: folder,
        RADONDB_LISTEN_HOST: host,
        ...env,
      },
    });
    let log = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (log += text));
    const done = once(child, 'close').then(async ([code]) => {
      const json = await readFile(join(folder, 'result'), 'utf8').catch(() => '{}');
      await rm(folder, { recursive: true, force: true, maxRetries: 5 });
      return { code, log, ...parseJobResult(JSON.parse(json)) };
    });
    const progress = () =>
      fetch(`http://${host}:${JOB_PROGRESS_PORT}${JOB_PROGRESS_PATH}`).then(
        async (response) => parseJobProgress(await response.json()),
        () => null,
      );
    return { child, done, progress };
  }
  /** The donor and the account that a Job would be given. */
  async function donor() {
    const place = podEnvironment({ ...Object.fromEntries(inherited), RADONDB_MEMBER: 'test' });
    const log = pino({ level: 'silent' });
    const source = await openClusterSource({ clusterFile, place, clusterId, log });
    return await source.donor(AbortSignal.timeout(60_000));
  }
  return { timeline, start, donor };
}
