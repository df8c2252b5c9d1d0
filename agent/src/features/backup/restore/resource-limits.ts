/** Keeps a restore within the disk space and the memory that its member can spare. */
import { setTimeout as sleep } from 'node:timers/promises';
import { formatBytes } from '@radondb/api';
import { MIN_REPLAY_BYTES, RestoreError, type RestoreOptions } from '@radondb/backup/restore';
import { anySignal } from '@radondb/runtime';
import type { DiskSpace } from '@radondb/runtime/files';
import { atRiskBelowBytes, lowBelowBytes, stopsBelowBytes } from '../../../ha/core/disk-space.ts';
import { FillRate } from '../../../ha/core/fill-rate.ts';

const POLL_MS = 100;
/** Headroom for program code in the page cache, and for allocations between two checks. */
const STOP_BYTES = 64 * 1024 ** 2;
/** The share of free memory for a new cluster's server. The rest lets this process grow. */
const BOOTSTRAP_SHARE = 0.85;
/** In place, the member's own buffer pool and connections can still grow. */
const IN_PLACE_SHARE = 0.5;

export interface Surroundings {
  /** The member's own server is running. */
  readonly isInPlace: boolean;
  readonly hasBinlogEndpoint: boolean;
  space(): Promise<DiskSpace>;
  /** Undefined without a memory limit. */
  freeMemory(): Promise<number | undefined>;
}

type Room = Pick<RestoreOptions, 'reserveBytes' | 'serverMemory' | 'signal'>;

/**
 * `work` gets a signal that stops it before the member would purge binary logs for space, refuse
 * writes or be OOM-killed.
 * @throws RestoreError VolumeTooSmall or MemoryTooSmall, or what `work` throws
 */
export async function withResourceLimits<T>(
  around: Surroundings,
  outer: AbortSignal,
  work: (room: Room) => Promise<T>,
): Promise<T> {
  const space = await around.space();
  const reserveBytes = reserveOf(space, around);
  const serverMemory = async (): Promise<number | undefined> => {
    const free = await around.freeMemory();
    if (free === undefined) return undefined;
    const needed = MIN_REPLAY_BYTES + STOP_BYTES;
    if (free < needed)
      throw lackOfMemory(
        around,
        `A restore needs ${formatBytes(needed)} of memory, and the member's container has only ${formatBytes(Math.max(0, free))} free`,
      );
    return (free - STOP_BYTES) * (around.isInPlace ? IN_PLACE_SHARE : BOOTSTRAP_SHARE);
  };
  await serverMemory();
  const stop = new AbortController();
  const signal = anySignal(outer, stop.signal);
  const watching = watch(around, reserveBytes, signal).catch((error: unknown) => stop.abort(error));
  try {
    // `work` measures the whole file system.
    const allReservedBytes = reserveBytes + (space.reservedBytes ?? 0);
    return await work({ reserveBytes: allReservedBytes, serverMemory, signal });
  } catch (error) {
    // An error that the abort caused does not mean that the backup is damaged.
    throw signal.aborted ? signal.reason : error;
  } finally {
    stop.abort();
    await watching;
  }
}

/** What the server of a backup Job may use. The Job has no database to protect, so it always tries. */
export function jobServerMemory(freeBytes: number): number {
  return Math.max(MIN_REPLAY_BYTES, (freeBytes - STOP_BYTES) * BOOTSTRAP_SHARE);
}

/** The member's disk thresholds, plus one unit for the writes between two checks. */
function reserveOf(space: DiskSpace, { isInPlace, hasBinlogEndpoint }: Surroundings): number {
  const unit = stopsBelowBytes(space);
  // The restored server must be able to accept writes.
  if (!isInPlace) return 2 * unit;
  return (hasBinlogEndpoint ? 2 : 1) * lowBelowBytes(space) + unit;
}

async function watch(
  around: Surroundings,
  reserveBytes: number,
  signal: AbortSignal,
): Promise<never> {
  const rate = new FillRate();
  for (;;) {
    await sleep(POLL_MS, undefined, { signal });
    const space = rate.track(await around.space(), performance.now());
    // The restore's own writes raise the thresholds of the member.
    const memberBytes = around.isInPlace ? atRiskBelowBytes(space) + stopsBelowBytes(space) : 0;
    const leastBytes = Math.max(reserveBytes, memberBytes);
    if (space.freeBytes < leastBytes) {
      const problem = `The restore was stopped because less than ${formatBytes(leastBytes)} of the volume was free, which the member needs. Increase spec.storage.size`;
      throw new RestoreError('VolumeTooSmall', problem);
    }
    if (((await around.freeMemory()) ?? STOP_BYTES) < STOP_BYTES)
      throw lackOfMemory(
        around,
        "The restore was stopped because the member's container was about to reach its memory limit",
      );
  }
}

function lackOfMemory({ isInPlace }: Surroundings, problem: string): RestoreError {
  const advice = isInPlace ? ', lower innodb_buffer_pool_size, or restore into a new cluster' : '';
  return new RestoreError(
    'MemoryTooSmall',
    `${problem}. Raise spec.mysql.resources.limits.memory${advice}`,
  );
}
