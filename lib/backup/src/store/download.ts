import type { Download, Position } from './bucket.ts';
import { ATTEMPTS } from './repeater.ts';
import type { Chunks, StoreError } from './store.ts';

type Response = Omit<Download, 'body'> & { readonly body: Chunks };

/**
 * Reads an object, and continues where it stopped if a response breaks or ends early. All responses
 * together must have the length that the first one announced.
 */
export async function* download(
  open: (from: Position | null) => Promise<Response>,
  failure: (cause: unknown) => StoreError,
  signal: AbortSignal | undefined,
): Chunks {
  let from: Position | null = null;
  let offset = 0;
  let total: number | undefined;
  for (let fruitless = 1; ; fruitless += 1) {
    const { body, bytes, version }: Response = await open(from);
    if (offset === 0) total = bytes;
    const announced: number = offset + (bytes ?? 0);
    // A store that ignores the range sends the whole object again.
    const isTooLong = (): boolean => Math.max(announced, offset) > (total ?? Infinity);
    try {
      for await (const chunk of body) {
        offset += chunk.length;
        if (isTooLong()) throw new Error(`The store sent more than the object's ${total} bytes`);
        fruitless = 0;
        yield chunk;
      }
      total ??= offset;
      if (offset < total) throw new Error(`Received ${offset} of ${total} bytes`);
    } catch (error) {
      signal?.throwIfAborted();
      if (fruitless >= ATTEMPTS || isTooLong()) throw failure(error);
    }
    if (offset === total) return;
    from = { offset, version };
  }
}
