/** Detects a primary that is paused (I7) for most of the time, although no single pause is long. */
import { PAUSES_WINDOW_MS } from './stalled-primary.ts';

export class PauseShare {
  #samples: readonly { readonly atMs: number; readonly pausedMs: number }[] = [];
  #sinceMs: number | null = null;

  /**
   * @param pausedMs the total of all pauses so far, or null if this member is not the primary
   * @returns for how long it has been mostly paused
   */
  note(atMs: number, pausedMs: number | null): number | null {
    const recent = this.#samples.filter((it) => atMs - it.atMs <= PAUSES_WINDOW_MS);
    this.#samples = pausedMs === null ? [] : [...recent, { atMs, pausedMs }];
    const lostMs = (pausedMs ?? 0) - (this.#samples[0]?.pausedMs ?? 0);
    this.#sinceMs = lostMs > PAUSES_WINDOW_MS / 2 ? (this.#sinceMs ?? atMs - lostMs) : null;
    return this.#sinceMs === null ? null : Math.round(atMs - this.#sinceMs);
  }
}
