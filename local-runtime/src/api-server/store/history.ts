import type { KubeObject } from '../object.ts';

/** A change of one object. For a deletion, `object` is its last state with the new revision. */
export interface StoreEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly revision: number;
  readonly key: string;
  readonly object: KubeObject;
  readonly previous: KubeObject | null;
}

/** Keeps recent changes, so that watches can resume and paginated lists stay consistent. */
export class History {
  readonly #limit: number;
  #events: StoreEvent[] = [];
  /** The state at this revision and at every later one is known. */
  #oldest: number;

  constructor(limit: number, revision: number) {
    this.#limit = limit;
    this.#oldest = revision;
  }

  get oldest(): number {
    return this.#oldest;
  }

  add(event: StoreEvent): void {
    this.#events.push(event);
    // Trim in batches, to avoid copying the array for every event.
    if (this.#events.length > this.#limit * 2) {
      const cut = this.#events.length - this.#limit;
      this.#oldest = (this.#events[cut - 1] as StoreEvent).revision;
      this.#events = this.#events.slice(cut);
    }
  }

  /** The events after a revision, oldest first, or null if some have been discarded. */
  since(revision: number): readonly StoreEvent[] | null {
    if (revision < this.#oldest) return null;
    return this.#events.slice(this.#events.findLastIndex((it) => it.revision <= revision) + 1);
  }

  /** Reverts the objects under `prefix` to an earlier revision. Returns null if it is too old. */
  rewind(
    now: ReadonlyMap<string, KubeObject>,
    revision: number,
    prefix: string,
  ): ReadonlyMap<string, KubeObject> | null {
    const events = this.since(revision);
    if (events === null) return null;
    const then = new Map(now);
    for (const event of events.toReversed()) {
      if (!event.key.startsWith(prefix)) continue;
      if (event.previous === null) then.delete(event.key);
      else then.set(event.key, event.previous);
    }
    return then;
  }
}
