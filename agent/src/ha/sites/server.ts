/** The link port: mutual TLS, and then a control request or a tunnel. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { LINK_REASONS, parseTunnelTarget } from '@radondb/api/agent-protocol';
import { type Logger, messageOf } from '@radondb/runtime';
import { listen } from '@radondb/runtime/http';
import type { ListenAddress } from '../../config/agent-config.ts';
import type { TunnelTarget } from '../site-ports.ts';
import type { LinkKeys } from './keys.ts';
import {
  CONTROL_PATH,
  ENCODING,
  ENCODING_HEADER,
  KEEP_ALIVE_MS,
  KEY_HEADER,
  LinkError,
  readJsonBody,
  TUNNEL_PATH,
  TUNNEL_PROTOCOL,
  WRITER_HEADER,
} from './protocol.ts';

/** A clone uses up to 16 connections. Together with `BATCH_BYTES`, this bounds the memory. */
export const MAX_TUNNELS = 24;
const MAX_CONNECTIONS = 256;
const SWITCHING = `HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: ${TUNNEL_PROTOCOL}\r\n`;

/** The far end of a tunnel, before the caller is connected to it. */
export interface PreparedTunnel {
  readonly isCompressed: boolean;
  attach(socket: Duplex): Promise<void> | void;
}

export interface LinkServerParts {
  readonly listen: ListenAddress;
  readonly keys: LinkKeys;
  readonly self: string;
  readonly peer: string;
  readonly log: Logger;
  control(body: unknown, signal: AbortSignal): Promise<unknown>;
  /** @param isForwarded the caller is a member of this site */
  tunnel(target: TunnelTarget, isForwarded: boolean, mayCompress: boolean): Promise<PreparedTunnel>;
}

export interface LinkServer {
  readonly port: number;
  /** Also ends every connection. */
  close(): Promise<void>;
}

export async function listenForPeer(parts: LinkServerParts): Promise<LinkServer> {
  const server = createServer({
    ...parts.keys.tls,
    requestCert: true,
    rejectUnauthorized: true,
    minVersion: 'TLSv1.3',
    handshakeTimeout: 5_000,
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: KEEP_ALIVE_MS,
    keepAliveTimeout: 60_000,
  });
  server.maxConnections = MAX_CONNECTIONS;
  const connections = new Set<Duplex>();
  const tunnels = new Set<Duplex>();
  const track = (set: Set<Duplex>, socket: Duplex): void => {
    set.add(socket);
    socket.once('close', () => set.delete(socket));
  };
  server.on('connection', (socket) => track(connections, socket));
  server.on('request', (request, response) => void serveControl(parts, request, response));
  server.on('upgrade', (request, socket) => {
    socket.on('error', () => socket.destroy());
    track(tunnels, socket);
    void serveTunnel(parts, request, socket, tunnels.size);
  });
  const port = await listen(server, parts.listen);
  return {
    port,
    close: async () => {
      const closed = new Promise((resolve) => server.close(resolve));
      for (const socket of [...tunnels, ...connections]) socket.destroy();
      await closed;
    },
  };
}

async function serveControl(
  parts: LinkServerParts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const gone = new AbortController();
  response.once('close', () => {
    if (!response.writableFinished) gone.abort();
  });
  try {
    authenticate(parts, request, CONTROL_PATH, [parts.peer]);
    response.end(JSON.stringify(await parts.control(await readJsonBody(request), gone.signal)));
  } catch (error) {
    response.writeHead(409, { connection: 'close' }).end(refusalOf(parts, error));
  }
}

async function serveTunnel(
  parts: LinkServerParts,
  request: IncomingMessage,
  socket: Duplex,
  tunnels: number,
): Promise<void> {
  let end: PreparedTunnel;
  try {
    const caller = authenticate(parts, request, TUNNEL_PATH, [parts.peer, parts.self]);
    if (tunnels > MAX_TUNNELS) throw new Error(`it already serves ${MAX_TUNNELS} tunnels`);
    const writer = parseTunnelTarget(JSON.parse(String(request.headers[WRITER_HEADER])));
    const mayCompress = request.headers[ENCODING_HEADER] === ENCODING;
    end = await parts.tunnel(writer, caller === parts.self, mayCompress);
  } catch (error) {
    const body = refusalOf(parts, error);
    const head = `HTTP/1.1 409 Conflict\r\ncontent-length: ${Buffer.byteLength(body)}\r\n\r\n`;
    socket.end(head + body, () => socket.destroy());
    return;
  }
  socket.write(`${SWITCHING}${end.isCompressed ? `${ENCODING_HEADER}: ${ENCODING}\r\n` : ''}\r\n`);
  try {
    await end.attach(socket);
  } catch (error) {
    parts.log.warn({ error: messageOf(error) }, 'closed a tunnel to the other site');
  }
}

/** @returns the caller's site */
function authenticate(
  { keys, self, peer }: LinkServerParts,
  request: IncomingMessage,
  path: string,
  allowed: readonly string[],
): string {
  const caller = String((request.socket as TLSSocket).getPeerCertificate().subject.CN);
  if (!allowed.includes(caller))
    throw new LinkError(
      LINK_REASONS.wrongPeer,
      `The site ${self} expects the peer ${peer}, not ${caller}. Correct spec.sites.peer.`,
    );
  if (request.headers[KEY_HEADER] !== keys.id)
    throw new LinkError(
      LINK_REASONS.keysDiffer,
      `The link Secrets of ${self} and ${caller} have different shared keys. Run radondb site pair --secrets-only.`,
    );
  if (request.url !== path) throw new Error('unknown request');
  return caller;
}

function refusalOf({ self }: LinkServerParts, error: unknown): string {
  if (error instanceof LinkError)
    return JSON.stringify({ reason: error.reason, message: error.message });
  const message = `A member of ${self} refused the request: ${messageOf(error)}.`;
  return JSON.stringify({ reason: LINK_REASONS.unreachable, message });
}
