/** Recognizes an object as the result of a write whose answer was lost. */
import { createHash } from 'node:crypto';
import type { Chunks } from './store.ts';

/** Uploads compute these digests anyway. */
export interface WrittenPart {
  readonly bytes: number;
  /** In Base64. */
  readonly md5: string;
}

export function writtenPart(body: Uint8Array): WrittenPart {
  return { bytes: body.length, md5: createHash('md5').update(body).digest('base64') };
}

/** It reads the content, because an ETag is not a digest in every store or with every encryption. */
export async function consistsOf(stored: Chunks, parts: readonly WrittenPart[]): Promise<boolean> {
  const left = parts.filter(({ bytes }) => bytes > 0);
  let [digest, filled] = [createHash('md5'), 0];
  for await (const chunk of stored) {
    for (let offset = 0; offset < chunk.length;) {
      const [part] = left;
      if (part === undefined) return false;
      const piece = chunk.subarray(offset, offset + part.bytes - filled);
      digest.update(piece);
      offset += piece.length;
      filled += piece.length;
      if (filled < part.bytes) continue;
      if (digest.digest('base64') !== part.md5) return false;
      [digest, filled] = [createHash('md5'), 0];
      left.shift();
    }
  }
  return left.length === 0;
}
