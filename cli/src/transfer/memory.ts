/**
 * Keeps the memory of a transfer flat. Each statement leaves several megabytes of garbage, and V8
 * by default lets more than 100 MiB of it accumulate before it collects any.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const COLLECT_EVERY_BYTES = 12_000_000;

let collect = (): void => {};
let bytesSinceCollection = 0;

/** Changes the settings of the whole process, so only a command calls it. */
export function limitGarbage(): void {
  setFlagsFromString('--semi-space-growth-factor=1');
  setFlagsFromString('--expose-gc');
  collect = runInNewContext('gc');
}

/** Counts transferred bytes toward the next collection. */
export function noteGarbage(bytes: number): void {
  bytesSinceCollection += bytes;
  if (bytesSinceCollection < COLLECT_EVERY_BYTES) return;
  bytesSinceCollection = 0;
  collect();
}
