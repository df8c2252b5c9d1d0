/** How far a standby is behind, from the GTID sets that the active site has reported. Pure. */
import { containsGtids, countGtids, type GtidSet, subtractGtids } from '@radondb/api';
import type { SiteLag } from '@radondb/api/agent-protocol';

const MAX_SAMPLES = 64;

export interface Sample {
  /** What the active site had executed. */
  readonly executed: GtidSet;
  readonly atMs: number;
}

/** Uses only this member's monotonic clock, so the clocks of the sites need not agree. */
export class LagMeter {
  /** Samples that the standby has not applied yet, oldest first. */
  #ahead: readonly Sample[] = [];
  #currentAtMs: number | null = null;

  /** The time of the newest sample that the standby has fully applied, or null if none. */
  get currentAtMs(): number | null {
    return this.#currentAtMs;
  }

  measure(latest: Sample, applied: GtidSet, nowMs: number): SiteLag {
    const samples = [...this.#ahead, latest];
    const reached = samples.findLastIndex(({ executed }) => containsGtids(applied, executed));
    this.#currentAtMs = samples[reached]?.atMs ?? this.#currentAtMs;
    const ahead = samples.slice(reached + 1);
    this.#ahead = ahead.length < MAX_SAMPLES ? ahead : ahead.filter((_, index) => index % 2 === 0);
    const transactions = countGtids(subtractGtids(latest.executed, applied));
    if (transactions === 0) return { seconds: 0, transactions };
    // A standby that has not been current since this agent started is at least this far behind.
    const sinceMs = this.#currentAtMs ?? ahead[0]?.atMs ?? nowMs;
    const seconds = Math.ceil((nowMs - sinceMs) / 100) / 10;
    return { seconds: seconds > 0 ? seconds : null, transactions };
  }
}
