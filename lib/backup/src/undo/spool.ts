/** Keeps a list on disk, in blocks that can be read in either order. */
import { randomUUID } from 'node:crypto';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { noteGarbage } from '@radondb/mysql/sql';

/** The garbage that handling an event or a row leaves, beside its own bytes. */
export const OVERHEAD_BYTES = 500;
export const BLOCK_BYTES = 256 * 1024;

export class Spool<Item> implements AsyncDisposable {
  readonly #file: FileHandle;
  readonly #requireRoom: (bytes: number) => Promise<void>;
  readonly #blocks: { readonly position: number; readonly length: number }[] = [];
  #pending: Item[] = [];
  #pendingBytes = 0;
  bytes = 0;

  private constructor(file: FileHandle, requireRoom: (bytes: number) => Promise<void>) {
    this.#file = file;
    this.#requireRoom = requireRoom;
  }

  /** The file has no name, so even a killed process leaves nothing behind. */
  static async open<Item>(
    folder: string,
    requireRoom: (bytes: number) => Promise<void>,
  ): Promise<Spool<Item>> {
    const path = join(folder, `undo-${randomUUID()}`);
    await using onFailure = new AsyncDisposableStack();
    const file = onFailure.use(await open(path, 'ax+', 0o600));
    await rm(path);
    onFailure.move();
    return new Spool(file, requireRoom);
  }

  async add(item: Item, bytes: number): Promise<void> {
    if (this.#pendingBytes + bytes > BLOCK_BYTES) await this.flush();
    this.#pending.push(item);
    this.#pendingBytes += bytes;
  }

  async flush(): Promise<void> {
    if (this.#pending.length === 0) return;
    const block = serialize(this.#pending);
    await this.#requireRoom(this.bytes + block.length);
    await this.#file.appendFile(block);
    this.#blocks.push({ position: this.bytes, length: block.length });
    this.bytes += block.length;
    [this.#pending, this.#pendingBytes] = [[], 0];
    noteGarbage(block.length);
  }

  /** Reading backward requires a `flush` first. */
  async *read(isBackward = false): AsyncGenerator<{ items: Item[]; percent: number }> {
    const blocks = isBackward ? this.#blocks.toReversed() : this.#blocks;
    for (const [index, { position, length }] of blocks.entries()) {
      const { buffer } = await this.#file.read(Buffer.alloc(length), { position });
      const items: Item[] = deserialize(buffer);
      const percent = Math.floor((100 * index) / blocks.length);
      yield { items: isBackward ? items.toReversed() : items, percent };
      noteGarbage(length + OVERHEAD_BYTES * items.length);
    }
    if (this.#pending.length > 0) yield { items: this.#pending, percent: 100 };
  }

  async clear(): Promise<void> {
    if (this.bytes > 0) await this.#file.truncate();
    this.#blocks.length = 0;
    [this.#pending, this.#pendingBytes, this.bytes] = [[], 0, 0];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file.close();
  }
}
