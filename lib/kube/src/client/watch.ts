/** Reads a watch response, which has one JSON event per line. */

import type { IncomingMessage } from 'node:http';
import { tryParseJson } from '@radondb/api';
import { readLimited } from '@radondb/runtime/http';
import type { WatchEvent } from '../ports.ts';
import { parseStatus, parseWatchEvent } from './answers.ts';
import { ApiError, ApiUnreachableError, WatchSilentError } from './api-error.ts';
import { LineSplitter } from './line-splitter.ts';
import { nameOf, type Transport } from './transport.ts';

/** An object has at most about 3 MiB, so a longer line cannot come from an API server. */
const FRAME_LIMIT_BYTES = 16 * 1024 * 1024;
/** Limits the body of an error response. */
const REFUSAL_LIMIT_BYTES = 64 * 1024;

export interface WatchRequest {
  readonly path: string;
  /** Default: JSON. */
  readonly accept?: string;
  readonly silenceMs: number;
  /** The timeout for the response headers. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/**
 * Yields events until the server ends the watch.
 * @throws ApiError, ApiUnreachableError, WatchSilentError, or the signal's reason
 */
export async function* readWatch(
  transport: Transport,
  watch: WatchRequest,
): AsyncGenerator<WatchEvent, void, undefined> {
  const { signal, timeoutMs, accept } = watch;
  const request = {
    method: 'GET',
    path: watch.path,
    ...(accept === undefined ? {} : { accept }),
  } as const;
  const response = await transport.open({
    ...request,
    signals: [signal],
    timeoutMs,
    idempotent: true,
  });
  const splitter = new LineSplitter(FRAME_LIMIT_BYTES);
  const silence = setTimeout(
    () => response.destroy(new WatchSilentError(watch.silenceMs)),
    watch.silenceMs,
  );
  const aborted = (): void => void response.destroy();
  signal.addEventListener('abort', aborted, { once: true });
  try {
    signal.throwIfAborted();
    if (response.statusCode !== 200) throw await refusal(response);
    for await (const chunk of response) {
      silence.refresh();
      for (const line of splitter.push(chunk)) yield parseWatchEvent(line);
    }
    signal.throwIfAborted();
    if (splitter.pendingBytes > 0) throw new ApiUnreachableError(nameOf(request), 'CUT_OFF');
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof ApiError || error instanceof WatchSilentError) throw error;
    if (error instanceof ApiUnreachableError) throw error;
    const isMalformed = error instanceof SyntaxError || error instanceof TypeError;
    const code = isMalformed || error instanceof RangeError ? 'BAD_ANSWER' : 'CUT_OFF';
    throw new ApiUnreachableError(nameOf(request), code, error);
  } finally {
    clearTimeout(silence);
    signal.removeEventListener('abort', aborted);
    response.destroy();
  }
}

/** The error that a streamed response with a failure status stands for. */
export async function refusal(response: IncomingMessage): Promise<ApiError> {
  const body = await readLimited(response, REFUSAL_LIMIT_BYTES);
  return parseStatus(response.statusCode ?? 0, tryParseJson(body?.toString() ?? ''));
}
