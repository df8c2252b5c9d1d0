/** How long a rollout waits after a hand-over that failed: each try shuts all clients out for a moment before it is taken back. */
import { backoffDelayMs } from '@radondb/runtime';

const PAUSE = { baseMs: 15_000, maxMs: 600_000 } as const;

export class HandOverPauses {
  readonly #failed = new Map<string, { readonly failures: number; readonly notBeforeMs: number }>();
  readonly #random: () => number;

  constructor(random: () => number) {
    this.#random = random;
  }

  /** @param key of the cluster */
  isDue(key: string, nowMs: number): boolean {
    return nowMs >= (this.#failed.get(key)?.notBeforeMs ?? 0);
  }

  failed(key: string, nowMs: number): void {
    const failures = (this.#failed.get(key)?.failures ?? 0) + 1;
    const notBeforeMs = nowMs + backoffDelayMs(PAUSE, failures, this.#random());
    this.#failed.set(key, { failures, notBeforeMs });
  }

  forget(key: string): void {
    this.#failed.delete(key);
  }
}
