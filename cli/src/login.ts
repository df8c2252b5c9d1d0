import type { Login } from '@radondb/api';
import {
  clusterLayout,
  clusterNames,
  type DataFolderLayout,
  isDataFolder,
  originalOf,
  readCredentials,
  readLocalState,
} from '@radondb/local-runtime';
import { LOOPBACK, NotFoundError } from '@radondb/runtime/command';
import { upCommandFor } from './require-runtime.ts';

/** How the application account of a cluster logs in. @throws NotFoundError when there is no such cluster. */
export async function readLogin(
  layout: DataFolderLayout,
  name: string,
  endpoint: 'primary' | 'replicas',
): Promise<Login> {
  await requireCluster(layout, name);
  const original = await originalOf(layout.root);
  if (original !== null)
    throw new NotFoundError(
      `${layout.root} is a copy of ${original}, and gets its own ports when you start it with "${upCommandFor(layout)}"`,
    );
  const files = clusterLayout(layout, name);
  const state = await readLocalState(files.stateFile);
  const credentials = await readCredentials(files.credentialsFile);
  if (state === null || credentials === null) {
    throw new NotFoundError(
      `The cluster ${name} has not been started yet: ${upCommandFor(layout)}`,
    );
  }
  return {
    ...credentials,
    host: LOOPBACK,
    port: state.ports[endpoint],
    caFile: files.caFile,
  };
}

/** @throws NotFoundError that names the clusters there are. */
export async function requireCluster(layout: DataFolderLayout, name: string): Promise<void> {
  const names = (await isDataFolder(layout.root)) ? await clusterNames(layout) : [];
  if (names.includes(name)) return;
  const there = names.length === 0 ? 'it holds none' : `it holds ${names.join(', ')}`;
  throw new NotFoundError(`There is no cluster ${name} in ${layout.root}: ${there}`);
}
