import { statfs } from 'node:fs/promises';

/** Of the file system that the folder is on. */
export async function spaceOf(folder: string): Promise<DiskSpace> {
  const { bavail, blocks, bsize } = await statfs(folder);
  return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
}

export interface DiskSpace {
  /** Left for a process without privileges. */
  readonly freeBytes: number;
  readonly totalBytes: number;
}
