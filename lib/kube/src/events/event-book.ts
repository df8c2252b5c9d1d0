/** Deduplicates and rate-limits events. Pure: the caller passes the time. */
import type { EventToRecord, ObjectReference } from '../ports.ts';

export interface EventLimits {
  /** An identical event within this time only increments the count of the earlier one. */
  readonly sameWithinMs: number;
  /** The minimum interval between updates of a repeated event's count. */
  readonly countEveryMs: number;
  /** The size of each object's token bucket. Every distinct event takes one token. */
  readonly burst: number;
  /** The interval at which one token is added. */
  readonly refillMs: number;
  /** The maximum number of tracked events, and of tracked objects. The oldest are evicted. */
  readonly remembered: number;
}

export const EVENT_LIMITS: EventLimits = Object.freeze({
  sameWithinMs: 600_000,
  countEveryMs: 60_000,
  burst: 25,
  refillMs: 60_000,
  remembered: 4_096,
});

/** An event to send. `name` is the name of its Event object. */
export interface BookedEvent {
  readonly name: string;
  readonly regarding: ObjectReference;
  readonly event: EventToRecord;
  /** How often it has happened. */
  readonly count: number;
}

interface Series extends BookedEvent {
  count: number;
  sentCount: number;
  sentAt: number;
  lastAt: number;
}

interface Bucket {
  tokens: number;
  filledAt: number;
}

export type Booking =
  | { readonly kind: 'tell'; readonly booked: BookedEvent }
  | { readonly kind: 'counted' }
  | { readonly kind: 'too-many' };

export class EventBook {
  readonly #limits: EventLimits;
  readonly #newName: (object: string) => string;
  readonly #series = new Map<string, Series>();
  readonly #buckets = new Map<string, Bucket>();

  constructor(limits: EventLimits, newName: (object: string) => string) {
    this.#limits = limits;
    this.#newName = newName;
  }

  book(event: EventToRecord, now: number): Booking {
    const regarding = referenceTo(event.regarding);
    const key = JSON.stringify([regarding.uid, event.type, event.reason, event.action, event.note]);
    const series = this.#series.get(key);
    if (series !== undefined && now - series.lastAt < this.#limits.sameWithinMs) {
      series.count += 1;
      series.lastAt = now;
      return { kind: 'counted' };
    }
    const bucket = event.isFrequent === true ? `${regarding.uid} frequent` : regarding.uid;
    if (!this.#takeToken(bucket, now)) return { kind: 'too-many' };
    const name = this.#newName(regarding.name);
    const counters = { count: 1, sentCount: 1, sentAt: now, lastAt: now };
    const booked = { name, regarding, event };
    this.#series.delete(key);
    this.#series.set(key, { ...booked, ...counters });
    forgetOldest(this.#series, this.#limits.remembered);
    return { kind: 'tell', booked: { ...booked, count: 1 } };
  }

  /** Forgets an event that could not be sent, so that its next occurrence is sent as new. */
  forget(name: string): void {
    for (const [key, series] of this.#series) if (series.name === name) this.#series.delete(key);
  }

  /** Returns the repeated events whose new count is due. `everything` ignores `countEveryMs`. */
  takeRepeats(now: number, everything = false): BookedEvent[] {
    const due: BookedEvent[] = [];
    for (const series of this.#series.values()) {
      if (series.count === series.sentCount) continue;
      if (!everything && now - series.sentAt < this.#limits.countEveryMs) continue;
      series.sentCount = series.count;
      series.sentAt = now;
      const { name, regarding, event, count } = series;
      due.push({ name, regarding, event, count });
    }
    return due;
  }

  #takeToken(uid: string, now: number): boolean {
    const { burst, refillMs, remembered } = this.#limits;
    const bucket = this.#buckets.get(uid) ?? { tokens: burst, filledAt: now };
    const refills = Math.floor((now - bucket.filledAt) / refillMs);
    bucket.tokens = Math.min(burst, bucket.tokens + refills);
    bucket.filledAt += refills * refillMs;
    this.#buckets.delete(uid);
    this.#buckets.set(uid, bucket);
    forgetOldest(this.#buckets, remembered);
    if (bucket.tokens === 0) return false;
    bucket.tokens -= 1;
    return true;
  }
}

/** Keeps only the identifying fields, because an event must not contain the whole object. */
function referenceTo(regarding: EventToRecord['regarding']): ObjectReference {
  const { name, namespace, uid } =
    'metadata' in regarding ? regarding.metadata : (regarding as ObjectReference);
  const { apiVersion, kind } = regarding;
  return { apiVersion, kind, name, uid, ...(namespace === undefined ? {} : { namespace }) };
}

function forgetOldest(map: Map<string, unknown>, limit: number): void {
  for (const key of map.keys()) {
    if (map.size <= limit) return;
    map.delete(key);
  }
}
