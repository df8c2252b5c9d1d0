import { dirname } from 'node:path';
import { localName } from '@radondb/api';
import { LOOPBACK } from '@radondb/runtime/command';
import { readLocalState } from '../cluster/local-state.ts';
import { clusterLayout, dataFolderLayout } from '../data-folder/layout.ts';

/**
 * Where programs on this machine reach the primary of a cluster. They cannot resolve Service names.
 * @param apiFolder `DataFolderLayout.api`
 * @returns null until the cluster has its ports
 */
export async function localEndpoint(
  apiFolder: string,
  cluster: { readonly namespace: string; readonly name: string },
): Promise<{ readonly host: string; readonly port: number } | null> {
  const { stateFile } = clusterLayout(dataFolderLayout(dirname(apiFolder)), localName(cluster));
  const state = await readLocalState(stateFile);
  return state && { host: LOOPBACK, port: state.ports.primary };
}
