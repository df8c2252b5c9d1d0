/** A volume on the node's own disk, where the kubelet evicts pods long before the disk is full. */
import { stat } from 'node:fs/promises';
import { spaceOf } from '@radondb/runtime/files';
import { classifySpace } from '../ha/core/disk-space.ts';

export interface NodeDisk {
  readonly freePercentAtStart: number;
  readonly totalBytes: number;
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
  return { freePercentAtStart: (100 * own.freeBytes) / own.totalBytes, totalBytes: own.totalBytes };
}

/**
 * The share of the disk that counts as used. A kubelet that has started the pod with less free space
 * has a lower threshold, as in kind, and such a member must not refuse all writes. Nor must one that
 * starts just above a threshold.
 */
export function reservedPercentOf(disk: NodeDisk | undefined, wanted = 0): number {
  if (disk === undefined) return 0;
  const { freePercentAtStart, totalBytes } = disk;
  const leavesEnough = (percent: number): boolean => {
    const reservedBytes = (totalBytes * percent) / 100;
    const freeBytes = (totalBytes * freePercentAtStart) / 100 - reservedBytes;
    return classifySpace({ totalBytes, freeBytes, reservedBytes }, 'enough') === 'enough';
  };
  return [wanted, ...USUAL_THRESHOLDS].find((it) => it <= wanted && leavesEnough(it)) ?? 0;
}
