/** The periods in which an open primary accepted no writes. They are only reported. Pure. */
import type { FailoverRecord, Interruption } from '@radondb/api/agent-protocol';
import { outageEndMs, STABLE_MS } from '@radondb/api/status';

/** Clients see a shorter gap as one slow statement. */
export const MIN_GAP_MS = 500;
/** The gap before the first client adds to an outage, so a shorter one matters. */
const MIN_OPENING_MS = 100;
const INTERRUPTIONS_KEPT = 10;

/** Why no write can succeed, and for how long that is known to have been so. */
export interface Blocked {
  readonly cause: string;
  readonly forMs?: number;
}

/** Times are monotonic milliseconds. */
export interface Gap {
  readonly cause: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The gaps of one epoch, from the end of its promotion. */
export class WriteGaps {
  /** The gaps that have ended and are not in the cluster log yet, as one. */
  unrecorded: Gap | null = null;
  #current: Omit<Gap, 'untilMs'> | null = null;
  #minMs = MIN_OPENING_MS;

  note(nowMs: number, blocked: Blocked | null): void {
    if (blocked !== null) {
      const { cause, forMs = 0 } = blocked;
      this.#current ??= { cause, fromMs: nowMs - forMs };
      return;
    }
    if (this.#current !== null && nowMs - this.#current.fromMs >= this.#minMs)
      this.unrecorded = { ...(this.unrecorded ?? this.#current), untilMs: nowMs };
    this.#current = null;
    this.#minMs = MIN_GAP_MS;
  }

  /** When the outage began that a failover would now belong to. */
  get sinceMs(): number | undefined {
    return (this.unrecorded ?? this.#current)?.fromMs;
  }

  markRecorded(gap: Gap): void {
    if (this.unrecorded === gap) this.unrecorded = null;
  }
}

interface Outages {
  readonly failovers: readonly FailoverRecord[];
  readonly interruptions?: readonly Interruption[];
}

/** Adds the gap to the outage before it unless writes were stable in between. Idempotent. */
export function withGap<State extends Outages>(state: State, gap: Interruption): State {
  const { failovers, interruptions = [] } = state;
  const record = failovers.at(-1);
  const endMs = record && outageEndMs(record);
  if (record && endMs && gap.fromMs - endMs < STABLE_MS) {
    const stable = { name: 'stable', atMs: Math.max(endMs, gap.untilMs) };
    const steps = [...record.steps.filter(({ name }) => name !== stable.name), stable];
    return { ...state, failovers: failovers.with(-1, { ...record, steps }) };
  }
  const last = interruptions.at(-1);
  if (last?.member === gap.member && gap.fromMs - last.untilMs < STABLE_MS) {
    const untilMs = Math.max(last.untilMs, gap.untilMs);
    return { ...state, interruptions: interruptions.with(-1, { ...last, untilMs }) };
  }
  return { ...state, interruptions: [...interruptions, gap].slice(-INTERRUPTIONS_KEPT) };
}
