import { statfs } from 'node:fs/promises';

/** Of the file system that the folder is on. */
export async function spaceOf(folder: string): Promise<DiskSpace> {
  const { bavail, blocks, bsize, frsize } = await statfs(folder);
  // `bsize` is the preferred size of a transfer, which on virtiofs is 256 blocks.
  const unit = frsize || bsize;
  return { freeBytes: bavail * unit, totalBytes: blocks * unit };
}

export interface DiskSpace {
  /** Left for a process without privileges. */
  readonly freeBytes: number;
  readonly totalBytes: number;
}
