/**
 * An indexed cache of the objects of one resource. Each change returns its events. Objects are
 * identified by UID, so one that is recreated with the same name is deleted and then added.
 */
import type { Store, StoreEvent } from '../ports.ts';

export interface Entry<T> {
  readonly key: string;
  readonly uid: string;
  readonly resourceVersion: string;
  /** May be a getter that parses a new copy on each access. */
  readonly object: T;
}

/** Values under which an object is found by Store.byIndex. */
export type IndexFunctions<T> = Readonly<Record<string, (object: T) => readonly string[]>>;

export class ObjectStore<T> implements Store<T> {
  readonly #entries = new Map<string, Entry<T>>();
  readonly #functions: ReadonlyMap<string, (object: T) => readonly string[]>;
  /** Index name → value → keys. */
  readonly #indexes = new Map<string, Map<string, Set<string>>>();

  constructor(indexes: IndexFunctions<T> = {}) {
    this.#functions = new Map(Object.entries(indexes));
    for (const name of this.#functions.keys()) this.#indexes.set(name, new Map());
  }

  get size(): number {
    return this.#entries.size;
  }

  get(key: string): T | undefined {
    return this.#entries.get(key)?.object;
  }

  keys(): Iterable<string> {
    return this.#entries.keys();
  }

  *values(): Iterable<T> {
    for (const entry of this.#entries.values()) yield entry.object;
  }

  byIndex(index: string, value: string): readonly T[] {
    const values = this.#indexes.get(index);
    if (values === undefined) throw new Error(`there is no index ${index}`);
    const keys = [...(values.get(value) ?? [])];
    return keys.map((key) => this.get(key)).filter((object) => object !== undefined);
  }

  /** Adds or updates an object. */
  put(entry: Entry<T>): StoreEvent<T>[] {
    const { key } = entry;
    const before = this.#entries.get(key);
    if (before === undefined) {
      this.#set(entry);
      return [changed('added', entry)];
    }
    if (before.uid !== entry.uid) {
      this.#delete(before);
      this.#set(entry);
      return [changed('deleted', before), changed('added', entry)];
    }
    if (before.resourceVersion === entry.resourceVersion) return [];
    this.#delete(before);
    this.#set(entry);
    return [updated(entry, before)];
  }

  /** Removes an object, unless the key now belongs to an object with another UID. */
  remove(last: Entry<T>): StoreEvent<T>[] {
    const before = this.#entries.get(last.key);
    if (before === undefined || before.uid !== last.uid) return [];
    this.#delete(before);
    return [changed('deleted', last)];
  }

  /** Replaces the contents with the result of a complete list. */
  replaceAll(entries: readonly Entry<T>[]): StoreEvent<T>[] {
    const present = new Set(entries.map((entry) => entry.key));
    const events: StoreEvent<T>[] = [];
    for (const before of this.#entries.values()) {
      if (present.has(before.key)) continue;
      this.#delete(before);
      events.push(changed('deleted', before));
    }
    for (const entry of entries) events.push(...this.put(entry));
    return events;
  }

  #set(entry: Entry<T>): void {
    this.#entries.set(entry.key, entry);
    for (const [name, valuesOf] of this.#functions) {
      const index = this.#indexes.get(name);
      for (const value of valuesOf(entry.object))
        index?.getOrInsert(value, new Set()).add(entry.key);
    }
  }

  #delete(entry: Entry<T>): void {
    this.#entries.delete(entry.key);
    for (const [name, valuesOf] of this.#functions) {
      const index = this.#indexes.get(name);
      for (const value of valuesOf(entry.object)) {
        const keys = index?.get(value);
        keys?.delete(entry.key);
        // Empty sets would accumulate as clusters are created and deleted.
        if (keys?.size === 0) index?.delete(value);
      }
    }
  }
}

// Reading `entry.object` may parse JSON, so events read it lazily and at most once.

function changed<T>(type: 'added' | 'deleted', entry: Entry<T>): StoreEvent<T> {
  const object = once(entry);
  return {
    type,
    key: entry.key,
    get object() {
      return object();
    },
  };
}

function updated<T>(entry: Entry<T>, before: Entry<T>): StoreEvent<T> {
  const [object, old] = [once(entry), once(before)];
  return {
    type: 'updated',
    key: entry.key,
    get object() {
      return object();
    },
    get old() {
      return old();
    },
  };
}

function once<T>(entry: Entry<T>): () => T {
  let read: { readonly object: T } | undefined;
  return () => {
    read ??= { object: entry.object };
    return read.object;
  };
}
