/**
 * Gives a copy of a data folder its own addresses and ports. The controller then sees another home,
 * and separates each cluster from its original.
 */
import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isNotFound, type KubeClient, unless } from '@radondb/kube';
import { JOBS, PODS, SERVICES, STATEFUL_SETS } from '@radondb/kube/resources';
import { originalOf, readIdentity, writeIdentity } from '../data-folder/identity.ts';
import type { DataFolderLayout } from '../data-folder/layout.ts';
import { pickClusterPorts } from '../ports/port-plan.ts';
import { clusterFolders } from './cluster-folders.ts';
import { pickedPorts } from './cluster-ports.ts';
import { readLocalState, writeLocalState } from './local-state.ts';

/**
 * To be called before the API starts. After a crash, it starts over.
 * @returns the path of the original, or null if the folder is not a new copy
 */
export async function leaveOriginalFolder(layout: DataFolderLayout): Promise<string | null> {
  const original = await originalOf(layout.root);
  if (original !== null) {
    const ofOriginal = await pickedPorts(layout);
    for (const { files } of await clusterFolders(layout)) {
      const state = await readLocalState(files.stateFile);
      if (state === null) continue;
      const taken = new Set([...ofOriginal, ...(await pickedPorts(layout))]);
      const ports = await pickClusterPorts(state.members, taken);
      await writeLocalState(files.stateFile, { ...state, ports });
      await rm(files.clientFile, { force: true });
    }
    const { addressesFile, controlFile, kubeconfig, node } = layout;
    for (const file of [addressesFile, controlFile, kubeconfig, join(node, 'hosts.json')])
      await rm(file, { force: true });
  }
  await writeIdentity(layout.root, original === null ? {} : { id: randomUUID(), copy: 'pending' });
  return original;
}

/** To be called before any pod runs. The controller creates these objects again. */
export async function dropCopiedWorkloads(
  { root }: DataFolderLayout,
  client: KubeClient,
  signal: AbortSignal,
): Promise<void> {
  if ((await readIdentity(root))?.copy !== 'pending') return;
  const ours = { labelSelector: 'app.kubernetes.io/managed-by=radondb-mysql' };
  const now = { signal, gracePeriodSeconds: 0, propagation: 'Background' } as const;
  for (const resource of [STATEFUL_SETS, JOBS, PODS, SERVICES]) {
    const { items } = await client.list(resource, ours, { signal });
    for (const { metadata } of items)
      await client.delete(resource, metadata, now).catch(unless(isNotFound));
  }
  await writeIdentity(root, { copy: 'separate' });
}
