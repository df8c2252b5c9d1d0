/** Spaces out checks whose cost grows with the number of tables. */

const MIN_PAUSE_MS = 10_000;
/** In the long run, the pauses are this many times as long as the checks. */
const PAUSE_FACTOR = 100;
/** Applies to checks of several minutes, which would otherwise run most of the time. */
const MIN_PAUSE_FACTOR = 10;
const MAX_POSTPONED_MS = 600_000;

/**
 * Returns the pause after each check. A part of the pauses can be postponed, so that a check that
 * has waited for a lock or a processor for a few seconds does not delay the next one by minutes.
 */
export function pacer(): (tookMs: number) => number {
  let owedMs = 0;
  return (tookMs) => {
    owedMs = Math.min(
      Math.max(2 * MAX_POSTPONED_MS, MIN_PAUSE_FACTOR * tookMs),
      owedMs + PAUSE_FACTOR * tookMs,
    );
    const pauseMs = Math.max(MIN_PAUSE_MS, owedMs - MAX_POSTPONED_MS);
    owedMs = Math.max(0, owedMs - pauseMs);
    return pauseMs;
  };
}
