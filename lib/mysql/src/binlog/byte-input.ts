import { noteGarbage } from '../sql/memory.ts';
import { type EventHeader, HEADER_BYTES, readHeader } from './event-types.ts';

/** A position in a stream of binlog events. It keeps only the bytes from that position on. */
export class ByteInput {
  bytes: Buffer = Buffer.alloc(0);
  /** The position in `bytes`. Moving it beyond them skips bytes that have not arrived yet. */
  at = 0;
  #start = 0;
  readonly #chunks: AsyncIterator<Buffer> | Iterator<Buffer>;

  constructor(chunks: AsyncIterable<Buffer> | Iterable<Buffer>) {
    this.#chunks =
      Symbol.asyncIterator in chunks ? chunks[Symbol.asyncIterator]() : chunks[Symbol.iterator]();
  }

  /** From the start of the stream. */
  get position(): number {
    return this.#start + this.at;
  }

  set position(position: number) {
    this.at = position - this.#start;
  }

  /** Check this before `need` in a hot loop, where awaiting would take most of the time. */
  has(count: number): boolean {
    return this.at + count <= this.bytes.length;
  }

  /** Whether `count` more bytes exist. If so, they are in `bytes`. */
  async fill(count: number): Promise<boolean> {
    while (!this.has(count)) {
      const next = await this.#chunks.next();
      if (next.done === true) return false;
      // Each chunk was also read, and perhaps decrypted, and is partly copied below.
      noteGarbage(3 * next.value.length);
      const passed = Math.min(this.at, this.bytes.length);
      const rest = this.bytes.subarray(passed);
      this.#start += passed;
      this.at -= passed;
      this.bytes = rest.length === 0 ? next.value : Buffer.concat([rest, next.value]);
    }
    return true;
  }

  /** @throws RangeError if the stream ends first */
  async need(count: number): Promise<void> {
    if (!(await this.fill(count))) throw new RangeError('an event is incomplete');
  }

  /** The next bytes, which `need` has provided. The position stays. */
  peek(count: number): Buffer {
    return this.bytes.subarray(this.at, this.at + count);
  }

  /**
   * The header of the next event, which `fill` has provided. The position stays.
   * @throws RangeError if the size in the header cannot be right
   */
  header(checksumBytes = 0): EventHeader {
    const header = readHeader(this.bytes, this.at);
    if (header.size < HEADER_BYTES + checksumBytes) throw new RangeError('an event is too short');
    return header;
  }

  /** The bytes up to a position, as they arrive. */
  async *until(end: number): AsyncIterable<Buffer> {
    while (this.position < end) {
      await this.need(1);
      const piece = this.peek(end - this.position);
      this.at += piece.length;
      yield piece;
    }
  }
}
