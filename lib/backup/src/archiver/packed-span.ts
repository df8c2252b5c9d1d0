/**
 * A store that refuses deletes gains up to 172,800 segments a day, and a reader holds those of its
 * whole period. Compressed, their list takes about a quarter of the memory.
 */
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import type { Span } from './chain.ts';

/** Each use of `segments` or `keys` decompresses them. Copy the result with `changed`. */
export function packed({ segments, keys, ...rest }: Span): Span {
  const text = zstdCompressSync(JSON.stringify({ segments, keys })).toString('latin1');
  const unpack = (): Span =>
    JSON.parse(zstdDecompressSync(Buffer.from(text, 'latin1')).toString()) as Span;
  return {
    ...rest,
    get segments() {
      return unpack().segments;
    },
    get keys() {
      return unpack().keys;
    },
  };
}

/** Unlike a spread, it leaves packed segments packed. */
export function changed(span: Span, fields: Partial<Omit<Span, 'segments' | 'keys'>>): Span {
  const copy = Object.defineProperties({}, Object.getOwnPropertyDescriptors(span)) as Span;
  return Object.assign(copy, fields);
}
