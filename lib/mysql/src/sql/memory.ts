/**
 * Keeps the memory of a transfer flat. Each statement leaves several megabytes of garbage, and V8
 * by default lets more than 100 MiB of it accumulate before it collects any.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const INTERVAL_BYTES = 12_000_000;
/** The Kubernetes client takes 60 MiB, and a forwarded port copies each byte several more times. */
const FORWARDED_INTERVAL_BYTES = 4_000_000;

let collect = (_options?: { flavor: 'last-resort' } | { type: 'minor' }): void => {};
let intervalBytes = INTERVAL_BYTES;
let bytesSinceCollection = 0;
let liveBytes = 0;
const usedBytes = (it = getHeapStatistics()): number => it.used_heap_size + it.external_memory;

/** Changes the settings of the whole process, so only a command or a worker calls it. */
export function limitGarbage(isForwarded: boolean): void {
  if (isForwarded) intervalBytes = FORWARDED_INTERVAL_BYTES;
  setFlagsFromString('--semi-space-growth-factor=1');
  setFlagsFromString('--no-concurrent-array-buffer-sweeping');
  setFlagsFromString('--expose-gc');
  collect = runInNewContext('gc');
  // Returns the memory that start-up has used to the system, before the Kubernetes client loads.
  if (isForwarded) collect({ flavor: 'last-resort' });
}

/** Counts transferred bytes toward the next collection. */
export function noteGarbage(bytes: number): void {
  bytesSinceCollection += bytes;
  if (bytesSinceCollection < intervalBytes) return;
  bytesSinceCollection = 0;
  // A full collection takes dozens of times as long, and most garbage is young.
  collect({ type: 'minor' });
  if (usedBytes() < liveBytes + intervalBytes / 2) return;
  collect();
  liveBytes = usedBytes();
}
