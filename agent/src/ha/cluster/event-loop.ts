/**
 * Measures the delay of the event loop, which can expire a lease or start a failover without any
 * error. A stall is logged with the time that the thread ran and waited for a CPU. The rest of it
 * was spent suspended or in a blocking call.
 */
import type { Clock, Logger } from '@radondb/runtime';
import { procFileReader } from '@radondb/runtime/files';
import { Lateness, timeoutExtensionMs } from '../core/lateness.ts';

/** Raft's tick provides the samples, so the monitor needs no timer of its own. */
export const SAMPLE_MS = 20;
/** The CPU time since the last reading is attributed to a stall, so this bounds the error. */
const READ_TIMES_MS = 100;
const LOGGED_STALL_MS = 250;
/** The percentile covers about 30 seconds. A slot keeps the longest delay of its samples. */
const SLOTS = 300;
const SLOT_SAMPLES = 5;

const readProcFile = procFileReader();

/** Totals of the main thread. */
export interface ThreadTimes {
  readonly ranMs: number;
  /** Runnable, but waiting for a CPU. */
  readonly waitedMs: number;
}

export class EventLoopMonitor {
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly #readTimes: () => ThreadTimes | null;
  readonly #lateness = new Lateness();
  readonly #delays = new Float32Array(SLOTS);
  #samples = 0;
  #sampledAtMs = Number.POSITIVE_INFINITY;
  #times: ThreadTimes | null = null;
  #timesAtMs = Number.NEGATIVE_INFINITY;
  /** Called after each sample. */
  readonly listeners = new Set<(nowMs: number) => void>();

  constructor(clock: Clock, log: Logger, readTimes: () => ThreadTimes | null = readThreadTimes) {
    this.#clock = clock;
    this.#log = log;
    this.#readTimes = readTimes;
  }

  /** The longest recent delay for lack of CPU time. A suspension does not predict another. */
  get lateMs(): number {
    const lateMs = Math.round(this.#lateness.at(this.#clock.monotonicMs()));
    // A value that has no effect would only change the health report as it decays.
    return timeoutExtensionMs(lateMs) > 0 ? lateMs : 0;
  }

  p99Ms(): number {
    const sorted = this.#delays.slice(0, Math.ceil(this.#samples / SLOT_SAMPLES)).sort();
    return sorted[Math.floor(sorted.length * 0.99)] ?? 0;
  }

  /** Call it every SAMPLE_MS. */
  sample(): void {
    const nowMs = this.#clock.monotonicMs();
    const delayMs = Math.max(0, nowMs - this.#sampledAtMs - SAMPLE_MS);
    this.#sampledAtMs = nowMs;
    const slot = Math.floor(this.#samples / SLOT_SAMPLES) % SLOTS;
    const isNewSlot = this.#samples++ % SLOT_SAMPLES === 0;
    this.#delays[slot] = Math.max(delayMs, isNewSlot ? 0 : (this.#delays[slot] ?? 0));
    if (nowMs - this.#timesAtMs >= READ_TIMES_MS) this.#attribute(delayMs, nowMs);
    for (const listener of this.listeners) listener(nowMs);
  }

  #attribute(delayMs: number, nowMs: number): void {
    const before = this.#times;
    const times = this.#readTimes();
    this.#times = times;
    this.#timesAtMs = nowMs;
    if (delayMs < READ_TIMES_MS) return;
    const spent = before &&
      times && {
        ranMs: Math.round(times.ranMs - before.ranMs),
        waitedMs: Math.round(times.waitedMs - before.waitedMs),
      };
    this.#lateness.note(spent ? Math.min(delayMs, spent.ranMs + spent.waitedMs) : delayMs, nowMs);
    const fields = { stoodStillMs: Math.round(delayMs), ...spent };
    if (delayMs >= LOGGED_STALL_MS) this.#log.warn(fields, "the agent's event loop stalled");
  }
}

/** Null if the kernel has no scheduler statistics. The file has nanoseconds. */
function readThreadTimes(): ThreadTimes | null {
  const [ran, waited] = readProcFile('/proc/self/schedstat')?.split(' ') ?? [];
  return waited === undefined ? null : { ranMs: Number(ran) / 1e6, waitedMs: Number(waited) / 1e6 };
}
