import { mkdir, rm } from 'node:fs/promises';
import type { MysqlCluster } from '@radondb/api';
import { isRecord } from '@radondb/api';
import { readText } from '@radondb/runtime/files';
import { parse, stringify } from 'yaml';
import { type BoxLayout, clusterLayout } from '../data-folder/layout.ts';
import { DataRefusedError } from '../errors.ts';
import { writeFileAtomic } from '../files/write-file-atomic.ts';
import { clusterFolders } from './cluster-folders.ts';
import { readLocalState } from './local-state.ts';

/** Clusters that have a state in this data folder, by name. */
export async function clusterNames(layout: BoxLayout): Promise<readonly string[]> {
  const found: string[] = [];
  for (const { name, files } of await clusterFolders(layout))
    if ((await readLocalState(files.stateFile)) !== null) found.push(name);
  return found;
}

/** A cluster as the file said it last; null when no file named it. @throws DataRefusedError when it is damaged. */
export async function readAppliedSpec(
  layout: BoxLayout,
  name: string,
): Promise<MysqlCluster | null> {
  const { specFile } = clusterLayout(layout, name);
  const text = await readText(specFile);
  if (text === null) return null;
  const value: unknown = parse(text);
  if (!isRecord(value) || !isRecord(value['spec'])) {
    throw new DataRefusedError(`${specFile} is damaged: apply the manifest of the cluster again`);
  }
  // We wrote it, after it had been validated.
  return value as MysqlCluster;
}

export async function keepAppliedSpec(layout: BoxLayout, cluster: MysqlCluster): Promise<void> {
  const { root, specFile } = clusterLayout(layout, cluster.metadata.name);
  await mkdir(root, { recursive: true, mode: 0o700 });
  await writeFileAtomic(specFile, stringify(cluster));
}

/** The cluster was deleted: the same file makes it anew, and another file need not name it. Its data stay. */
export async function forgetAppliedSpec(layout: BoxLayout, name: string): Promise<void> {
  await rm(clusterLayout(layout, name).specFile, { force: true });
}
