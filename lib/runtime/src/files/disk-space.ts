import { statfs } from 'node:fs/promises';

/**
 * Of the file system that the folder is on.
 * @param reservedPercent the share of it that must stay free, and therefore counts as used
 */
export async function spaceOf(folder: string, reservedPercent = 0): Promise<DiskSpace> {
  const { bavail, blocks, bsize, frsize } = await statfs(folder);
  // `bsize` is the preferred size of a transfer, which on virtiofs is 256 blocks.
  const unit = frsize || bsize;
  const [freeBytes, totalBytes] = [bavail * unit, blocks * unit];
  if (reservedPercent === 0) return { freeBytes, totalBytes };
  const reservedBytes = Math.ceil((totalBytes * reservedPercent) / 100);
  return { freeBytes: Math.max(0, freeBytes - reservedBytes), totalBytes, reservedBytes };
}

export interface DiskSpace {
  /** Left for a process without privileges. */
  readonly freeBytes: number;
  readonly totalBytes: number;
  /** Already subtracted from `freeBytes`. */
  readonly reservedBytes?: number;
}
