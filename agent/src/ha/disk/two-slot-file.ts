/**
 * A small text that is replaced atomically by overwriting the older of two one-block slots. That
 * takes one write and one fdatasync, whereas a rename waits for the file system's journal (25 to 35
 * ms in a failover). Each slot is a readable line: sequence number, checksum and text.
 */

import { createHash } from 'node:crypto';
import { close, fdatasync, open as openDescriptor, write } from 'node:fs';
import { open, readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { nullIfMissing, renameDurably } from '@radondb/runtime/files';

const SLOT_BYTES = 4096;
const LINE = /^(\d+) ([0-9a-f]{16}) (.*?) *\n$/s;

const writeAt = promisify(write);
const sync = promisify(fdatasync);

interface Slot {
  readonly number: number;
  readonly text: string;
}

export class TwoSlotFile {
  readonly #fd: number;
  #latest: Slot;
  /** The slot that is known to hold the latest text. Writes go to the other one. */
  #latestSlot = 0;

  private constructor(fd: number, latest: Slot) {
    this.#fd = fd;
    this.#latest = latest;
  }

  /** Durably creates or replaces the file, and keeps it open until `close`. */
  static async create(path: string, text: string): Promise<TwoSlotFile> {
    const first = { number: 1, text };
    const temporary = `${path}.new`;
    {
      await using file = await open(temporary, 'w', 0o600);
      await file.writeFile(Buffer.concat([encode(first), encode(first)]));
      await file.datasync();
    }
    await renameDurably(temporary, path);
    return new TwoSlotFile(await promisify(openDescriptor)(path, 'r+'), first);
  }

  /** Writes and syncs. A failure leaves the old or the new text. Calls must not overlap. */
  async write(text: string): Promise<void> {
    const next = { number: this.#latest.number + 1, text };
    await this.#put(next);
    this.#latest = next;
    this.#latestSlot = 1 - this.#latestSlot;
  }

  /** Copies the latest text to the other slot, to survive a bad block. Calls must not overlap. */
  async copy(): Promise<void> {
    await this.#put(this.#latest);
  }

  async #put(slot: Slot): Promise<void> {
    const bytes = encode(slot);
    const { bytesWritten } = await writeAt(
      this.#fd,
      bytes,
      0,
      SLOT_BYTES,
      (1 - this.#latestSlot) * SLOT_BYTES,
    );
    if (bytesWritten !== SLOT_BYTES) throw new Error(`short write: ${bytesWritten} bytes`);
    await sync(this.#fd);
  }

  async close(): Promise<void> {
    await promisify(close)(this.#fd);
  }
}

/** Returns the newest text with a valid checksum, or null if there is none. */
export function newestOf(bytes: Buffer): string | null {
  const slots = [0, 1]
    .map((index) => decode(bytes.subarray(index * SLOT_BYTES, (index + 1) * SLOT_BYTES)))
    .filter((slot) => slot !== null)
    .sort((a, b) => b.number - a.number);
  return slots[0]?.text ?? null;
}

/** @returns null when there is no file */
export async function readBytes(path: string): Promise<Buffer | null> {
  return await readFile(path).catch(nullIfMissing);
}

function encode({ number, text }: Slot): Buffer {
  const line = `${number} ${digestOf(number, text)} ${text}`;
  const bytes = Buffer.alloc(SLOT_BYTES, ' ');
  if (text.includes('\n') || Buffer.byteLength(line) >= SLOT_BYTES)
    throw new RangeError(`a text of ${Buffer.byteLength(text)} bytes does not fit into a slot`);
  bytes.write(line);
  bytes.write('\n', SLOT_BYTES - 1);
  return bytes;
}

function decode(bytes: Buffer): Slot | null {
  const [, number = '', digest, text = ''] = LINE.exec(bytes.toString()) ?? [];
  return digest !== undefined && digest === digestOf(Number(number), text)
    ? { number: Number(number), text }
    : null;
}

function digestOf(number: number, text: string): string {
  return createHash('sha256').update(`${number} ${text}`).digest('hex').slice(0, 16);
}
