/** The built-in API server over plain HTTP on loopback, with faults that a test injects. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import type { KubeConnection } from '../../src/client/connection.ts';
import { type Fault, FaultPlan } from './fake-api/faults.ts';
import { type ApiRequest, readRequest, WRITES } from './fake-api/request.ts';
import { FakeApiState, type HttpRequest, statusOf } from './fake-api/state.ts';
import { Watcher } from './fake-api/watcher.ts';

export type { Fault } from './fake-api/faults.ts';
export type { ApiRequest, Verb } from './fake-api/request.ts';

export interface Answer {
  readonly status: number;
  readonly text: string;
}

export class FakeApiServer {
  readonly state = new FakeApiState();
  readonly faults = new FaultPlan();
  /** Every request that came, faults included. */
  readonly requests: ApiRequest[] = [];
  /** Called for every request before it is looked at. */
  onRequest: (request: ApiRequest) => void = () => {};
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #watchers = new Set<Watcher>();
  #port = 0;

  private constructor() {
    this.#server = createServer((request, response) => {
      this.#serve(request, response).catch((error: unknown) => {
        if (response.headersSent) response.destroy();
        else answer(response, failure(statusOf(error)));
      });
    });
    this.#server.keepAliveTimeout = 60_000;
    this.#server.on('connection', (socket) => {
      this.#sockets.add(socket);
      socket.on('close', () => this.#sockets.delete(socket));
    });
  }

  static async start(): Promise<FakeApiServer> {
    const server = new FakeApiServer();
    await server.up();
    return server;
  }

  get url(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  /** For createTransport. */
  connection(): KubeConnection {
    return {
      server: new URL(this.url),
      credentials: () => Promise.resolve({ headers: {}, tls: {} }),
      refresh() {},
    };
  }

  /** Writes so far, oldest first. */
  get writes(): readonly ApiRequest[] {
    return this.requests.filter((request) => WRITES.has(request.verb));
  }

  get watchCount(): number {
    return this.#watchers.size;
  }

  cutWatches(): void {
    for (const watcher of [...this.#watchers]) watcher.cut();
  }

  /** Keeps the open watches connected, but sends nothing more on them. */
  muteWatches(): void {
    for (const watcher of this.#watchers) watcher.isMute = true;
  }

  bookmark(): void {
    for (const watcher of this.#watchers) watcher.bookmark(String(this.state.resourceVersion));
  }

  /** Forgets history: watches from before get 410, and so do continue tokens. */
  compact(): void {
    this.state.compact();
  }

  /** Stops listening and drops all connections. The objects are kept. */
  async down(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  /** Listens on the port it had. */
  async up(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(this.#port, '127.0.0.1', () => {
        this.#server.removeListener('error', reject);
        resolve();
      });
    });
    this.#port = (this.#server.address() as AddressInfo).port;
  }

  async restart(): Promise<void> {
    await this.down();
    await this.up();
  }

  /** At the end of a test. */
  async close(): Promise<void> {
    await this.down();
  }

  /** Answers any request but a watch, without a network and without faults. */
  async carryOut(http: HttpRequest): Promise<Answer> {
    const result = { status: 200, text: '' };
    const response = {
      append: () => {},
      status(code: number) {
        result.status = code;
        return response;
      },
      json(body: unknown) {
        result.text = JSON.stringify(body);
      },
    };
    try {
      await this.state.handle(http, response);
      return result;
    } catch (error) {
      return failure(statusOf(error));
    }
  }

  async #serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = '', url = '', headers } = incoming;
    const http = {
      method,
      url,
      contentType: headers['content-type'] ?? '',
      body: await text(incoming),
    };
    const request = readRequest(method, url, http.contentType);
    if (request === null) return answer(response, await this.carryOut(http));
    this.requests.push(request);
    this.onRequest(request);
    const fault = this.faults.next(request);
    if (fault !== null && (await this.#isEndedBy(fault, http, response))) return;
    if (request.verb === 'watch') await this.#watch(http, request, response, fault);
    else answer(response, await this.carryOut(http), fault?.kind === 'cut-answer');
  }

  /** Returns true if the request needs no further response. */
  async #isEndedBy(fault: Fault, http: HttpRequest, response: ServerResponse): Promise<boolean> {
    switch (fault.kind) {
      case 'status': {
        const { code, reason, retryAfterSeconds: wait } = fault;
        if (wait !== undefined) response.setHeader('retry-after', String(wait));
        answer(response, failure({ code, reason, message: `injected ${code}` }));
        return true;
      }
      case 'reset':
      case 'hang':
        if (fault.when === 'after') await this.carryOut(http);
        if (fault.kind === 'reset') response.socket?.destroy();
        return true;
      case 'delay':
        await fault.until;
        return false;
      case 'no-items':
        answer(response, { status: 200, text: '{"kind":"List","apiVersion":"v1","metadata":{}}' });
        return true;
      case 'garbage':
        response.end('<html>');
        return true;
      case 'cut-answer':
      case 'mute-watch':
      case 'cut-watch':
        return false;
    }
  }

  async #watch(
    http: HttpRequest,
    request: ApiRequest,
    response: ServerResponse,
    fault: Fault | null,
  ): Promise<void> {
    // The timers of a watch end only when its connection closes.
    if (response.destroyed) return;
    const watcher = new Watcher(
      request,
      response,
      fault,
      () => void this.#watchers.delete(watcher),
    );
    this.#watchers.add(watcher);
    await this.state.handle(http, watcher.express).catch((error: unknown) => {
      // Like kube-apiserver, report an expired resourceVersion as an event.
      watcher.send('ERROR', statusOf(error));
      response.end();
    });
  }
}

function failure(status: { code: number; reason?: string; message?: string }): Answer {
  const body = { kind: 'Status', apiVersion: 'v1', status: 'Failure', ...status };
  return { status: status.code, text: JSON.stringify(body) };
}

function answer(response: ServerResponse, { status, text: body }: Answer, isCut = false): void {
  const payload = Buffer.from(body);
  response.writeHead(status, {
    'content-type': 'application/json',
    'content-length': payload.length,
  });
  if (isCut)
    response.write(payload.subarray(0, payload.length >> 1), () => response.socket?.destroy());
  else response.end(payload);
}
