/**
 * Says when this agent stood still, and why: a lease that lapses, or a failover that no fault explains, may come from it. Its event loop worked, or was not
 * given a processor, or waited within a call, for a disk as a rule.
 */
import type { Logger } from '@radondb/runtime';
import { procFileReader } from '@radondb/runtime/files';

const readProcFile = procFileReader();
const LOOK_EVERY_MS = 50;
const WORTH_TELLING_MS = 250;

/** Of the thread that runs the event loop, in milliseconds since it began. */
export interface ThreadTimes {
  readonly ranMs: number;
  /** Ready to run, while others had the processors. */
  readonly waitedMs: number;
}

export interface Standstills {
  look(): void;
  close(): void;
}

export function watchStandstills(
  log: Logger,
  now: () => number = () => performance.now(),
  times: () => ThreadTimes | null = readThreadTimes,
): Standstills {
  let last = { atMs: now(), times: times() };
  const look = (): void => {
    const next = { atMs: now(), times: times() };
    const stoodStillMs = next.atMs - last.atMs - LOOK_EVERY_MS;
    const before = last.times;
    last = next;
    if (stoodStillMs < WORTH_TELLING_MS) return;
    const spent = before !== null && next.times !== null ? since(before, next.times) : {};
    log.warn(
      { stoodStillMs: Math.round(stoodStillMs), ...spent },
      "the agent's event loop stalled",
    );
  };
  const timer = setInterval(look, LOOK_EVERY_MS);
  timer.unref();
  return { look, close: () => clearInterval(timer) };
}

function since(before: ThreadTimes, now: ThreadTimes): ThreadTimes {
  return {
    ranMs: Math.round(now.ranMs - before.ranMs),
    waitedMs: Math.round(now.waitedMs - before.waitedMs),
  };
}

/** Both together; null where the kernel does not count. */
export function processorMs(): number | null {
  const times = readThreadTimes();
  return times === null ? null : times.ranMs + times.waitedMs;
}

/** Null where the kernel does not count (proc(5), `schedstat`: nanoseconds run, nanoseconds waited, turns). */
function readThreadTimes(): ThreadTimes | null {
  const [ran, waited] = readProcFile('/proc/self/schedstat')?.split(' ').map(Number) ?? [];
  return ran === undefined || waited === undefined
    ? null
    : { ranMs: ran / 1e6, waitedMs: waited / 1e6 };
}
