/** B8: a Job compares three clocks, so that a wrong one deletes nothing early. */
import { randomBytes } from 'node:crypto';
import { timelineFolder } from '@radondb/api/backup';
import { StoreError } from '../store/store.ts';
import type { Job } from './job.ts';

/** Stores round their times, and the controller's is late by the start of the pod. */
const AGREE_WITHIN_MS = 60_000;
/** A pod may take 30 minutes to start. */
const REPORTED_BEYOND_MS = 3_600_000;

/** Unix times of one moment. */
export interface Clocks {
  readonly job: number;
  readonly controller: number | undefined;
  /** Undefined if the store refuses writes, because a full store must still be pruned. */
  readonly store: number | undefined;
}

type Reader = Omit<Job, 'report'>;

export function jobTime({ now = Date.now }: Pick<Job, 'now'>): number {
  return now();
}

export async function readClocks(job: Reader): Promise<Clocks> {
  const store = await readStoreClock(job);
  return { job: jobTime(job), controller: job.controllerNow?.(), store };
}

/** The time that every clock has reached, to within a minute. */
export function agreedTime({ job, controller = job, store = job }: Clocks): number {
  const earliest = Math.min(controller, store);
  return earliest < job - AGREE_WITHIN_MS ? earliest : job;
}

/**
 * The date of a backup. With too early a date, a restore would pass its target, and retention would
 * delete the backup early. The controller's clock is inexact, so it only rules out gross errors.
 */
export function backupTime(job: Pick<Job, 'now' | 'controllerNow'>, donorMs: number): number {
  const times = [jobTime(job), donorMs];
  const controllerMs = job.controllerNow?.() ?? Infinity;
  const plausible = times.filter((ms) => Math.abs(ms - controllerMs) <= REPORTED_BEYOND_MS);
  return Math.max(...(plausible.length > 0 ? plausible : times));
}

/** Undefined unless one of the clocks is certainly wrong. */
export function describeSkew({ job, controller, store }: Clocks): string | undefined {
  const times = [job, controller ?? job, store ?? job];
  if (Math.max(...times) - Math.min(...times) <= REPORTED_BEYOND_MS) return undefined;
  const named = { "the Job's node": job, 'the controller': controller, 'the store': store };
  const readings = Object.entries(named).flatMap(([name, ms]) =>
    ms === undefined ? [] : `${name} has ${new Date(ms).toISOString()}`,
  );
  return `The clocks differ: ${readings.join(', ')}. Retention uses the earliest time until they are corrected`;
}

/** Every kind of store dates its objects, so this writes an empty one. */
async function readStoreClock({ store, timeline, signal }: Reader): Promise<number | undefined> {
  const folder = `${timelineFolder(timeline)}clock/`;
  const own = folder + randomBytes(8).toString('hex');
  let storedMs: number | undefined;
  try {
    await store.put(own, new Uint8Array(), { signal });
    const objects = await Array.fromAsync(store.list(folder, { signal }));
    storedMs = objects.find(({ key }) => key === own)?.modifiedMs;
    // Oldest first, because a bucket's lock ends in that order.
    for (const { key } of objects.toSorted((a, b) => a.modifiedMs - b.modifiedMs))
      await store.delete(key, { signal });
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
  }
  return storedMs || undefined;
}
