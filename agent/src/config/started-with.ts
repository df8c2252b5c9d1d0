/**
 * Settings that need a restart come with a new pod, one member after the other. A container that ends and starts anew in its pod finds them in the cluster's file
 * before its turn: they may keep mysqld from starting, or want more memory than this pod has, and a second member would be down.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ClusterConfig, parseClusterConfig } from '@radondb/api';
import { splitConfig } from '@radondb/api/my-cnf';
import { replaceFile } from '@radondb/runtime/files';

const FILE = 'started-with.json';

/** What counts in this pod. @param started what its mysqld has come up with there; null: it has not yet, so the newest may help. Pure. */
export function asStarted(now: ClusterConfig, started: ClusterConfig | null): ClusterConfig {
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

/** @param folder one that lives as long as the pod; null: there is none */
export async function readStarted(folder: string | null): Promise<ClusterConfig | null> {
  if (folder === null) return null;
  try {
    return parseClusterConfig(JSON.parse(await readFile(join(folder, FILE), 'utf8')));
  } catch {
    // The first container of its pod, or an agent of another version: the cluster's file says all.
    return null;
  }
}

export async function keepStarted(folder: string, cluster: ClusterConfig): Promise<void> {
  await replaceFile(join(folder, FILE), JSON.stringify(cluster), 0o600);
}
