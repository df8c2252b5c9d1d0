/** Collects the rows of an INSERT as bytes. A string for each value costs several times as much. */

const KEPT_BYTES = 2 * 1024 ** 2;
/** Up to this length, a loop is faster than a call of native code. */
const SHORT_TEXT = 16;
const [QUOTE, BACKSLASH] = [0x27, 0x5c];
/** For each byte, what follows the backslash that escapes it, or 0. */
const ESCAPED_AS = new Uint8Array(256);
for (const [at, byte] of Buffer.from("\0\n\r\x1a'\\").entries())
  ESCAPED_AS[byte] = "0nrZ'\\".charCodeAt(at);

/** A part of a Buffer. Making a Buffer of it would cost more than copying a short value. */
export interface ByteRange {
  readonly bytes: Buffer;
  readonly start: number;
  readonly length: number;
}

export const rangeOf = (bytes: Buffer): ByteRange => ({ bytes, start: 0, length: bytes.length });

export class TupleBuffer {
  length = 0;
  #bytes = Buffer.allocUnsafe(1024);

  /** @param sql a byte string */
  addText(sql: string): void {
    const bytes = this.#reserve(sql.length);
    if (sql.length > SHORT_TEXT) bytes.write(sql, this.length, 'latin1');
    else for (let at = 0; at < sql.length; at += 1) bytes[this.length + at] = sql.charCodeAt(at);
    this.length += sql.length;
  }

  /** Adds the escaped bytes, with or without quotes around them. */
  addValue({ bytes: from, start, length }: ByteRange, isQuoted: boolean): void {
    const bytes = this.#reserve(2 * length + 2);
    let end = this.length;
    if (isQuoted) bytes[end++] = QUOTE;
    for (let at = start; at < start + length; at += 1) {
      const byte = from[at] as number;
      const escaped = ESCAPED_AS[byte] as number;
      if (escaped !== 0) bytes[end++] = BACKSLASH;
      bytes[end++] = escaped || byte;
    }
    if (isQuoted) bytes[end++] = QUOTE;
    this.length = end;
  }

  /** Empties it, and returns a byte string. */
  take(): string {
    const text = this.#bytes.toString('latin1', 0, this.length);
    this.length = 0;
    return text;
  }

  /** Empties it, and returns bytes that it will not overwrite. */
  takeBytes(): Buffer {
    const bytes = this.#bytes.subarray(0, this.length);
    this.length = 0;
    // A copy is garbage at once, whereas a buffer that was filled would need a full collection.
    if (this.#bytes.length <= KEPT_BYTES) return Buffer.from(bytes);
    this.#bytes = Buffer.allocUnsafe(KEPT_BYTES);
    return bytes;
  }

  /** The spare bytes are not initialized, so they take no memory until they are used. */
  #reserve(more: number): Buffer {
    const old = this.#bytes;
    if (this.length + more <= old.length) return old;
    this.#bytes = Buffer.allocUnsafe(2 * (this.length + more));
    old.copy(this.#bytes, 0, 0, this.length);
    return this.#bytes;
  }
}
