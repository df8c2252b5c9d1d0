/**
 * Stores cached objects as JSON text, for large caches that are rarely read. The text takes a third
 * of the memory, and is one allocation instead of hundreds. Each read parses a new copy, so readers
 * cannot affect each other.
 */
import type { Entry } from './object-store.ts';

/** `as-text` requires that the reflector's `project` returns JSON-serializable values. */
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
