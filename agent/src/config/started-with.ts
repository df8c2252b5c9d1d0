/**
 * Settings that need a restart apply only to a new pod. A restarted container must not use them
 * early: they may be invalid or exceed the pod's memory, and take a second member down.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ClusterConfig, parseClusterConfig } from '@radondb/api';
import { splitConfig } from '@radondb/api/my-cnf';
import { replaceFile } from '@radondb/runtime/files';

const FILE = 'started-with.json';

/** Keeps the static settings of `started`, which is null until mysqld has started in this pod. */
export function withStartedSettings(
  now: ClusterConfig,
  started: ClusterConfig | null,
): ClusterConfig {
  if (started === null || started.clusterId !== now.clusterId) return now;
  const { durability, mysql, ports, restartRevision, readers } = started;
  const config = {
    ...splitConfig(mysql.config).restart,
    ...splitConfig(now.mysql.config).dynamic,
  };
  const memory = readers === undefined ? {} : { memoryBytes: readers.memoryBytes };
  // The store is mounted when the pod is created, so a later one cannot be used in this pod.
  const { backup: _newest, ...rest } = now;
  return {
    ...rest,
    ...(started.backup && { backup: started.backup }),
    ...{ durability, ports, restartRevision },
    mysql: { ...mysql, config },
    ...(now.readers === undefined ? {} : { readers: { ...now.readers, ...memory } }),
  };
}

/** @param folder see `PodEnvironment.podFolder` */
export async function readStarted(folder: string | null): Promise<ClusterConfig | null> {
  if (folder === null) return null;
  try {
    return parseClusterConfig(JSON.parse(await readFile(join(folder, FILE), 'utf8')));
  } catch {
    // This is the pod's first container, or another agent version wrote the file.
    return null;
  }
}

export async function saveStartedConfig(folder: string, cluster: ClusterConfig): Promise<void> {
  await replaceFile(join(folder, FILE), JSON.stringify(cluster), 0o600);
}
