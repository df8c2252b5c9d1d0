/** Measures how fast a volume fills. */
import type { DiskSpace } from '@radondb/runtime/files';
import type { FillingSpace } from './disk-space.ts';

const WINDOW_MS = 1_500;
/** Stopping the writes lowers the rate. If the thresholds fell at once, they would flap. */
const HOLD_MS = 30_000;

export class FillRate {
  #last: { readonly freeBytes: number; readonly atMs: number; readonly rate: number } | null = null;
  #recent: readonly { readonly rate: number; readonly atMs: number }[] = [];

  /** Adds the highest recent rate that lasted for two windows. A single allocation has no rate. */
  track(space: DiskSpace, nowMs: number): FillingSpace {
    const { freeBytes } = space;
    this.#last ??= { freeBytes, atMs: nowMs, rate: 0 };
    const last = this.#last;
    if (nowMs - last.atMs >= WINDOW_MS) {
      const rate = (1_000 * (last.freeBytes - freeBytes)) / (nowMs - last.atMs);
      const kept = this.#recent.filter(({ atMs }) => nowMs - atMs < HOLD_MS);
      this.#recent = [...kept, { rate: Math.min(rate, last.rate), atMs: nowMs }];
      this.#last = { freeBytes, atMs: nowMs, rate };
    }
    return { ...space, bytesPerSecond: Math.max(0, ...this.#recent.map(({ rate }) => rate)) };
  }
}
