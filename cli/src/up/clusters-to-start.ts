/** The clusters that `up` starts: those of the user's file, or the sample. */
import { fileURLToPath } from 'node:url';
import { findMysqld } from '@radondb/binaries';
import { type ClusterFile, readClusterFile } from '../manifest-file.ts';

export const SAMPLE = fileURLToPath(
  new URL('../../../manifests/samples/cluster.yaml', import.meta.url),
);

/** The sample runs on the MySQL release series that is installed, whichever one it names. */
export async function clustersToStart(file: string, env: NodeJS.ProcessEnv): Promise<ClusterFile> {
  const read = await readClusterFile(file);
  if (file !== SAMPLE) return read;
  // The start itself reports a missing or unusable mysqld, or downloads one.
  const found = await findMysqld({ env, fetch: 'never' }).catch(() => null);
  if (found?.version.startsWith('8.4.') !== true) return read;
  const clusters = read.clusters.map((cluster) => ({
    ...cluster,
    spec: { ...cluster.spec, mysql: { ...cluster.spec.mysql, version: '8.4' as const } },
  }));
  return { ...read, clusters };
}
