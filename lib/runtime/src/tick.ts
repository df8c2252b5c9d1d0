/**
 * The timer for periodic work. An idle process pays mostly for waking up with cold CPU caches, so
 * loops wait for multiples of their periods and run together.
 */

/** A timer can fire this much early by the clock. */
const EARLY_MS = 2;

type Waiters = Set<() => void>;

const byTime = new Map<number, { readonly timer: NodeJS.Timeout; readonly waiters: Waiters }>();
/** Each signal gets one listener, because adding one costs more than the rest of a wait. */
const bySignal = new WeakMap<AbortSignal, Waiters>();

/**
 * Resolves at the next multiple of `periodMs`, but waits at least half a period, so that the rounds
 * of a slow loop stay apart. It resolves early when the signal aborts, and never rejects.
 */
export function tick(periodMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => (signal.aborted ? resolve() : onTick(periodMs, signal, resolve)));
}

/** Like `tick`, but rejects with the signal's reason when it aborts. */
export async function tickOrThrow(periodMs: number, signal: AbortSignal): Promise<void> {
  await tick(periodMs, signal);
  signal.throwIfAborted();
}

/** The callback form of `tick`, for a signal that has not aborted. The result ends the wait early. */
export function onTick(periodMs: number, signal: AbortSignal, run: () => void): () => void {
  const nowMs = performance.now();
  const alignedMs = (Math.floor((nowMs + EARLY_MS) / periodMs) + 1) * periodMs;
  const atMs = Math.max(alignedMs, nowMs + periodMs / 2);
  const { timer, waiters } = byTime.getOrInsertComputed(atMs, () => {
    const waiters: Waiters = new Set();
    return { timer: setTimeout(wakeAll, Math.ceil(atMs - nowMs), waiters), waiters };
  });
  const ofSignal = waitersOf(signal);
  const wake = (): void => {
    if (!waiters.delete(wake)) return;
    ofSignal.delete(wake);
    if (waiters.size === 0) {
      clearTimeout(timer);
      byTime.delete(atMs);
    }
    run();
  };
  waiters.add(wake);
  ofSignal.add(wake);
  return wake;
}

function waitersOf(signal: AbortSignal): Waiters {
  const known = bySignal.get(signal);
  if (known !== undefined) return known;
  const waiters: Waiters = new Set();
  bySignal.set(signal, waiters);
  signal.addEventListener('abort', () => wakeAll(waiters), { once: true });
  return waiters;
}

function wakeAll(waiters: Waiters): void {
  for (const wake of waiters) wake();
}
