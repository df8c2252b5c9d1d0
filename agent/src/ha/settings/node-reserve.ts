import type { NodeDisk } from '../../config/node-disk.ts';
import { classifySpace } from '../core/disk-space.ts';

/** The kubelet's default thresholds for a disk with and without images, and that of k3s. */
const USUAL_THRESHOLDS = [15, 10, 5];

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
