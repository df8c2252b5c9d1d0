import { containsGtids, type GtidSet } from '@radondb/api';
import { LagMeter, type Sample } from '../../../ha/sites/lag.ts';

/** Beyond this, a lower bound is worth reporting. */
const UNKNOWN_FOR_MS = 60_000;

/**
 * The lag behind a migration's source. After a copy it can be hours, but it can be measured only
 * from the first reading on. It therefore counts as unknown until that reading has been applied.
 */
export class SourceLag {
  readonly #meter = new LagMeter();
  #first: Sample | null = null;

  measure(latest: Sample, applied: GtidSet, nowMs: number) {
    this.#first ??= latest;
    const { seconds, transactions } = this.#meter.measure(latest, applied, nowMs);
    const isKnown =
      containsGtids(applied, this.#first.executed) || nowMs - this.#first.atMs > UNKNOWN_FOR_MS;
    return { seconds: isKnown ? Math.floor(seconds ?? 0) : undefined, transactions };
  }
}
