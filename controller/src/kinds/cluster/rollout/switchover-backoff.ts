/** Backs off after a failed switchover, because every attempt briefly blocks all clients. */
import { backoffDelayMs } from '@radondb/runtime';

const BACKOFF = { baseMs: 15_000, maxMs: 600_000 } as const;

export class SwitchoverBackoff {
  readonly #failed = new Map<string, { readonly failures: number; readonly notBeforeMs: number }>();
  readonly #random: () => number;

  constructor(random: () => number) {
    this.#random = random;
  }

  /** @param key the cluster's `namespace/name` */
  isDue(key: string, nowMs: number): boolean {
    return nowMs >= (this.#failed.get(key)?.notBeforeMs ?? 0);
  }

  failed(key: string, nowMs: number): void {
    const failures = (this.#failed.get(key)?.failures ?? 0) + 1;
    const notBeforeMs = nowMs + backoffDelayMs(BACKOFF, failures, this.#random());
    this.#failed.set(key, { failures, notBeforeMs });
  }

  forget(key: string): void {
    this.#failed.delete(key);
  }
}
