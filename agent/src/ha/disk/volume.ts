/** Probes a member's volume, and reads what Linux knows about its device and its mount. */
import { constants, open, readdir, readFile, readlink, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { readOrEmpty } from '@radondb/runtime/files';

const BLOCK = Buffer.alloc(4_096, '.');
const SECTOR_BYTES = 512;
const WRITTEN_SECTORS_FIELD = 6;

export interface Volume {
  /** Writes and syncs one block, and returns the milliseconds that the sync took. */
  probe(): Promise<number>;
  /**
   * The bytes that the device has written so far, which also grow during a long sync. NFS, ZFS and
   * Btrfs have no such counter, so that of the process is used there.
   */
  writtenBytes(pid: number | null): number;
}

/** If one of these changes, the page cache may have been discarded without a reboot (I8). */
export interface MountIdentity {
  /** Absent outside Kubernetes. */
  readonly podUid?: string | undefined;
  /** Absent unless the file system has an entry in /sys/fs, as ext4 and XFS do. */
  readonly mountId?: string | undefined;
}

export async function openVolume(directory: string): Promise<Volume> {
  const device = await deviceOf(directory);
  const path = join(directory, 'agent', 'disk-probe');
  return {
    async probe() {
      // The block is overwritten in place, so it needs no free space.
      await using file = await open(path, constants.O_WRONLY | constants.O_CREAT, 0o600);
      await file.write(BLOCK);
      const beganAtMs = performance.now();
      await file.datasync();
      return performance.now() - beganAtMs;
    },
    writtenBytes(pid) {
      const sectors = readOrEmpty(join(device, 'stat')).trim().split(/\s+/u)[WRITTEN_SECTORS_FIELD];
      if (sectors !== undefined) return Number(sectors) * SECTOR_BYTES;
      return ioBytesOf(pid, 'write');
    },
  };
}

/** What a process has read from and written to disks so far, or zero if that is unknown. */
export function ioBytesOf(pid: number | null, only?: 'read' | 'write'): number {
  const counters = readOrEmpty(`/proc/${pid}/io`).matchAll(/^(read|write)_bytes: (\d+)$/gmu);
  return [...counters]
    .filter(([, kind]) => kind === (only ?? kind))
    .reduce((sum, [, , bytes]) => sum + Number(bytes), 0);
}

export async function readMountIdentity(directory: string): Promise<MountIdentity> {
  const mounts = await readFile('/proc/self/mountinfo', 'utf8').catch(() => '');
  return { podUid: podUidIn(mounts), mountId: await mountIdOf(directory).catch(() => undefined) };
}

/**
 * The kubelet mounts files from a directory that is named after the pod's UID. Passing the UID in
 * a variable would change the pod template, and restart existing clusters.
 */
export function podUidIn(mountinfo: string): string | undefined {
  return /^(?:\S+ ){3}\S*\/([0-9a-f-]{36})\/(?:etc-hosts |containers\/)/mu.exec(mountinfo)?.[1];
}

/**
 * The sysfs entry lives exactly as long as the file system is mounted, and its inode number is not
 * reused. The ID in mountinfo is reused, and also changes when only the container restarts.
 */
async function mountIdOf(directory: string): Promise<string | undefined> {
  const device = basename(await readlink(await deviceOf(directory)));
  for (const type of await readdir('/sys/fs')) {
    const entry = await stat(join('/sys/fs', type, device), { bigint: true }).catch(() => null);
    if (entry !== null) return String(entry.ino);
  }
  return undefined;
}

async function deviceOf(directory: string): Promise<string> {
  const { dev } = await stat(directory, { bigint: true });
  const major = (dev >> 8n) & 0xfffn;
  const minor = (dev & 0xffn) | ((dev >> 12n) & 0xfff00n);
  return `/sys/dev/block/${major}:${minor}`;
}
