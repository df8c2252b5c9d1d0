/** Keeps the row events of a transaction on disk, in blocks that can be read in either order. */
import { randomUUID } from 'node:crypto';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { noteGarbage } from '@radondb/mysql/sql';

export type SpooledEvent = readonly [table: number, type: number, body: Buffer];

/** Each block becomes one BINLOG statement. */
const BLOCK_BYTES = 256 * 1024;

export class Spool implements AsyncDisposable {
  readonly #file: FileHandle;
  readonly #requireRoom: (bytes: number) => Promise<void>;
  readonly #blocks: { readonly position: number; readonly length: number }[] = [];
  #pending: SpooledEvent[] = [];
  #pendingBytes = 0;
  bytes = 0;

  private constructor(file: FileHandle, requireRoom: (bytes: number) => Promise<void>) {
    this.#file = file;
    this.#requireRoom = requireRoom;
  }

  /** The file has no name, so even a killed process leaves nothing behind. */
  static async open(folder: string, requireRoom: (bytes: number) => Promise<void>): Promise<Spool> {
    const path = join(folder, `undo-${randomUUID()}`);
    const file = await open(path, 'wx+', 0o600);
    await rm(path);
    return new Spool(file, requireRoom);
  }

  async add(event: SpooledEvent): Promise<void> {
    if (this.#pendingBytes + event[2].length > BLOCK_BYTES) await this.flush();
    this.#pending.push(event);
    this.#pendingBytes += event[2].length;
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

  async *read(isBackward: boolean): AsyncGenerator<{ events: SpooledEvent[]; percent: number }> {
    const blocks = isBackward ? this.#blocks.toReversed() : this.#blocks;
    for (const [index, { position, length }] of blocks.entries()) {
      const { buffer } = await this.#file.read(Buffer.alloc(length), { position });
      const events: SpooledEvent[] = deserialize(buffer);
      const percent = Math.floor((100 * index) / blocks.length);
      yield { events: isBackward ? events.toReversed() : events, percent };
      noteGarbage(length);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file.close();
  }
}
