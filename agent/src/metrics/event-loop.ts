/** How late the event loop is: what delays a heartbeat or a fence without any error. */
import { monitorEventLoopDelay } from 'node:perf_hooks';

/** Milliseconds of history behind a reading: it speaks of the last one to two windows. */
const WINDOW_MS = 30_000;

export interface EventLoopMonitor {
  /** The 99th percentile of the delay in the current or the previous window, whichever is higher. */
  p99Ms(): number;
  close(): void;
}

export function monitorEventLoop(now: () => number = () => performance.now()): EventLoopMonitor {
  const resolution = 100;
  const histogram = monitorEventLoopDelay({ resolution });
  histogram.enable();
  let previous = { p99Ms: 0, endedAtMs: now() };
  return {
    p99Ms() {
      // The histogram counts the timer's own interval as delay.
      const p99Ms = Math.max(0, histogram.percentile(99) / 1e6 - resolution);
      if (now() - previous.endedAtMs >= WINDOW_MS) {
        previous = { p99Ms, endedAtMs: now() };
        histogram.reset();
      }
      return Math.max(p99Ms, previous.p99Ms);
    },
    close: () => void histogram.disable(),
  };
}
