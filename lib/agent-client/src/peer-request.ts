/** Sends one request to a peer and reads the whole response. */
import type { IncomingMessage } from 'node:http';
import { type Agent, request } from 'node:https';
import { parseApiError } from '@radondb/api';
import type { AgentCall } from '@radondb/api/agent-protocol';
import { readLimited } from '@radondb/runtime/http';
import { PeerRefusedError, PeerUnreachableError } from './peer-errors.ts';

/** The part of a PeerConfig that is needed to reach the peer. */
export interface PeerEndpoint {
  /** The member's name. The certificate's common name must be `member/<name>`. */
  readonly name: string;
  readonly host: string;
  readonly apiPort: number;
}

export interface PeerRequest extends AgentCall {
  readonly agent: Agent;
  readonly peer: PeerEndpoint;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
}

/** Even a report with large GTID sets stays far below this limit. */
const ANSWER_LIMIT_BYTES = 16 * 1024 * 1024;

/**
 * The parsed body, undefined when it is empty.
 * @throws PeerUnreachableError, PeerRefusedError, or the signal's reason.
 */
export async function sendToPeer(options: PeerRequest): Promise<unknown> {
  const end = performance.now() + options.timeoutMs;
  const first = await attempt(options, options.timeoutMs);
  if (first !== 'stale') return first.body;
  // The peer has closed the reused connection, for example in a restart. Retry once.
  const second = await attempt(options, Math.max(1, end - performance.now()));
  if (second !== 'stale') return second.body;
  throw new PeerUnreachableError(options.peer.name, 'ECONNRESET');
}

function attempt(options: PeerRequest, timeoutMs: number): Promise<{ body: unknown } | 'stale'> {
  const { peer, signal, body } = options;
  signal?.throwIfAborted();
  return new Promise((resolve, reject) => {
    const payload = body === undefined ? undefined : Buffer.from(JSON.stringify(body));
    const headers =
      payload === undefined
        ? {}
        : { 'content-type': 'application/json', 'content-length': payload.length };
    const { method, path, agent } = options;
    const target = { host: peer.host, port: peer.apiPort, method, path, agent };
    const outgoing = request({ ...target, headers: { ...options.headers, ...headers } });
    const settle = (act: () => void): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', aborted);
      act();
    };
    const fail = (error: unknown): void => {
      settle(() => reject(error));
      outgoing.destroy();
    };
    const aborted = (): void => fail(signal?.reason);
    const timer = setTimeout(() => fail(new PeerUnreachableError(peer.name, 'TIMEOUT')), timeoutMs);
    signal?.addEventListener('abort', aborted, { once: true });
    outgoing.on('error', (error: NodeJS.ErrnoException) => {
      const reason = error.code ?? error.message;
      const stale = outgoing.reusedSocket && (reason === 'ECONNRESET' || reason === 'EPIPE');
      if (stale && options.idempotent) settle(() => resolve('stale'));
      else fail(new PeerUnreachableError(peer.name, reason, error));
    });
    outgoing.on('response', (response) => {
      readAnswer(peer, response).then((value) => settle(() => resolve({ body: value })), fail);
    });
    outgoing.end(payload);
  });
}

async function readAnswer(peer: PeerEndpoint, response: IncomingMessage): Promise<unknown> {
  const body = await readLimited(response, ANSWER_LIMIT_BYTES).catch((error: unknown) => {
    throw new PeerUnreachableError(peer.name, 'ECONNRESET', error);
  });
  if (body === null) throw new PeerUnreachableError(peer.name, 'ANSWER_TOO_LARGE');
  const status = response.statusCode ?? 0;
  const text = body.toString('utf8');
  if (status >= 200 && status < 300)
    return text === '' ? undefined : parseAnswer(peer, status, text);
  throw refusal(peer, status, text);
}

function parseAnswer(peer: PeerEndpoint, status: number, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    const message = 'the response is not JSON';
    throw new PeerRefusedError(peer.name, status, { code: 'BAD_ANSWER', message, details: [] });
  }
}

/** Converts an error response. A body that is not an ApiError is left out of the message. */
export function refusal(peer: PeerEndpoint, status: number, text: string): PeerRefusedError {
  try {
    return new PeerRefusedError(peer.name, status, parseApiError(JSON.parse(text)));
  } catch {
    const message = `HTTP status ${status}`;
    return new PeerRefusedError(peer.name, status, { code: 'BAD_ANSWER', message, details: [] });
  }
}
