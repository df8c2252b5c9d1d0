/** HTTP requests to the API server, with keep-alive connections, deadlines and size limits. */
import { Agent as HttpAgent, request as httpRequest, type IncomingMessage } from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import type { Socket } from 'node:net';
import { closeIdleSockets, readLimited } from '@radondb/runtime/http';
import { ApiUnreachableError } from './api-error.ts';
import type { Credentials, KubeConnection, TlsMaterial } from './connection.ts';

export interface TransportRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Includes the query, and is relative to the server's path prefix. */
  readonly path: string;
  readonly accept?: string;
  readonly contentType?: string;
  readonly body?: string;
  /** The request rejects with the reason of the first signal that aborts. */
  readonly signals: readonly AbortSignal[];
  readonly timeoutMs: number;
  /** Allows one retry if a reused connection turns out to be closed. */
  readonly idempotent: boolean;
  /** Called synchronously before the request is written. If it throws, nothing is sent. */
  readonly beforeSend?: () => void;
}

export interface TransportAnswer {
  readonly status: number;
  readonly retryAfterSeconds?: number;
  readonly text: string;
}

export interface Transport {
  /**
   * Reads the whole response.
   * @throws ApiUnreachableError, or the reason of a signal
   */
  send(request: TransportRequest): Promise<TransportAnswer>;
  /**
   * Resolves when the headers arrive, and `timeoutMs` applies only until then. The caller must read
   * or destroy the response.
   */
  open(request: TransportRequest): Promise<IncomingMessage>;
  /**
   * How far the server's clock is ahead of ours, according to its last answer. It is rounded to
   * minutes, because the header has only seconds and an answer can be late.
   */
  serverAheadMs(): number;
  close(): void;
}

/** A page of 500 pods is far below this limit. */
const ANSWER_LIMIT_BYTES = 64 * 1024 * 1024;
/**
 * Further requests are queued, so that a thousand reconciles do not open a thousand connections.
 */
const MAX_SOCKETS = 64;
const MINUTE_MS = 60_000;

export function createTransport(connection: KubeConnection): Transport {
  return new NodeTransport(connection);
}

type Sent = { readonly response: IncomingMessage } | 'stale';

class NodeTransport implements Transport {
  readonly #connection: KubeConnection;
  /** Short requests share keep-alive connections. Each watch has its own. */
  #agents: { readonly tls: string; readonly calls: HttpAgent; readonly watches: HttpAgent } | null =
    null;

  /** The server's time at `performance.now()` 0, so that a jump of our clock shows at once. */
  #serverOriginMs: number | null = null;

  constructor(connection: KubeConnection) {
    this.#connection = connection;
  }

  async send(request: TransportRequest): Promise<TransportAnswer> {
    const deadline = await this.#deadlineOf(request);
    const answer = await this.#sendOnce(request, deadline);
    // The token may have been rotated, so retry a 401 once with new credentials.
    if (answer.status !== 401) return answer;
    this.#connection.refresh();
    return await this.#sendOnce(request, await this.#deadlineOf(request, deadline));
  }

  async #sendOnce(request: TransportRequest, deadline: number): Promise<TransportAnswer> {
    const response = await this.#open(request, deadline, 'calls');
    const dateMs = Date.parse(response.headers.date ?? '');
    if (!Number.isNaN(dateMs)) this.#serverOriginMs = dateMs - performance.now();
    const text = await readBody(request, response, deadline);
    const retryAfter = Number(response.headers['retry-after'] ?? Number.NaN);
    return {
      status: response.statusCode ?? 0,
      text,
      ...(Number.isFinite(retryAfter) ? { retryAfterSeconds: retryAfter } : {}),
    };
  }

  async open(request: TransportRequest): Promise<IncomingMessage> {
    const deadline = await this.#deadlineOf(request);
    const response = await this.#open(request, deadline, 'watches');
    if (response.statusCode !== 401) return response;
    response.destroy();
    this.#connection.refresh();
    return await this.#open(request, await this.#deadlineOf(request, deadline), 'watches');
  }

  /** A retry keeps the `earlier` deadline, but the time for an interactive login never counts. */
  async #deadlineOf(request: TransportRequest, earlier?: number): Promise<number> {
    if (this.#connection.isForPerson === true) await this.#credentials(request, null);
    else if (earlier !== undefined) return earlier;
    return performance.now() + request.timeoutMs;
  }

  serverAheadMs(): number {
    if (this.#serverOriginMs === null) return 0;
    const aheadMs = this.#serverOriginMs + performance.now() - Date.now();
    return Math.abs(aheadMs) < MINUTE_MS ? 0 : Math.round(aheadMs / MINUTE_MS) * MINUTE_MS;
  }

  close(): void {
    this.#agents?.calls.destroy();
    this.#agents?.watches.destroy();
    this.#agents = null;
  }

  async #open(
    request: TransportRequest,
    deadline: number,
    pool: 'calls' | 'watches',
  ): Promise<IncomingMessage> {
    const credentials = await this.#credentials(request, deadline);
    const agent = credentials.proxyAgent ?? this.#agentsFor(credentials.tls)[pool];
    const server = this.#connection.server;
    const sent = await attempt({ server, request, credentials, agent, deadline });
    if (sent !== 'stale') return sent.response;
    const again = await attempt({ server, request, credentials, agent, deadline });
    if (again !== 'stale') return again.response;
    throw new ApiUnreachableError(nameOf(request), 'ECONNRESET');
  }

  /** Applies the deadline, unless it is null, because a credential plugin may hang. */
  #credentials(request: TransportRequest, deadline: number | null): Promise<Credentials> {
    for (const signal of request.signals) if (signal.aborted) return Promise.reject(signal.reason);
    return new Promise((resolve, reject) => {
      const what = 'the credentials for the API server';
      const unwatch = onDeadlineOrAbort(request, deadline, reject, what);
      this.#connection
        .credentials()
        .finally(unwatch)
        .then(resolve, (error: unknown) =>
          reject(new ApiUnreachableError(what, 'CREDENTIALS', error)),
        );
    });
  }

  #agentsFor(tls: TlsMaterial): { readonly calls: HttpAgent; readonly watches: HttpAgent } {
    const fingerprint = JSON.stringify(tls, (_, value: unknown) =>
      Buffer.isBuffer(value) ? value.toString('base64') : value,
    );
    if (this.#agents?.tls === fingerprint) return this.#agents;
    if (this.#agents !== null) retire(this.#agents.calls);
    const isTls = this.#connection.server.protocol === 'https:';
    const kept = { keepAlive: true, keepAliveMsecs: 30_000, maxSockets: MAX_SOCKETS };
    this.#agents = isTls
      ? {
          tls: fingerprint,
          calls: new HttpsAgent({ ...tls, ...kept }),
          watches: new HttpsAgent({ ...tls }),
        }
      : { tls: fingerprint, calls: new HttpAgent(kept), watches: new HttpAgent() };
    return this.#agents;
  }
}

/** Stops reusing connections with old credentials, and lets requests in flight finish. */
function retire(agent: HttpAgent): void {
  agent.maxFreeSockets = 0;
  closeIdleSockets(agent);
}

interface Attempt {
  readonly server: URL;
  readonly request: TransportRequest;
  readonly credentials: Credentials;
  readonly agent: HttpAgent;
  readonly deadline: number;
}

function attempt({ server, request, credentials, agent, deadline }: Attempt): Promise<Sent> {
  if (deadline <= performance.now())
    return Promise.reject(new ApiUnreachableError(nameOf(request), 'TIMEOUT'));
  for (const signal of request.signals) if (signal.aborted) return Promise.reject(signal.reason);
  return new Promise((resolve, reject) => {
    const payload = request.body === undefined ? undefined : Buffer.from(request.body);
    const send = server.protocol === 'https:' ? httpsRequest : httpRequest;
    const outgoing = send({
      host: server.hostname.replace(/^\[|\]$/g, ''),
      port: server.port === '' ? (server.protocol === 'https:' ? 443 : 80) : Number(server.port),
      method: request.method,
      path: `${server.pathname.replace(/\/$/, '')}${request.path}`,
      headers: headersOf(request, credentials, payload),
      agent,
    });
    const fail = (error: unknown): void => {
      unwatch();
      reject(error);
      outgoing.destroy();
    };
    const unwatch = onDeadlineOrAbort(request, deadline, fail);
    const succeed = (sent: Sent): void => {
      unwatch();
      resolve(sent);
    };
    outgoing.on('error', (error: NodeJS.ErrnoException) => {
      const code = error.code ?? 'FAILED';
      const isStale = outgoing.reusedSocket && (code === 'ECONNRESET' || code === 'EPIPE');
      if (isStale && request.idempotent) succeed('stale');
      else fail(new ApiUnreachableError(nameOf(request), code, error));
    });
    outgoing.on('response', (response) => succeed({ response }));
    outgoing.on('socket', (socket) => {
      whenConnected(socket, () => {
        try {
          request.beforeSend?.();
        } catch (error) {
          return fail(error);
        }
        outgoing.end(payload);
      });
    });
  });
}

/** Waits for the connection, so that no time passes between `beforeSend` and the write. */
function whenConnected(socket: Socket, then: () => void): void {
  if (!socket.connecting) then();
  else socket.once('encrypted' in socket ? 'secureConnect' : 'connect', then);
}

function headersOf(
  request: TransportRequest,
  credentials: Credentials,
  payload: Buffer | undefined,
): Record<string, string | string[] | number> {
  return {
    ...credentials.headers,
    accept: request.accept ?? 'application/json',
    'user-agent': 'radondb-mysql',
    ...(payload === undefined
      ? {}
      : {
          'content-type': request.contentType ?? 'application/json',
          'content-length': payload.length,
        }),
  };
}

async function readBody(
  request: TransportRequest,
  response: IncomingMessage,
  deadline: number,
): Promise<string> {
  const unwatch = onDeadlineOrAbort(request, deadline, (error) =>
    response.destroy(error instanceof Error ? error : new Error(String(error))),
  );
  try {
    for (const signal of request.signals) if (signal.aborted) response.destroy();
    const body = await readLimited(response, ANSWER_LIMIT_BYTES);
    if (body === null) throw new ApiUnreachableError(nameOf(request), 'TOO_LARGE');
    return body.toString('utf8');
  } catch (error) {
    for (const signal of request.signals) signal.throwIfAborted();
    if (error instanceof ApiUnreachableError) throw error;
    throw new ApiUnreachableError(nameOf(request), 'CUT_OFF', error);
  } finally {
    unwatch();
  }
}

/** Calls `stop` once, at the deadline or when a signal aborts. Returns a function that cancels. */
function onDeadlineOrAbort(
  request: TransportRequest,
  deadline: number | null,
  stop: (reason: unknown) => void,
  what?: string,
): () => void {
  const fire = (reason: unknown): void => {
    unwatch();
    stop(reason);
  };
  const aborted = (): void => fire(request.signals.find((signal) => signal.aborted)?.reason);
  const timedOut = (): void => fire(new ApiUnreachableError(what ?? nameOf(request), 'TIMEOUT'));
  const timer =
    deadline === null ? undefined : setTimeout(timedOut, Math.max(0, deadline - performance.now()));
  const unwatch = (): void => {
    clearTimeout(timer);
    for (const signal of request.signals) signal.removeEventListener('abort', aborted);
  };
  for (const signal of request.signals) signal.addEventListener('abort', aborted);
  return unwatch;
}

/** Describes a request for messages. The query is omitted because it can be long. */
export function nameOf(request: Pick<TransportRequest, 'method' | 'path'>): string {
  return `${request.method} ${request.path.split('?', 1)[0] ?? ''}`;
}
