/** How long to wait after failures in a row. Pure. */

export interface Backoff {
  /** After the first failure. Milliseconds. */
  readonly baseMs: number;
  readonly maxMs: number;
}

/** Doubles with every failure, up to `maxMs`. `failures` ≥ 1. */
export function backoffMs({ baseMs, maxMs }: Backoff, failures: number): number {
  return Math.min(maxMs, baseMs * 2 ** (failures - 1));
}

/**
 * `backoffMs`, reduced to a random part of the upper half, so that a thousand clients which an
 * outage has made step together do not come back together. `failures` ≥ 1; `random` in [0, 1).
 */
export function backoffDelayMs(backoff: Backoff, failures: number, random: number): number {
  return backoffMs(backoff, failures) * (0.5 + random / 2);
}
