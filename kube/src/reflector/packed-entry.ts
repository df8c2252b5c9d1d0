/**
 * How an object lies in a cache that is read seldom and holds thousands: as its JSON text, a third of the memory of the object itself, and
 * one thing instead of hundreds to the collector. Each reading makes it anew, so that nobody can change what another reader sees.
 */
import type { Entry } from './object-store.ts';

/** `as-text`: what `project` returns must be JSON. */
export type Keeping = 'as-is' | 'as-text';

export function keep<T>(keeping: Keeping, entry: Entry<T>): Entry<T> {
  return keeping === 'as-is' ? entry : new TextEntry(entry);
}

class TextEntry<T> implements Entry<T> {
  readonly key: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly #text: string;

  constructor({ key, uid, resourceVersion, object }: Entry<T>) {
    this.key = key;
    this.uid = uid;
    this.resourceVersion = resourceVersion;
    this.#text = JSON.stringify(object);
  }

  get object(): T {
    return JSON.parse(this.#text) as T;
  }
}
