import { backoffMs } from '@radondb/runtime';

const PAUSE = { baseMs: 100, maxMs: 5_000 };
/** The backoff is reset after a process has run for this long. */
const RESET_AFTER_MS = 10_000;

/** How long to wait before the next start. */
export interface Backoff {
  /** The delay in milliseconds after a process ran for `livedMs`. It doubles on quick exits. */
  next(livedMs: number): number;
}

export function createBackoff(minMs = 0): Backoff {
  let failures = 0;
  return {
    next: (livedMs) => {
      if (livedMs >= RESET_AFTER_MS) failures = 0;
      const waitMs = failures === 0 ? 0 : backoffMs(PAUSE, failures);
      failures += 1;
      return Math.max(minMs, waitMs);
    },
  };
}
