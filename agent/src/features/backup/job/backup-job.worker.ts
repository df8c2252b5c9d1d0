/** Runs the backup Job in a pod that has a member's environment and certificates. */
import { join } from 'node:path';
import { JOB_VARIABLES } from '@radondb/api/backup';
import { runJob } from '@radondb/backup/job';
import { runCopyTask } from '@radondb/backup/second-store';
import type { WorkerContext } from '@radondb/runtime/worker';
import { podEnvironment } from '../../../config/pod-settings.ts';
import { dropDonorIdentity, readSnapshotData } from '../../../ha/disk/snapshot-volume.ts';
import { freeMemoryBytes } from '../restore/free-memory.ts';
import { jobServerMemory } from '../restore/resource-limits.ts';
import { openClusterSource } from './cluster-source.ts';

export function main(_input: never, { signal }: WorkerContext): Promise<number> {
  const { env } = process;
  const pod = () => podEnvironment({ ...env, RADONDB_MEMBER: 'backup' });
  const clusterFile = env[JOB_VARIABLES.clusterConfig] ?? '';
  return runJob(signal, {
    copy: runCopyTask,
    workplace() {
      const { directory, mysqld, mysqldArgs } = pod();
      return {
        directory: join(directory, 'backup-job'),
        mysqld: { command: { file: mysqld, args: [] }, setpriv: null },
        serverArgs: mysqldArgs,
      };
    },
    async serverMemory() {
      const limit = pod().limits?.memoryBytes;
      if (limit === undefined) return undefined;
      const budget = Number(env[JOB_VARIABLES.memoryBudget] ?? limit);
      const free = freeMemoryBytes(Math.min(limit, budget));
      return free === undefined ? undefined : jobServerMemory(free);
    },
    async openSnapshot() {
      const { directory } = pod();
      await dropDonorIdentity(directory, null);
      return await readSnapshotData(directory);
    },
    openSource(clusterId, log) {
      const donors = JSON.parse(env[JOB_VARIABLES.donors] ?? '{}') as Record<string, string>;
      const preferred = donors[env[JOB_VARIABLES.zone] ?? ''];
      return openClusterSource({ clusterFile, place: pod(), clusterId, preferred, log });
    },
  });
}
