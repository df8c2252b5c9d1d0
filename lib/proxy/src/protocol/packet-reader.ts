/** Splits a stream of arbitrary chunks into packets, with minimal copying. */
import { FULL_PACKET } from './flags.ts';

/**
 * Receives a payload as `bytes` from `start` to `end`, which is valid only during the call. A
 * payload that spans chunks is truncated to HEAD_BYTES, but `length` is always its full length. A
 * packet of 16 MiB - 1 and its continuation packets are reported as one.
 */
export type OnPacket = (
  bytes: Buffer,
  start: number,
  end: number,
  length: number,
  sequence: number,
) => void;

/** Longer than any login, and than any statement that is looked at. */
const HEAD_BYTES = 4_096;
const HEADER_BYTES = 4;
const NOTHING = Buffer.alloc(0);

export class PacketReader {
  readonly #onPacket: OnPacket;
  readonly #header = Buffer.alloc(HEADER_BYTES);
  #headerBytes = 0;
  /** Payload bytes that are still to come of the packet whose header was read. */
  #left = 0;
  #isFull = false;
  /** The logical packet that has begun and has not ended. */
  #head: Buffer | null = null;
  #length = 0;
  #sequence = 0;

  constructor(onPacket: OnPacket) {
    this.#onPacket = onPacket;
  }

  /** Between two packets. */
  get isAtBorder(): boolean {
    return this.#headerBytes === 0 && this.#head === null;
  }

  push(chunk: Buffer): void {
    let at = 0;
    while (at < chunk.length) {
      if (this.#headerBytes === 0 && this.#head === null && chunk.length - at >= HEADER_BYTES) {
        const length = lengthAt(chunk, at);
        const start = at + HEADER_BYTES;
        const end = start + length;
        if (end <= chunk.length && length < FULL_PACKET) {
          this.#onPacket(chunk, start, end, length, chunk[at + 3] ?? 0);
          at = end;
          continue;
        }
      }
      at = this.#headerBytes < HEADER_BYTES ? this.#readHeader(chunk, at) : this.#read(chunk, at);
    }
  }

  #readHeader(chunk: Buffer, from: number): number {
    const taken = chunk.copy(this.#header, this.#headerBytes, from);
    this.#headerBytes += taken;
    if (this.#headerBytes < HEADER_BYTES) return from + taken;
    this.#left = lengthAt(this.#header, 0);
    this.#isFull = this.#left === FULL_PACKET;
    if (this.#head === null) {
      this.#head = NOTHING;
      this.#length = 0;
      this.#sequence = this.#header[3] ?? 0;
    }
    this.#length += this.#left;
    if (this.#left === 0) this.#ended();
    return from + taken;
  }

  #read(chunk: Buffer, from: number): number {
    const end = Math.min(chunk.length, from + this.#left);
    const head = this.#head ?? NOTHING;
    if (head.length < HEAD_BYTES) {
      const wanted = Math.min(end, from + HEAD_BYTES - head.length);
      this.#head = Buffer.concat([head, chunk.subarray(from, wanted)]);
    }
    this.#left -= end - from;
    if (this.#left === 0) this.#ended();
    return end;
  }

  #ended(): void {
    this.#headerBytes = 0;
    if (this.#isFull) return;
    const head = this.#head ?? NOTHING;
    this.#head = null;
    this.#onPacket(head, 0, head.length, this.#length, this.#sequence);
  }
}

function lengthAt(bytes: Buffer, at: number): number {
  return (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8) | ((bytes[at + 2] ?? 0) << 16);
}

/** One packet, from its payload. */
export function packetOf(payload: Buffer, sequence: number): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUIntLE(payload.length, 0, 3);
  header[3] = sequence;
  return Buffer.concat([header, payload]);
}
