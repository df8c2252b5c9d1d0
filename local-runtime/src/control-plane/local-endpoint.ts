import { dirname } from 'node:path';
import { localName } from '@radondb/api';
import { LOOPBACK } from '@radondb/runtime/command';
import { readLocalState } from '../cluster/local-state.ts';
import { boxLayout, clusterLayout } from '../data-folder/layout.ts';

/**
 * Where programs on this machine reach the primary of a cluster. They cannot resolve Service names.
 * @param apiFolder `BoxLayout.api`
 * @returns null until the cluster has its ports
 */
export async function localEndpoint(
  apiFolder: string,
  cluster: { readonly namespace: string; readonly name: string },
): Promise<{ readonly host: string; readonly port: number } | null> {
  const { stateFile } = clusterLayout(boxLayout(dirname(apiFolder)), localName(cluster));
  const state = await readLocalState(stateFile);
  return state && { host: LOOPBACK, port: state.ports.primary };
}
