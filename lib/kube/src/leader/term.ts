/** One period of leadership, from acquiring the lease until it is lost or released. */

import type { WriteGuard } from '../client/write-guard.ts';
import type { Clock } from '../clock.ts';

/** This process is not the leader, so it must leave the write to the next leader. */
export class LeadershipLostError extends Error {
  override readonly name = 'LeadershipLostError';
  readonly code = 'LEADERSHIP_LOST';

  constructor(why: string) {
    super(`no longer the leader: ${why}`);
  }
}

/**
 * A term expires `renewDeadlineMs` after its last successful renewal was sent. No other candidate
 * can acquire the lease by then, because they wait for the longer lease duration, counted from when
 * they saw that renewal. Every check reads the clock, so a process that was paused detects the
 * expiry even before its timer fires.
 */
export class Term implements WriteGuard {
  readonly #clock: Clock;
  readonly #renewDeadlineMs: number;
  readonly #ended = new AbortController();
  #validUntil: number;
  #cancelTimer: () => void = () => {};

  constructor(options: {
    readonly clock: Clock;
    readonly renewDeadlineMs: number;
    readonly sentAt: number;
  }) {
    this.#clock = options.clock;
    this.#renewDeadlineMs = options.renewDeadlineMs;
    this.#validUntil = options.sentAt + options.renewDeadlineMs;
    this.#arm();
  }

  /** Aborts with a LeadershipLostError. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** Checks the clock, and ends the term if it has expired. */
  get isHeld(): boolean {
    if (this.#ended.signal.aborted) return false;
    if (this.#clock.now() < this.#validUntil) return true;
    this.end('the lease was not renewed in time');
    return false;
  }

  remainingMs(): number {
    return this.isHeld ? this.#validUntil - this.#clock.now() : 0;
  }

  assertHeld(): void {
    if (!this.isHeld) this.#ended.signal.throwIfAborted();
  }

  /** Extends the term after a successful renewal. Returns false if it has already ended. */
  renewed(sentAt: number): boolean {
    if (!this.isHeld) return false;
    this.#validUntil = Math.max(this.#validUntil, sentAt + this.#renewDeadlineMs);
    this.#arm();
    return true;
  }

  end(why: string): void {
    this.#cancelTimer();
    if (!this.#ended.signal.aborted) this.#ended.abort(new LeadershipLostError(why));
  }

  #arm(): void {
    this.#cancelTimer();
    const remainingMs = this.#validUntil - this.#clock.now();
    this.#cancelTimer = this.#clock.setTimer(remainingMs, () => {
      // Timers use a different clock, so they can fire a few milliseconds early.
      if (this.isHeld) this.#arm();
    });
  }
}
