/** Writes samples in the background, so that a stalled or full disk does not stop the sampling. */
import { endOf, type HistoryEntry, isPeriod, type ServerEvent } from '@radondb/api/history';
import { type Logger, messageOf } from '@radondb/runtime';
import { FILE_MS, type HistoryFiles } from './files.ts';
import { type Sample, takeMinutes } from './minutes.ts';

/** About five hours. Older entries that could not be written are dropped. */
const MAX_UNWRITTEN = 300;
const RETRY_MS = 10_000;

export class HistoryWriter {
  readonly #files: HistoryFiles;
  readonly #log: Logger;
  #recent: readonly Sample[] = [];
  /** How many of the recent samples are not in their file. */
  #added = 0;
  #unwritten: readonly HistoryEntry[] = [];
  #writing: Promise<void> | null = null;
  #hasRecovered = false;
  #isFailing = false;
  #tidiedAtMs = Number.NEGATIVE_INFINITY;
  #failedAtMs = Number.NEGATIVE_INFINITY;

  constructor(files: HistoryFiles, log: Logger) {
    this.#files = files;
    this.#log = log;
  }

  add(sample: Sample): void {
    this.#recent = [...this.#recent, sample];
    this.#added += 1;
  }

  note(event: ServerEvent): void {
    this.#unwritten = [...this.#unwritten, event];
  }

  /** Starts to write what is new, unless a write is still running. Never rejects. */
  write(nowMs: number): Promise<void> {
    this.#sumUp(nowMs);
    if (Math.abs(nowMs - this.#failedAtMs) > RETRY_MS)
      this.#writing ??= this.#attempt(nowMs).then(() => {
        this.#writing = null;
      });
    return this.#writing ?? Promise.resolve();
  }

  /** Writes everything, and records that the agent has stopped in an orderly way. Never rejects. */
  async close(nowMs: number): Promise<void> {
    await this.#writing;
    this.#sumUp(Number.POSITIVE_INFINITY);
    await this.#attempt(nowMs);
    await this.#files.removeRecent().catch(() => {});
  }

  #sumUp(nowMs: number): void {
    const { done, rest } = takeMinutes(this.#recent, nowMs);
    if (done.length === 0) return;
    this.#unwritten = [...this.#unwritten, ...done].slice(-MAX_UNWRITTEN);
    this.#recent = rest;
    this.#added = Math.max(1, rest.length);
  }

  async #attempt(nowMs: number): Promise<void> {
    try {
      await this.#write(nowMs);
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing)
        this.#log.warn({ error: messageOf(error) }, 'cannot write the load history');
      this.#isFailing = true;
      this.#failedAtMs = nowMs;
    }
  }

  async #write(nowMs: number): Promise<void> {
    if (!this.#hasRecovered) {
      this.#hasRecovered = true;
      const samples = (await this.#files.leftOver())?.filter(isPeriod) ?? [];
      const crashes = samples.slice(-1).map((it) => ({ atMs: endOf(it), event: 'crash' as const }));
      this.#unwritten = [...samples, ...crashes, ...this.#unwritten];
      this.#added ||= samples.length;
    }
    // Old files go first, because that makes room on a full disk.
    if (Math.abs(nowMs - this.#tidiedAtMs) > FILE_MS) {
      this.#tidiedAtMs = nowMs;
      await this.#files.tidy(nowMs);
    }
    for (let [entry] = this.#unwritten; entry !== undefined; [entry] = this.#unwritten) {
      if (await this.#files.append(entry)) this.#tidiedAtMs = Number.NEGATIVE_INFINITY;
      this.#unwritten = this.#unwritten.filter((it) => it !== entry);
    }
    const added = this.#added;
    this.#added = 0;
    const samples = this.#recent.map(({ period }) => period);
    if (added > 0) await this.#files.saveRecent(samples, added);
  }
}
