/** Deadlines and aborts. The linter allows `AbortSignal.any` and `AbortSignal.timeout` nowhere else. */
import { setTimeout as sleep } from 'node:timers/promises';

/** A longer delay overflows `setTimeout`, which then fires at once. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

function ignore(): void {}

/** Returns a signal that aborts with the reason of the first of `sources` to abort. */
export function anySignal(...sources: readonly (AbortSignal | undefined)[]): AbortSignal {
  const signal = AbortSignal.any(sources.filter((source) => source !== undefined));
  // A listener makes Node subscribe to the sources now. Some versions otherwise lose an abort
  // if its source is garbage-collected (https://github.com/nodejs/node/issues/65995).
  signal.addEventListener('abort', ignore);
  signal.removeEventListener('abort', ignore);
  return signal;
}

/**
 * Returns a signal that aborts with a `TimeoutError` after `ms`, or earlier when `outer` aborts.
 * Its timer does not keep the process alive.
 */
export function timeoutSignal(ms: number, outer?: AbortSignal): AbortSignal {
  const timeout = new AbortController();
  const expire = (): void =>
    timeout.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  setTimeout(expire, Math.min(ms, MAX_TIMER_MS)).unref();
  return outer === undefined ? timeout.signal : anySignal(outer, timeout.signal);
}

/** Resolves when the signal aborts, or at once if it already has. */
export function aborted(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve(), { once: true });
  });
}

/** Resolves after `ms`, or earlier when the signal aborts. It never rejects. */
export async function pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
  await sleep(ms, undefined, { signal }).catch(ignore);
}
