/** Tracks when this agent last heard no majority. The silence of the primary meant nothing then. */
import { quorumOf } from './cluster-log.ts';

export class Isolation {
  #lookedAtMs = Number.POSITIVE_INFINITY;
  #isolatedAtMs = Number.NEGATIVE_INFINITY;

  /**
   * @param silences of every voter, with zero for this one
   * @param limitMs how long a member may be silent, and this agent stopped
   */
  note(nowMs: number, silences: readonly number[], limitMs: number): void {
    const heard = silences.filter((ms) => ms < limitMs).length;
    // An agent that has just started has heard nobody, which is no outage.
    const hasHeard = silences.filter(Number.isFinite).length >= quorumOf(silences.length);
    const wasStopped = nowMs - this.#lookedAtMs >= limitMs;
    this.#lookedAtMs = nowMs;
    if (wasStopped || (hasHeard && heard < quorumOf(silences.length))) this.#isolatedAtMs = nowMs;
  }

  reconnectedForMs(nowMs: number): number {
    return nowMs - this.#isolatedAtMs;
  }
}
