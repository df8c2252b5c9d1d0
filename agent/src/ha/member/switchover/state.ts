import type { EpochMark } from '../epoch-mark.ts';

/** The planned changes that are in progress on this member. */
export class SwitchoverState {
  /** The `serving` that is about to end, so that proxies begin nothing new. Not a safety rule. */
  announced: EpochMark | null = null;
  /** No client is connected and no commit is in doubt, so the next promise needs no kill (X1). */
  quiesced: EpochMark | null = null;
  /** Until this monotonic time, proxies keep read sessions away from this member. */
  readersLeaveUntilMs = Number.NEGATIVE_INFINITY;
  /** Until this monotonic time, proxies keep idle sessions away from this primary. */
  idleLeaveUntilMs = Number.NEGATIVE_INFINITY;
  /** The agent was asked to shut down. */
  isTerminating = false;
  /** How many switchovers were aborted after they had begun to disconnect clients. */
  aborted = 0;

  /** @param serving null withdraws the announcement */
  announce(serving: EpochMark | null): void {
    this.announced = serving;
  }

  /** @param mark null when writes may resume, or when the promise has been made */
  markQuiesced(mark: EpochMark | null): void {
    this.quiesced = mark;
  }

  recordAbort(): void {
    this.aborted += 1;
  }

  divertReaders(untilMs: number): void {
    this.readersLeaveUntilMs = untilMs;
  }

  divertIdleSessions(untilMs: number): void {
    this.idleLeaveUntilMs = untilMs;
  }

  beginTermination(): void {
    this.isTerminating = true;
  }
}
