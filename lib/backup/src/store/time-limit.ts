/** Time limits and cancellation for SDKs that lack them. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import type { ClientRequest } from 'node:http';
import type { Readable } from 'node:stream';
import type { Chunks } from './store.ts';

// Most calls of Google's SDK take no signal, so their connections would stay open for ever.
const attempts = new AsyncLocalStorage<AbortSignal>();
subscribe('http.client.request.created', (message) => {
  const signal = attempts.getStore();
  const close = (): void => void (message as { request: ClientRequest }).request.destroy();
  if (signal?.aborted) setImmediate(close);
  else signal?.addEventListener('abort', close);
});

function timedOut(ms: number): Error {
  return new Error(`The request timed out after ${Math.round(ms)} ms`);
}

/** Rejects and closes the connections of `send` when the time is up or the signal is aborted. */
export async function within<T>(
  ms: number,
  signal: AbortSignal | undefined,
  send: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal?.throwIfAborted();
  const attempt = new AbortController();
  const stop = (): void => attempt.abort();
  const ended = new Promise<never>((_resolve, reject) => {
    attempt.signal.addEventListener('abort', () => reject(timedOut(ms)));
  });
  const timer = setTimeout(stop, ms);
  signal?.addEventListener('abort', stop);
  try {
    return await Promise.race([ended, attempts.run(attempt.signal, send, attempt.signal)]);
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', stop);
  }
}

/** Only the time that is spent waiting for the store counts as idle, not that of a slow reader. */
export async function* chunksOf(
  body: Readable,
  idleMs: number,
  signal: AbortSignal | undefined,
): Chunks {
  const stop = (): void => void body.destroy(timedOut(idleMs));
  let isWaiting = true;
  const timer = setTimeout(() => isWaiting && stop(), idleMs);
  signal?.addEventListener('abort', stop);
  try {
    for await (const chunk of body as AsyncIterable<Buffer>) {
      signal?.throwIfAborted();
      isWaiting = false;
      yield chunk;
      isWaiting = true;
      timer.refresh();
    }
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', stop);
  }
}
