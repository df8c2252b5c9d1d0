/** Collects the records of one log type, and drops and counts those above the rate limit. */
import { encodeRecord, LEVELS, type LogOrigin, type LogRecord } from './record.ts';

export const BYTES_PER_SECOND = 128 * 1024;
export const BURST_BYTES = 512 * 1024;
const NOTICE_EVERY_MS = 5_000;

export interface Batch {
  readonly type: LogRecord['type'];
  /** Whole lines. */
  readonly text: string;
  readonly records: number;
  readonly dropped: number;
}

export class Batcher {
  readonly #type: LogRecord['type'];
  readonly #origin: LogOrigin;
  /** The bytes that each lane has used and not yet regained. */
  readonly #used = new Map<string, number>();
  #lines: string[] = [];
  #dropped = 0;
  #takenAtMs: number | null = null;

  constructor(type: LogRecord['type'], origin: LogOrigin) {
    this.#type = type;
    this.#origin = origin;
  }

  /**
   * @param lane each has its own limit, so that a flood of logins cannot displace account changes
   * @param build not called for a record that is dropped
   */
  add(lane: string, build: () => LogRecord): void {
    const used = this.#used.get(lane) ?? 0;
    if (used >= BURST_BYTES) {
      this.drop();
      return;
    }
    const line = encodeRecord(build(), this.#origin);
    this.#used.set(lane, used + Buffer.byteLength(line));
    this.#lines.push(line);
  }

  drop(): void {
    this.#dropped += 1;
  }

  /** Returns what was added since the last call. */
  take(monotonicMs: number): Batch {
    const regained = ((monotonicMs - (this.#takenAtMs ?? monotonicMs)) * BYTES_PER_SECOND) / 1_000;
    this.#takenAtMs = monotonicMs;
    for (const [lane, used] of this.#used) this.#used.set(lane, Math.max(0, used - regained));
    const [lines, dropped] = [this.#lines, this.#dropped];
    this.#lines = [];
    this.#dropped = 0;
    return { type: this.#type, text: lines.join(''), records: lines.length, dropped };
  }
}

/** Passes batches to the output, and reports the dropped records in the log that lacks them. */
export class BatchWriter {
  readonly #origin: LogOrigin;
  readonly #offer: (text: string) => boolean;
  readonly #count: (type: Batch['type'], dropped: number) => void;
  readonly #unreported = new Map<Batch['type'], { dropped: number; reportedAtMs: number }>();

  constructor(options: {
    readonly origin: LogOrigin;
    readonly offer: (text: string) => boolean;
    readonly count: (type: Batch['type'], dropped: number) => void;
  }) {
    this.#origin = options.origin;
    this.#offer = options.offer;
    this.#count = options.count;
  }

  write({ type, text, records, dropped }: Batch, unixMs: number): void {
    const lost = dropped + (records === 0 || this.#offer(text) ? 0 : records);
    this.#count(type, lost);
    const state = this.#unreported.get(type) ?? { dropped: 0, reportedAtMs: 0 };
    state.dropped += lost;
    this.#unreported.set(type, state);
    if (state.dropped === 0 || Math.abs(unixMs - state.reportedAtMs) < NOTICE_EVERY_MS) return;
    const msg = 'log records were dropped';
    const notice = { type, level: LEVELS.warn, time: unixMs, dropped: state.dropped, msg };
    if (this.#offer(encodeRecord(notice, this.#origin)))
      this.#unreported.set(type, { dropped: 0, reportedAtMs: unixMs });
  }
}
