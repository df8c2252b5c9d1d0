/** A volume on the node's own disk, where the kubelet evicts pods long before the disk is full. */
import { stat } from 'node:fs/promises';
import { spaceOf } from '@radondb/runtime/files';

export interface NodeDisk {
  readonly freePercentAtStart: number;
  readonly totalBytes: number;
}

/**
 * Undefined if the volume has a file system of its own.
 * @param podFolder an emptyDir, which is in the kubelet's directory
 */
export async function nodeDiskOf(volume: string, podFolder: string): Promise<NodeDisk | undefined> {
  const measure = async (folder: string) => ({
    ...(await stat(folder)),
    ...(await spaceOf(folder)),
  });
  const [own, node] = await Promise.all([measure(volume), measure(podFolder)]);
  // A directory with a project quota is on the same device, but reports the size of its quota.
  if (own.dev !== node.dev || own.totalBytes !== node.totalBytes) return undefined;
  return { freePercentAtStart: (100 * own.freeBytes) / own.totalBytes, totalBytes: own.totalBytes };
}
