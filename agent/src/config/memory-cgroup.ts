/** Reads the memory controller of this container, with cgroup v1 or v2. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readOrEmpty } from '@radondb/runtime/files';

/** The lines of `memory.stat` that the kernel cannot reclaim, in cgroup v2 and in v1. */
const HELD =
  /^(?:anon|shmem|kernel_stack|pagetables|sock|slab_unreclaimable|total_rss|total_shmem) (\d+)$/gm;

/** The reads are synchronous: they take microseconds, and a stalled disk can fill the thread pool. */
export interface MemoryCgroup {
  /** The memory in use. The page cache counts as free, unlike in `memory.current`. */
  heldBytes(): number;
  /** The part of it that is in transparent huge pages. */
  hugeBytes(): number;
  /** The minor page faults of a thread, times the size of a normal page. 0 if it has ended. */
  touchedBy(pid: number, thread: number): number;
  /** Null without a limit. It changes when the pod is resized in place. */
  limitBytes(): number | null;
  /** The limit, or `memory.high` if that is lower. Above it, the kernel stalls all processes. */
  usableBytes(): number | null;
  /** How many of its processes the kernel has killed for lack of memory. */
  oomKills(): number;
}

/** @returns null if the cgroup cannot be read */
export function findMemoryCgroup(root = '/', pid: number | 'self' = 'self'): MemoryCgroup | null {
  const own = readOrEmpty(join(root, `proc/${pid}/cgroup`));
  const v1 = /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)$/m.exec(own)?.[1];
  const mount = join(root, 'sys/fs/cgroup', v1 === undefined ? '' : 'memory');
  // Unless the container sees the cgroups of the node, its own is at the top of the mount.
  const folder = [join(mount, v1 ?? /^0::(.*)$/m.exec(own)?.[1] ?? ''), mount].find((it) =>
    existsSync(join(it, 'memory.stat')),
  );
  if (folder === undefined) return null;
  const stat = join(folder, 'memory.stat');
  const events = join(folder, v1 === undefined ? 'memory.events' : 'memory.oom_control');
  const limit = join(folder, v1 === undefined ? 'memory.max' : 'memory.limit_in_bytes');
  let pageKib: number | undefined;
  return {
    heldBytes: () => parseHeldBytes(readOrEmpty(stat)),
    hugeBytes: () =>
      Number(/^(?:anon_thp|total_rss_huge) (\d+)$/m.exec(readOrEmpty(stat))?.[1] ?? 0),
    touchedBy(owner, thread) {
      pageKib ??= Number(
        /^KernelPageSize: *(\d+)/m.exec(readOrEmpty('/proc/self/smaps'))?.[1] ?? 4,
      );
      const faults = /\) (?:\S+ ){7}(\d+)/.exec(
        readOrEmpty(`/proc/${owner}/task/${thread}/stat`),
      )?.[1];
      return 1024 * pageKib * Number(faults ?? 0);
    },
    limitBytes: () => lowestOf([limit]),
    usableBytes: () => lowestOf([limit, join(folder, 'memory.high')]),
    oomKills: () => parseOomKills(readOrEmpty(events)),
  };
}

export function parseHeldBytes(stat: string): number {
  return [...stat.matchAll(HELD)].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
}

export function parseOomKills(events: string): number {
  return Number(/^oom_kill (\d+)$/m.exec(events)?.[1] ?? 0);
}

/** Without a limit, v2 has "max", and v1 has almost 2^63. */
function lowestOf(files: readonly string[]): number | null {
  const limits = files
    .map((it) => Number.parseInt(readOrEmpty(it), 10))
    .filter(Number.isSafeInteger);
  return limits.length === 0 ? null : Math.min(...limits);
}
