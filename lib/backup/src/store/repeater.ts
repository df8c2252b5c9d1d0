/** Repeats the requests to an object store while the cause of their failure may pass. */
import { setTimeout as sleep } from 'node:timers/promises';
import { backoffMs } from '@radondb/runtime';
import type { StoreError, StoreOptions } from './store.ts';

export const IDLE_TIMEOUT_MS = 30_000;
export const ATTEMPTS = 3;
const PAUSE = { baseMs: 100, maxMs: 5_000 };

export class Repeater {
  readonly #options: StoreOptions;
  #hasWorked = false;

  constructor(options: StoreOptions) {
    this.#options = options;
  }

  async run<T>(
    send: () => Promise<T>,
    explain: (cause: unknown) => StoreError,
    signal: AbortSignal | undefined,
  ): Promise<T> {
    const patienceMs = this.#hasWorked ? (this.#options.patienceMs ?? 0) : 0;
    let deadline: number | undefined;
    for (let attempt = 1; ; attempt += 1) {
      try {
        const answer = await send();
        this.#hasWorked = true;
        return answer;
      } catch (cause) {
        signal?.throwIfAborted();
        const error = explain(cause);
        const mayPass = error.code === 'STORE_UNAVAILABLE' || error.code === 'STORE_CREDENTIALS';
        deadline ??= performance.now() + patienceMs;
        if (!mayPass || (attempt >= ATTEMPTS && performance.now() >= deadline)) throw error;
        this.#options.onRetry?.(error);
        const pauseMs = backoffMs(PAUSE, attempt);
        await sleep(pauseMs, undefined, { signal }).catch(() => signal?.throwIfAborted());
      }
    }
  }
}
