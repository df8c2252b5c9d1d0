/** Tracks when this agent was last cut off from a majority, and so could not judge the primary. */
import { quorumOf } from './cluster-log.ts';

export class Isolation {
  #checkedAtMs = Number.POSITIVE_INFINITY;
  #isolatedAtMs = Number.NEGATIVE_INFINITY;

  /**
   * @param silences how long each voter has been silent, with zero for this one
   * @param limitMs a silence, or a pause of this agent, of this length counts as lost contact
   */
  note(nowMs: number, silences: readonly number[], limitMs: number): void {
    const heard = silences.filter((ms) => ms < limitMs).length;
    // An agent that has just started has not heard from its peers yet. That is not an outage.
    const hasHeard = silences.filter(Number.isFinite).length >= quorumOf(silences.length);
    if (hasHeard && heard < quorumOf(silences.length)) this.#isolatedAtMs = nowMs;
    this.noteRunning(nowMs, limitMs);
  }

  /** Replaces `note` while no voter can have been silent for `limitMs`. */
  noteRunning(nowMs: number, limitMs: number): void {
    if (nowMs - this.#checkedAtMs >= limitMs) this.#isolatedAtMs = nowMs;
    this.#checkedAtMs = nowMs;
  }

  reconnectedForMs(nowMs: number): number {
    return nowMs - this.#isolatedAtMs;
  }
}
