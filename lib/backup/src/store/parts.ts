/** Cuts a stream into the parts of a multipart upload, in a bounded amount of memory. */
import type { Chunks } from './store.ts';

const MIB = 1024 ** 2;
const MIN_PART_BYTES = 8 * MIB;
/** One part is filled while the others are sent. */
const BUFFERS = 3;

/** The buffers of finished uploads. Many of them could pile up before a garbage collection. */
const spare: WeakRef<Buffer>[] = [];

function bufferOf(bytes: number): Buffer {
  while (spare.length > 0) {
    const buffer = spare.pop()?.deref();
    if (buffer?.length === bytes) return buffer;
  }
  // The system commits these pages only when they are written, so a small body costs little.
  return Buffer.allocUnsafeSlow(bytes);
}

/** All parts but the last have this size, because some stores require equal parts. */
export function partBytesFor(maxBytes: number, parts: number): number {
  // One request costs both sides less than the four of an upload in two parts.
  if (maxBytes > MIN_PART_BYTES && maxBytes <= 2 * MIN_PART_BYTES) return 2 * MIN_PART_BYTES;
  return Math.max(MIN_PART_BYTES, Math.ceil(maxBytes / parts / MIB) * MIB);
}

/**
 * Calls `send` for each part, concurrently, and resolves when all are sent. The last part is empty
 * only if the body is. No call is still running when this rejects.
 */
export async function sendParts(
  body: Chunks,
  partBytes: number,
  send: (part: Buffer, number: number, isLast: boolean) => Promise<void>,
  buffers = BUFFERS,
): Promise<void> {
  const sending: Promise<Buffer>[] = [];
  let buffer = bufferOf(partBytes);
  let filled = 0;
  let number = 0;
  const start = (isLast: boolean): void => {
    const full = buffer;
    number += 1;
    const sent = send(full.subarray(0, filled), number, isLast).then(() => full);
    // The failure is raised when the part is awaited.
    sent.catch(() => {});
    sending.push(sent);
    filled = 0;
  };
  try {
    for await (const chunk of body) {
      for (let offset = 0; offset < chunk.length;) {
        if (filled === partBytes) {
          start(false);
          const oldest = sending.length === buffers ? sending.shift() : undefined;
          buffer = (await oldest) ?? bufferOf(partBytes);
        }
        const piece = chunk.subarray(offset, offset + partBytes - filled);
        buffer.set(piece, filled);
        filled += piece.length;
        offset += piece.length;
      }
    }
    start(true);
    for (const sent of await Promise.all(sending)) spare.push(new WeakRef(sent));
  } finally {
    await Promise.allSettled(sending);
  }
}
