/** Monotonic clocks, which are not affected by changes to the system time. */
import { uptime } from 'node:os';
import { MAX_TIMER_MS } from '@radondb/runtime';

export interface Clock {
  /** Milliseconds since an arbitrary origin. The value never decreases. */
  now(): number;
  /** Returns a function that cancels the timer. */
  setTimer(delayMs: number, callback: () => void): () => void;
}

export const systemClock: Clock = {
  now: () => performance.now(),
  setTimer(delayMs, callback) {
    const timer = setTimeout(callback, Math.min(Math.max(0, delayMs), MAX_TIMER_MS));
    return () => clearTimeout(timer);
  },
};

/**
 * On Linux, this clock also advances while the machine is suspended, unlike performance.now().
 * Otherwise a laptop that resumes would treat an expired lease as valid. The resolution is 10 ms.
 */
export const leaseClock: Clock =
  process.platform === 'linux' ? { ...systemClock, now: () => uptime() * 1000 } : systemClock;

/** @throws the signal's reason */
export function sleep(clock: Clock, delayMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal.aborted) return reject(signal.reason);
    const aborted = (): void => {
      cancel();
      reject(signal.reason);
    };
    const cancel = clock.setTimer(delayMs, () => {
      signal.removeEventListener('abort', aborted);
      resolve();
    });
    signal.addEventListener('abort', aborted, { once: true });
  });
}
