import { readdir } from 'node:fs/promises';
import { type ClusterLayout, clusterLayout, type DataFolderLayout } from '../data-folder/layout.ts';

/** The cluster folders in a data folder, sorted by local name. */
export async function clusterFolders(
  layout: DataFolderLayout,
): Promise<readonly { readonly name: string; readonly files: ClusterLayout }[]> {
  const names = await readdir(layout.clusters).catch(() => []);
  return names.toSorted().map((name) => ({ name, files: clusterLayout(layout, name) }));
}
