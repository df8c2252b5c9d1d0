/** A deadline that measures the time without progress. */
import { anySignal } from './signals.ts';

const CHECK_EVERY_MS = 500;

export interface ProgressLimit {
  /** The longest time without progress. */
  readonly stallMs: number;
  /** Polled while the work runs, but not for work that ends quickly. A rejection means false. */
  isProgressing(): Promise<boolean>;
  readonly signal?: AbortSignal | undefined;
}

/** Runs `work` with a signal that aborts with a `TimeoutError` when progress has stopped. */
export async function whileProgressing<T>(
  { stallMs, isProgressing, signal }: ProgressLimit,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const stalled = new AbortController();
  const expire = (): void =>
    stalled.abort(new DOMException(`no progress for ${stallMs} ms`, 'TimeoutError'));
  const everyMs = Math.min(CHECK_EVERY_MS, stallMs / 4);
  let isOver = false;
  const check = async (): Promise<void> => {
    const hasProgressed = await isProgressing().catch(() => false);
    if (isOver) return;
    if (hasProgressed) {
      clearTimeout(deadline);
      deadline = setTimeout(expire, stallMs);
    }
    poll = setTimeout(() => void check(), everyMs);
  };
  let deadline = setTimeout(expire, stallMs);
  let poll = setTimeout(() => void check(), everyMs);
  try {
    return await work(signal === undefined ? stalled.signal : anySignal(signal, stalled.signal));
  } finally {
    isOver = true;
    clearTimeout(deadline);
    clearTimeout(poll);
  }
}
