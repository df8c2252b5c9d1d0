/** A store in memory with a clock of its own, outages and killed writers. */

import { StoreError } from '../../src/store/store.ts';
import { MemoryStore } from '../archiver/memory-store.ts';

export class ModelStore extends MemoryStore {
  isDown = false;
  /** Every request fails after this many more writes, as if their process had been killed. */
  writesLeft = Infinity;
  readonly #now: () => number;

  constructor(description: string, now: () => number) {
    super();
    this.description = description;
    this.#now = now;
    this.before = (method: string): void => {
      if (method === 'put' || method === 'delete') this.writesLeft -= 1;
      if (this.isDown || this.writesLeft < 0)
        throw new StoreError('STORE_UNAVAILABLE', `${description} cannot be reached`);
    };
  }

  override async put(key: string, body: Uint8Array | AsyncIterable<Uint8Array>): Promise<void> {
    const chunks = body instanceof Uint8Array ? [body] : await Array.fromAsync(body);
    await super.put(key, Buffer.concat(chunks));
  }

  override set(key: string, content: Buffer): void {
    this.objects.set(key, { key, bytes: content.length, modifiedMs: this.#now(), content });
  }

  override async *list(folder: string, { startAfter = '' } = {}) {
    this.before('list', folder);
    const keys = this.keysIn(folder).filter((key) => key > startAfter);
    yield* keys.map((key) => this.objects.get(key));
  }

  keysIn(folder: string): string[] {
    const end = `${folder}~`;
    return [...this.objects.keys()]
      .filter((key) => key > folder && key < end)
      .sort((a, b) => (a < b ? -1 : 1));
  }
}
