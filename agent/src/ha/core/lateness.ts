/**
 * Tracks an agent's recent scheduling delays. A CPU-starved agent looks like a dead one, but
 * starvation tends to recur, so a recently delayed agent gets a longer failure timeout.
 */
const HALF_LIFE_MS = 30_000;
/** Garbage collection and load peaks cause delays up to this length on a healthy machine. */
const USUAL_MS = 150;
const DELAY_FACTOR = 2;
/** A silent primary is replaced within two seconds on any machine. */
const MAX_EXTENSION_MS = 700;

export class Lateness {
  #worstMs = 0;
  #atMs = 0;

  /** The longest delay, with exponential decay. */
  at(nowMs: number): number {
    return this.#worstMs * 0.5 ** ((nowMs - this.#atMs) / HALF_LIFE_MS);
  }

  note(lateMs: number, nowMs: number): void {
    if (lateMs < this.at(nowMs)) return;
    this.#worstMs = lateMs;
    this.#atMs = nowMs;
  }
}

/** The milliseconds to add to the failure timeout after a scheduling delay of `lateMs`. */
export function timeoutExtensionMs(lateMs: number): number {
  return Math.min(MAX_EXTENSION_MS, Math.max(0, DELAY_FACTOR * (lateMs - USUAL_MS)));
}
