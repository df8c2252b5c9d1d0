const MIB = 1024 * 1024;
/**
 * What mysqld 9.7.4 with 40 connections and its agent need beside the buffer pool and the applier
 * workers. A small member keeps no statistics by account, host and user.
 */
const BASE_MIB = { small: 300, usual: 380 } as const;
const SMALL_BELOW_MIB = 1024;
/** Each worker holds a queue of 9 MiB, used or not. */
const WORKER_MIB = 10;
/** The control blocks of the pages add 8% to the buffer pool. */
const POOL_OVERHEAD = 1.08;
/** InnoDB rounds the pool's size up to a multiple of it, times the number of instances. */
const CHUNK_MIB = 128;
/** The rest is for more connections, for temporary tables and for the agent while it works hard. */
const PLANNED_SHARE = 0.9;
/** The number of applier workers without a memory limit. */
const USUAL_WORKERS = 16;

/** How mysqld's memory is divided. */
export interface MemoryPlan {
  readonly poolMib: number;
  /** `innodb_buffer_pool_instances`. */
  readonly instances: number;
  /** `replica_parallel_workers`. */
  readonly workers: number;
  /** Whether optional buffers and statistics are left out. */
  readonly isSmall: boolean;
}

/**
 * The buffer pool gets half of the limit, or less if the container would otherwise be OOM-killed.
 * A replica needs about one applier worker for each client that commits at a time. With fewer, its
 * coordinator spins until one is free.
 * @param limitBytes the limit of the container, which the agent shares, or null if it has none
 * @param ownWorkers `replica_parallel_workers` from the spec
 * @param reservedMib for the agent's worker processes
 */
export function planMemory(
  limitBytes: number | null,
  ownWorkers: number | null,
  reservedMib = 0,
): MemoryPlan {
  if (limitBytes === null)
    return {
      poolMib: CHUNK_MIB,
      instances: 1,
      isSmall: false,
      workers: ownWorkers ?? USUAL_WORKERS,
    };
  const limitMib = limitBytes / MIB;
  const isSmall = limitMib < SMALL_BELOW_MIB;
  const workers = ownWorkers ?? Math.min(32, Math.max(4, Math.floor(limitMib / 100)));
  const left = (limitMib * PLANNED_SHARE - others(isSmall, workers) - reservedMib) / POOL_OVERHEAD;
  const wanted = Math.max(64, Math.floor(Math.min(limitMib / 2, left)));
  const instances = Math.min(8, Math.max(1, Math.floor(wanted / 1024)));
  const poolMib = wanted > CHUNK_MIB ? wanted - (wanted % (CHUNK_MIB * instances)) : wanted;
  return { poolMib, instances, workers, isSmall };
}

/** Whether a pool of that size fits into the limit beside everything else. */
export function fits(poolBytes: number, limitBytes: number): boolean {
  return spareMib(limitBytes, poolBytes) >= 0;
}

/**
 * What the limit leaves for connections, temporary tables and worker processes.
 * @param poolBytes null: as planned with `reservedMib`
 */
export function spareMib(limitBytes: number, poolBytes: number | null, reservedMib = 0): number {
  const { isSmall, workers, poolMib } = planMemory(limitBytes, null, reservedMib);
  const pool = poolBytes === null ? poolMib : poolBytes / MIB;
  return limitBytes / MIB - pool * POOL_OVERHEAD - others(isSmall, workers);
}

function others(isSmall: boolean, workers: number): number {
  return (isSmall ? BASE_MIB.small : BASE_MIB.usual) + workers * WORKER_MIB;
}
