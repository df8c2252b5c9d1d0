/** Work that can take minutes or hours on a large database, for the status and the log. */
import type { Clock, Logger } from '@radondb/runtime';

/** Shorter work is not reported. */
const VISIBLE_AFTER_MS = 2_000;
const LOG_EVERY_MS = 30_000;

interface Entry {
  readonly what: string;
  readonly sinceMs: number;
  progress: string | null;
}

export class LongWork {
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly #running: Entry[] = [];

  constructor({ clock, log }: { readonly clock: Clock; readonly log: Logger }) {
    this.#clock = clock;
    this.#log = log;
  }

  /** For example, "flushing dirty pages for 40 s (512 MiB left)". The newest work comes first. */
  get description(): string | null {
    const nowMs = this.#clock.monotonicMs();
    const entry = this.#running.findLast(({ sinceMs }) => nowMs - sinceMs >= VISIBLE_AFTER_MS);
    if (entry === undefined) return null;
    const seconds = Math.floor((nowMs - entry.sinceMs) / 1_000);
    const time = seconds < 120 ? `${seconds} s` : `${Math.floor(seconds / 60)} min`;
    return `${entry.what} for ${time}${entry.progress === null ? '' : ` (${entry.progress})`}`;
  }

  /**
   * Reports `run` while it lasts.
   * @param what a phrase such as "flushing dirty pages"
   */
  async track<T>(
    what: string,
    run: (report: (progress: string) => void) => Promise<T>,
  ): Promise<T> {
    const entry: Entry = { what, sinceMs: this.#clock.monotonicMs(), progress: null };
    this.#running.push(entry);
    const timer = setInterval(() => {
      const forMs = Math.round(this.#clock.monotonicMs() - entry.sinceMs);
      this.#log.info({ forMs, progress: entry.progress ?? undefined }, `still ${what}`);
    }, LOG_EVERY_MS).unref();
    try {
      return await run((progress) => (entry.progress = progress));
    } finally {
      clearInterval(timer);
      this.#running.splice(this.#running.indexOf(entry), 1);
    }
  }
}
