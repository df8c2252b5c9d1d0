import { formatBytes } from '@radondb/api';
import { MachineError } from '@radondb/runtime/command';
import { spaceOf } from '@radondb/runtime/files';

const MIB = 1024 * 1024;
/** The initial space for a member: an empty server, its redo log, binlogs and room to grow. */
export const BYTES_PER_MEMBER = 1024 * MIB;

/** @throws MachineError when the file system of `path` has no room for that many new members. */
export async function requireSpace(path: string, newMembers: number): Promise<void> {
  if (newMembers === 0) return;
  const { freeBytes: free } = await spaceOf(path);
  const needed = newMembers * BYTES_PER_MEMBER;
  if (free >= needed) return;
  throw new MachineError(
    `Not enough space in ${path}: ${newMembers} new member(s) need ${formatBytes(needed)}, ${formatBytes(free)} are free. ` +
      'Free some, or choose another file system with --data or RADONDB_DATA.',
  );
}
