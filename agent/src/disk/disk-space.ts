import { statfs } from 'node:fs/promises';
import type { DiskSpace } from '../core/disk-space.ts';

/** Of the file system that the folder is on. */
export async function spaceOf(folder: string): Promise<DiskSpace> {
  const { bavail, blocks, bsize } = await statfs(folder);
  return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
}
