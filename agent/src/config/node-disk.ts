/** A volume on the node's own disk, where the kubelet evicts pods long before the disk is full. */
import { stat } from 'node:fs/promises';
import { spaceOf } from '@radondb/runtime/files';

export interface NodeDisk {
  readonly freePercentAtStart: number;
}

/** The kubelet's default thresholds for a disk with and without images, and that of k3s. */
const USUAL_THRESHOLDS = [15, 10, 5];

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
  return { freePercentAtStart: (100 * own.freeBytes) / own.totalBytes };
}

/**
 * The share of the disk that counts as used. A kubelet that has started the pod with less free space
 * has a lower threshold, as in kind, and such a member must not refuse all writes.
 */
export function reservedPercentOf(disk: NodeDisk | undefined, wanted = 0): number {
  if (disk === undefined) return 0;
  const thresholds = [wanted, ...USUAL_THRESHOLDS];
  return thresholds.find((it) => it <= wanted && it < disk.freePercentAtStart) ?? 0;
}
