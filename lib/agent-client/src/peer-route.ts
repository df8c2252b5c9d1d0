/** Follows a peer's route stream, and reconnects when it breaks. */
import type { IncomingMessage } from 'node:http';
import { type RequestOptions, request } from 'node:https';
import { setTimeout as pause } from 'node:timers/promises';
import { parseRoute, type Route } from '@radondb/api';
import { AGENT_ENDPOINTS } from '@radondb/api/agent-protocol';
import { backoffMs } from '@radondb/runtime';
import { PeerUnreachableError } from './peer-errors.ts';
import { type PeerEndpoint, refusal } from './peer-request.ts';
import type { TlsClientOptions } from './tls-client.ts';

/** Heartbeats let a subscriber distinguish an unchanged route from a dead member. */
export const ROUTE_HEARTBEAT_MS = 1_000;
export interface RouteFollowOptions {
  /** Called for each route, and again with the current route after a reconnect. */
  readonly onRoute: (route: Route) => void;
  /** The stream broke or could not be opened; it is tried again. */
  readonly onDown?: (error: unknown) => void;
  readonly signal: AbortSignal;
}

const BACKOFF = { baseMs: 20, maxMs: 250 };
/** Silence after which the peer counts as dead. */
const SILENCE_MS = 3 * ROUTE_HEARTBEAT_MS;
/** Characters. */
const LINE_LIMIT = 1024 * 1024;

/**
 * Resolves when the signal aborts, and never rejects because of the peer. `dialOptions` is called
 * for each connection.
 */
export async function followRoute(
  peer: PeerEndpoint,
  dialOptions: () => TlsClientOptions & Pick<RequestOptions, 'localAddress' | 'lookup'>,
  options: RouteFollowOptions,
): Promise<void> {
  const { signal } = options;
  let failures = 0;
  while (!signal.aborted) {
    try {
      await readStream(peer, dialOptions(), options, () => {
        failures = 0;
      });
    } catch (error) {
      if (signal.aborted) return;
      options.onDown?.(error);
    }
    failures += 1;
    // It rejects only on abort, which the loop condition handles.
    await pause(backoffMs(BACKOFF, failures), undefined, { signal, ref: false }).catch(() => {});
  }
}

/** Rejects when the stream is over, whatever the reason. */
function readStream(
  peer: PeerEndpoint,
  tls: TlsClientOptions,
  options: RouteFollowOptions,
  onHealthy: () => void,
): Promise<never> {
  return new Promise((_resolve, reject) => {
    // The stream uses a dedicated connection, outside any pool.
    const target = {
      host: peer.host,
      port: peer.apiPort,
      path: AGENT_ENDPOINTS.route.path,
      agent: false,
    } as const;
    const outgoing = request({ ...tls, ...target });
    const fail = (error: unknown): void => {
      clearTimeout(silence);
      options.signal.removeEventListener('abort', aborted);
      reject(error);
      outgoing.destroy();
    };
    const broken = (error: NodeJS.ErrnoException): void =>
      fail(new PeerUnreachableError(peer.name, error.code ?? error.message, error));
    const aborted = (): void => fail(options.signal.reason);
    const silence = setTimeout(
      () => fail(new PeerUnreachableError(peer.name, 'TIMEOUT')),
      SILENCE_MS,
    );
    options.signal.addEventListener('abort', aborted, { once: true });
    outgoing.on('error', broken);
    outgoing.on('response', (response) => {
      response.on('error', broken);
      readLines(peer, response, {
        onData: () => silence.refresh(),
        onLine: (line) => {
          deliver(line, options);
          onHealthy();
        },
        onEnd: fail,
      });
    });
    outgoing.end();
  });
}

/** Reports each complete line. `onEnd` gets the error when the stream ends or a line is invalid. */
function readLines(
  peer: PeerEndpoint,
  response: IncomingMessage,
  handlers: { onData(): void; onLine(line: string): void; onEnd(error: unknown): void },
): void {
  const status = response.statusCode ?? 0;
  let rest = '';
  response.setEncoding('utf8');
  response.on('end', () => {
    const ended = new PeerUnreachableError(peer.name, 'ECONNRESET');
    handlers.onEnd(status === 200 ? ended : refusal(peer, status, rest));
  });
  response.on('data', (text: string) => {
    handlers.onData();
    rest += text;
    try {
      if (status === 200) {
        const lines = rest.split('\n');
        rest = lines.pop() ?? '';
        for (const line of lines) handlers.onLine(line);
      }
      if (rest.length > LINE_LIMIT) throw new PeerUnreachableError(peer.name, 'LINE_TOO_LONG');
    } catch (error) {
      handlers.onEnd(error);
    }
  });
}

/** An empty line is a heartbeat. @throws SyntaxError or ProtocolError when it is not a route. */
function deliver(line: string, { onRoute, signal }: RouteFollowOptions): void {
  if (line !== '' && !signal.aborted) onRoute(parseRoute(JSON.parse(line)));
}
