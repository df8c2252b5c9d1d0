/** Decides when the sessions that block a replica's applier are reported and closed. */
import { containsGtids, type GtidSet } from '@radondb/api';

/** The other half of `maxLag` is left for detection, and for applying what has queued up. */
const SHARE_OF_MAX_LAG = 0.5;
const SEARCH_AFTER_MS = 2_000;

interface Progress {
  readonly executed: GtidSet;
  readonly retrieved: GtidSet;
  readonly lagMs: number | null;
}

export function blockerStep(behindMs: number, maxLagMs: number): 'none' | 'report' | 'end' {
  const limitMs = maxLagMs * SHARE_OF_MAX_LAG;
  if (behindMs >= limitMs) return 'end';
  return behindMs >= Math.min(SEARCH_AFTER_MS, limitMs / 2) ? 'report' : 'none';
}

/** The server's lag depends on two clocks and can be unknown, so the time without a commit counts too. */
export class ApplierProgress {
  #last: { readonly executed: GtidSet; readonly atMs: number } | null = null;

  behindMs({ executed, retrieved, lagMs }: Progress, nowMs: number): number {
    if (containsGtids(executed, retrieved)) {
      this.#last = null;
      return 0;
    }
    if (this.#last === null || !containsGtids(this.#last.executed, executed))
      this.#last = { executed, atMs: nowMs };
    return Math.max(lagMs ?? 0, nowMs - this.#last.atMs);
  }
}
