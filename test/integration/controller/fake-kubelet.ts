/**
 * The part of a kubelet that a kube-apiserver asks for `pods/log` and `pods/portforward`: logs that a test gives it, and a port of this machine behind a
 * port of a pod. A Node object leads to it. WebSocket frames as RFC 6455 has them, channels as Kubernetes numbers them.
 */
import { createHash } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { issueAuthority, issueLeaf } from '@radondb/kube/x509';
import type { ControlPlane } from '../../support/kube/control-plane.ts';
import { apiCall } from './api-call.ts';

const WEBSOCKET_GUID = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';

export class FakeKubelet {
  /** Pod → lines of its log. */
  readonly logs = new Map<string, readonly string[]>();
  /** Where a forwarded port of any pod leads; null: nowhere. */
  forward: { readonly host: string; readonly port: number } | null = null;
  /** `POD:PORT` of every port that was forwarded. */
  readonly forwarded: string[] = [];
  readonly #followers = new Map<string, Set<ServerResponse>>();
  readonly #sockets = new Set<Duplex>();
  #server: Server | null = null;

  /** Listens, and has a Node of that name lead here. */
  async start(plane: ControlPlane, node: string): Promise<void> {
    const authority = await issueAuthority('fake-kubelet');
    const leaf = await issueLeaf(authority, 'fake-kubelet', ['localhost']);
    const server = createServer({ cert: leaf.certificate, key: leaf.key }, (request, response) =>
      this.#answer(request, response),
    );
    server.on('upgrade', (request, socket) => this.#upgrade(request, socket));
    server.on('connection', (socket: Socket) => this.#keep(socket));
    await new Promise<void>((resolve) => server.listen({ host: '127.0.0.1', port: 0 }, resolve));
    this.#server = server;
    const address = server.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    await apiCall(plane, 'POST', '/api/v1/nodes', {
      ...{ apiVersion: 'v1', kind: 'Node', metadata: { name: node } },
    });
    await apiCall(plane, 'PATCH', `/api/v1/nodes/${node}/status`, {
      status: {
        addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
        daemonEndpoints: { kubeletEndpoint: { Port: port } },
      },
    });
  }

  followers(pod: string): number {
    return this.#followers.get(pod)?.size ?? 0;
  }

  /** One more line: whoever follows gets it. */
  say(pod: string, line: string): void {
    this.logs.set(pod, [...(this.logs.get(pod) ?? []), line]);
    for (const response of this.#followers.get(pod) ?? []) response.write(`${line}\n`);
  }

  async end(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server?.close(resolve) ?? resolve(undefined));
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    const url = new URL(request.url ?? '/', 'https://kubelet');
    const [, what, , pod = ''] = url.pathname.split('/');
    const lines = this.logs.get(pod);
    if (what !== 'containerLogs' || lines === undefined) {
      response.writeHead(404).end('not here');
      return;
    }
    const tail = Number(url.searchParams.get('tailLines') ?? lines.length);
    response.writeHead(200, { 'content-type': 'text/plain' });
    response.write(
      lines
        .slice(-tail)
        .map((line) => `${line}\n`)
        .join(''),
    );
    if (url.searchParams.get('follow') !== 'true') {
      response.end();
      return;
    }
    const followers = this.#followers.get(pod) ?? new Set();
    this.#followers.set(pod, followers.add(response));
    response.once('close', () => followers.delete(response));
  }

  #upgrade(request: IncomingMessage, socket: Duplex): void {
    const url = new URL(request.url ?? '/', 'https://kubelet');
    const [, , , pod = ''] = url.pathname.split('/');
    const port = Number(url.searchParams.get('port') ?? url.searchParams.get('ports'));
    this.forwarded.push(`${pod}:${port}`);
    this.#keep(socket);
    const key = `${request.headers['sec-websocket-key']}${WEBSOCKET_GUID}`;
    const offered = String(request.headers['sec-websocket-protocol'] ?? '').split(/,\s*/);
    const protocol = offered.find((it) => it === 'v4.channel.k8s.io') ?? offered[0];
    socket.write(
      [
        'HTTP/1.1 101 Switching Protocols',
        ...['Upgrade: websocket', 'Connection: Upgrade', `Sec-WebSocket-Protocol: ${protocol}`],
        `Sec-WebSocket-Accept: ${createHash('sha1').update(key).digest('base64')}`,
        '\r\n',
      ].join('\r\n'),
    );
    const portBytes = Buffer.alloc(2);
    portBytes.writeUInt16LE(port);
    for (const channel of [0, 1]) socket.write(frame(channel, portBytes));
    if (this.forward === null) {
      socket.write(frame(1, Buffer.from('nothing listens there')));
      return;
    }
    const inner = connect(this.forward);
    this.#keep(inner);
    inner.on('data', (data: Buffer) => socket.write(frame(0, data)));
    inner.on('error', () => socket.destroy());
    inner.on('close', () => socket.end());
    socket.on('close', () => inner.destroy());
    socket.on(
      'data',
      unframe((channel, data) => void (channel === 0 && inner.write(data))),
    );
  }

  #keep(socket: Duplex): void {
    this.#sockets.add(socket);
    socket.on('error', () => socket.destroy());
    socket.once('close', () => this.#sockets.delete(socket));
  }
}

/** A binary message of a server: not masked. */
function frame(channel: number, data: Buffer): Buffer {
  const payload = Buffer.concat([Buffer.from([channel]), data]);
  const head = Buffer.alloc(payload.length < 126 ? 2 : 10);
  head[0] = 0x82;
  if (payload.length < 126) head[1] = payload.length;
  else {
    head[1] = 127;
    head.writeBigUInt64BE(BigInt(payload.length), 2);
  }
  return Buffer.concat([head, payload]);
}

/** Messages of a client: masked, in pieces of any size. */
function unframe(take: (channel: number, data: Buffer) => void): (chunk: Buffer) => void {
  let rest = Buffer.alloc(0);
  return (chunk) => {
    rest = Buffer.concat([rest, chunk]);
    for (;;) {
      if (rest.length < 2) return;
      const short = (rest[1] ?? 0) & 0x7f;
      const extra = short === 126 ? 2 : short === 127 ? 8 : 0;
      if (rest.length < 2 + extra + 4) return;
      const length =
        short === 126
          ? rest.readUInt16BE(2)
          : short === 127
            ? Number(rest.readBigUInt64BE(2))
            : short;
      const begin = 2 + extra + 4;
      if (rest.length < begin + length) return;
      const mask = rest.subarray(2 + extra, begin);
      const payload = Buffer.from(rest.subarray(begin, begin + length));
      for (let i = 0; i < payload.length; i += 1)
        payload[i] = (payload[i] ?? 0) ^ (mask[i % 4] ?? 0);
      // Pings and closes are of no interest.
      if (((rest[0] ?? 0) & 0x0f) <= 2 && payload.length > 0)
        take(payload[0] ?? 0, payload.subarray(1));
      rest = rest.subarray(begin + length);
    }
  };
}
