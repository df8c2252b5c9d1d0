/** A permission to write that can expire, such as a leader's lease. */
export interface WriteGuard {
  /** Aborts when the permission ends. */
  readonly signal: AbortSignal;
  /** @throws LeadershipLostError if the permission has expired, even if no timer has fired yet */
  assertHeld(): void;
  /** The time until the permission expires unless it is renewed, or 0 if it has ended. */
  remainingMs(): number;
}
