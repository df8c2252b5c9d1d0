/** Collects the rows of an INSERT as bytes. A string for each value costs several times as much. */
import { ESCAPES } from './scalar-literals.ts';

const [QUOTE, BACKSLASH] = [0x27, 0x5c];
/** For each byte, what follows the backslash that escapes it, or 0. */
const ESCAPED_AS = Uint8Array.from(
  { length: 256 },
  (_, byte) => ESCAPES[String.fromCharCode(byte)]?.charCodeAt(1) ?? 0,
);

export class TupleBuffer {
  length = 0;
  #bytes = Buffer.allocUnsafe(1024);

  /** @param sql a byte string */
  addText(sql: string): void {
    this.length += this.#reserve(sql.length).write(sql, this.length, 'latin1');
  }

  addCharacter(character: string): void {
    this.#reserve(1)[this.length++] = character.charCodeAt(0);
  }

  /** Adds the same as `quote`, or only what it puts between the quotes. */
  addValue(value: Buffer, isQuoted: boolean): void {
    const { length } = value;
    const bytes = this.#reserve(2 * length + 2);
    let end = this.length;
    if (isQuoted) bytes[end++] = QUOTE;
    for (let at = 0; at < length; at += 1) {
      const byte = value[at] as number;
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

  #reserve(more: number): Buffer {
    if (this.length + more > this.#bytes.length)
      this.#bytes = Buffer.concat([this.#bytes], 2 * (this.length + more));
    return this.#bytes;
  }
}
