/**
 * Limits the memory that request bodies use. 4 MiB of `[],[],…` parse into about 100 MiB, which
 * exceeds the process's limit. So JSON values are counted before parsing, and only a few large
 * bodies are read at a time.
 */
import type { RequestHandler } from 'express';

/**
 * Each of a review's two objects may have 20,000 values (review/size.ts). Real ones have hundreds.
 */
export const MAX_VALUES_OF_A_REVIEW = 100_000;
/** Bodies up to this size never wait. */
const SMALL_BYTES = 64 * 1024;
/** The total size of the larger bodies that may be in memory at a time. */
const ROOM_BYTES = 12 * 1024 * 1024;

/** body-parser passes this error on, and keeps its `type`. */
export class TooManyValuesError extends Error {
  override readonly name = 'TooManyValuesError';
  readonly type = 'body.too.many.values';
}

const [QUOTE, BACKSLASH, COMMA, LIST, MAP] = [...'"\\,[{'].map((it) => it.charCodeAt(0));

/** The `verify` option of express.json. @throws TooManyValuesError */
export function verifyValues(_request: unknown, _response: unknown, body: Buffer): void {
  if (!hasMoreValues(body, MAX_VALUES_OF_A_REVIEW)) return;
  throw new TooManyValuesError(`the body has more than ${MAX_VALUES_OF_A_REVIEW} values`);
}

/** Estimates the number of JSON values by counting `,`, `[` and `{` outside strings. */
export function hasMoreValues(body: Buffer, most: number): boolean {
  // Each value takes at least one byte.
  if (body.length <= most) return false;
  let count = 0;
  let isInString = false;
  for (let at = 0; at < body.length && count <= most; at += 1) {
    const byte = body[at];
    if (isInString) {
      if (byte === BACKSLASH) at += 1;
      else if (byte === QUOTE) isInString = false;
    } else if (byte === QUOTE) isInString = true;
    else if (byte === COMMA || byte === LIST || byte === MAP) count += 1;
  }
  return count > most;
}

/** Queues large bodies until they fit into a memory budget. Small bodies never wait. */
export class BodyRoom {
  readonly #waiting = new Set<{ readonly bytes: number; readonly enter: () => void }>();
  #free = ROOM_BYTES;

  /** @param most the size limit of a body, which is assumed if there is no Content-Length */
  handler(most: number): RequestHandler {
    return (request, response, next) => {
      const announced = Number(request.headers['content-length'] ?? most);
      const bytes = Math.min(Number.isFinite(announced) ? announced : most, most);
      if (bytes <= SMALL_BYTES) return next();
      const waiter = {
        bytes,
        enter: () => {
          this.#free -= bytes;
          response.once('close', () => {
            this.#free += bytes;
            this.#admitWaiting();
          });
          next();
        },
      };
      this.#waiting.add(waiter);
      // A client that disconnects while it waits leaves the queue.
      response.once('close', () => this.#waiting.delete(waiter));
      this.#admitWaiting();
    };
  }

  #admitWaiting(): void {
    for (const waiter of this.#waiting) {
      if (waiter.bytes > this.#free) return;
      this.#waiting.delete(waiter);
      waiter.enter();
    }
  }
}
