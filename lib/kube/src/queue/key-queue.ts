/**
 * A deduplicating work queue. Pure: the caller passes the time. A key can be:
 * - ready: added by an event, and waiting for a worker;
 * - scheduled: waiting for the time of a requeue, resync or retry;
 * - due: its scheduled time has passed, and it is waiting for a worker;
 * - running: taken by a worker. If it is added again, it is queued when the worker finishes.
 *
 * Ready keys have priority over due keys, so a controller that falls behind with periodic
 * reconciles still reacts to events promptly.
 */
import { type Backoff, backoffDelayMs } from '@radondb/runtime';

export interface TakenKey {
  readonly key: string;
  /** How long the key waited for a worker. */
  readonly waitedMs: number;
  /** The number of consecutive failures before this attempt. */
  readonly failures: number;
}

export interface KeyQueueOptions {
  readonly backoff: Backoff;
  /** In [0, 1). */
  readonly random: () => number;
  /** Limits the workers that run due keys, to reserve the rest for events. Default: no limit. */
  readonly mostDue?: number;
}

/** An event shortens a backoff only to this, so that failures that cause events cannot spin. */
const HOLD_MS = 1_000;
/** After this many ready keys, one due key is taken, so that events cannot starve due keys. */
const EVENTS_IN_A_ROW = 4;

export class KeyQueue {
  readonly #options: KeyQueueOptions;
  /** Ready keys in order of arrival, with the time since which they have waited. */
  readonly #ready = new Map<string, number>();
  /** Due keys, with the time at which they became due. */
  readonly #due = new Map<string, number>();
  #eventsInARow = 0;
  /** Scheduled keys, with the time at which they become due. */
  readonly #scheduled = new Map<string, number>();
  /** Running keys, with the time at which they were added again, or null. */
  readonly #running = new Map<string, number | null>();
  /** The running keys that were taken from `#due`. */
  readonly #runningDue = new Set<string>();
  readonly #failures = new Map<string, number>();
  /** Keys that have just failed, with the earliest time at which an event can requeue them. */
  readonly #heldUntil = new Map<string, number>();

  constructor(options: KeyQueueOptions) {
    this.#options = options;
  }

  /** Keys that could be taken now. */
  get depth(): number {
    return this.#ready.size + this.#due.size;
  }

  /** Queues a key for an event. This replaces its schedule, which the next reconcile sets again. */
  add(key: string, now: number): void {
    const heldMs = (this.#heldUntil.get(key) ?? now) - now;
    if (heldMs > 0) this.addAfter(key, heldMs, now);
    else this.#addNow(key, now);
  }

  #addNow(key: string, now: number): void {
    this.#heldUntil.delete(key);
    this.#scheduled.delete(key);
    if (this.#running.has(key)) {
      if (this.#running.get(key) === null) this.#running.set(key, now);
    } else if (!this.#ready.has(key)) {
      this.#ready.set(key, this.#due.get(key) ?? now);
      this.#due.delete(key);
    }
  }

  /** Schedules a key, unless it is already queued or scheduled for an earlier time. */
  addAfter(key: string, delayMs: number, now: number): void {
    if (delayMs <= 0) {
      this.#addNow(key, now);
      return;
    }
    if (this.#ready.has(key) || this.#due.has(key)) return;
    const dueAt = now + delayMs;
    const planned = this.#scheduled.get(key);
    if (planned === undefined || dueAt < planned) this.#scheduled.set(key, dueAt);
  }

  /** Takes the next key. The caller must then call `succeeded` or `failed`. */
  take(now: number): TakenKey | undefined {
    this.#promote(now);
    const isDueTurn = this.#ready.size === 0 || this.#eventsInARow >= EVENTS_IN_A_ROW;
    const from = isDueTurn && this.#canTakeDue() ? this.#due : this.#ready;
    for (const [key, since] of from) {
      from.delete(key);
      this.#eventsInARow = from === this.#due ? 0 : this.#eventsInARow + 1;
      if (from === this.#due) this.#runningDue.add(key);
      this.#running.set(key, null);
      return { key, waitedMs: now - since, failures: this.#failures.get(key) ?? 0 };
    }
    return undefined;
  }

  #canTakeDue(): boolean {
    return this.#due.size > 0 && this.#runningDue.size < (this.#options.mostDue ?? Infinity);
  }

  succeeded(key: string): void {
    this.#runningDue.delete(key);
    this.#failures.delete(key);
    this.#heldUntil.delete(key);
    const addedAt = this.#running.get(key);
    this.#running.delete(key);
    if (addedAt === null || addedAt === undefined) return;
    this.#scheduled.delete(key);
    this.#ready.set(key, addedAt);
  }

  /** Schedules a retry with exponential backoff, which an event can shorten. Returns the delay. */
  failed(key: string, now: number, atLeastMs = 0): number {
    this.#runningDue.delete(key);
    const failures = (this.#failures.get(key) ?? 0) + 1;
    this.#failures.set(key, failures);
    const delay = backoffDelayMs(this.#options.backoff, failures, this.#options.random());
    const delayMs = Math.max(delay, atLeastMs);
    const wasAdded = this.#running.get(key) !== null;
    this.#running.delete(key);
    this.#scheduled.delete(key);
    this.addAfter(key, delayMs, now);
    this.#heldUntil.set(key, now + Math.min(HOLD_MS, delayMs));
    if (wasAdded) this.add(key, now);
    return delayMs;
  }

  /**
   * The time until a key can be taken, or undefined if none is scheduled. Keys that must wait for a
   * worker to finish are ignored.
   */
  nextDueMs(now: number): number | undefined {
    if (this.#ready.size > 0 || this.#canTakeDue()) return 0;
    let earliest: number | undefined;
    for (const [key, dueAt] of this.#scheduled)
      if (!this.#running.has(key) && (earliest === undefined || dueAt < earliest)) earliest = dueAt;
    return earliest === undefined ? undefined : Math.max(0, earliest - now);
  }

  #promote(now: number): void {
    for (const [key, dueAt] of this.#scheduled) {
      if (dueAt > now || this.#running.has(key)) continue;
      this.#scheduled.delete(key);
      this.#heldUntil.delete(key);
      this.#due.set(key, dueAt);
    }
  }
}
