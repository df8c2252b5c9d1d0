/**
 * The primary's lease (I7). It is valid for `leaseMs` from the start of a raft read that a quorum
 * has confirmed. It bounds stale reads; the safety of writes does not depend on it.
 */

import { Bell, type Clock } from '@radondb/runtime';
import type { RaftNode } from '../ports.ts';

/** More would not help, because a read that takes longer than the lease does not renew it. */
const MAX_PENDING_READS = 5;
/** `askNow` ends this wait when the member is elected. */
const UNWANTED_MS = 60_000;

export class Lease {
  readonly #clock: Clock;
  readonly #leaseMs: number;
  #validUntilMs = Number.NEGATIVE_INFINITY;
  #onChange: () => void = () => undefined;
  #expiry: NodeJS.Timeout | null = null;
  readonly #bell = new Bell();

  constructor(deps: { readonly clock: Clock; readonly leaseMs: number }) {
    this.#clock = deps.clock;
    this.#leaseMs = deps.leaseMs;
  }

  /** The listener is called when the lease becomes valid and when it expires. */
  onChange(listener: () => void): void {
    this.#onChange = listener;
  }

  get remainingMs(): number {
    return Math.max(0, this.#validUntilMs - this.#clock.monotonicMs());
  }

  get valid(): boolean {
    return this.remainingMs > 0;
  }

  /** Renews now, so that a newly elected primary does not have to wait for its first lease. */
  askNow(): void {
    this.#bell.ring();
  }

  /**
   * Renews the lease five times per lease period while `wanted()` is true. Renewals overlap,
   * because on a slow machine one can take most of the period.
   */
  async keep(raft: RaftNode, wanted: () => boolean, signal: AbortSignal): Promise<void> {
    const intervalMs = this.#leaseMs / 5;
    let pending = 0;
    while (!signal.aborted) {
      if (wanted() && pending < MAX_PENDING_READS) {
        pending += 1;
        void this.#ask(raft, signal).finally(() => {
          pending -= 1;
        });
      }
      await this.#bell.wait(wanted() ? intervalMs : UNWANTED_MS, signal);
    }
  }

  async #ask(raft: RaftNode, signal: AbortSignal): Promise<void> {
    const sentMs = this.#clock.monotonicMs();
    try {
      await raft.read({ consistency: 'read-index', timeoutMs: this.#leaseMs, signal });
      this.#renew(sentMs + this.#leaseMs);
    } catch {
      // Without a timely confirmation, the lease expires.
    }
  }

  #renew(untilMs: number): void {
    const was = this.valid;
    this.#validUntilMs = Math.max(this.#validUntilMs, untilMs);
    this.#scheduleExpiry();
    if (!was && this.valid) this.#onChange();
  }

  /** A timer can fire a millisecond early. It is then set again, so that no expiry is missed. */
  #scheduleExpiry(): void {
    if (this.#expiry !== null) clearTimeout(this.#expiry);
    this.#expiry = setTimeout(() => {
      if (this.valid) this.#scheduleExpiry();
      else this.#onChange();
    }, this.remainingMs + 1);
    this.#expiry.unref();
  }
}
