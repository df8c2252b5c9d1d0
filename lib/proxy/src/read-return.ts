/** Returns read sessions from the primary to the replicas, spread over time. */
import type { Link } from './link.ts';

export class ReadReturn {
  readonly #withinMs: number;
  readonly #timers = new Map<Link, NodeJS.Timeout>();

  constructor(withinMs: number) {
    this.#withinMs = withinMs;
  }

  /** A session that has to stay is asked again at the same interval. */
  schedule(link: Link, ask: () => void): void {
    if (this.#timers.has(link)) return;
    // In the first third, short sessions end by themselves, and the replica finishes catching up.
    const everyMs = (this.#withinMs * (1 + 2 * Math.random())) / 3;
    this.#timers.set(link, setInterval(ask, everyMs).unref());
  }

  cancel(link: Link): void {
    clearInterval(this.#timers.get(link));
    this.#timers.delete(link);
    link.retire(null);
  }
}
