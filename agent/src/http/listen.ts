/** Listeners for the agent's apps. */
import { addAbortListener } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { Socket } from 'node:net';
import {
  acceptHealthStream,
  type HealthStream,
  openTlsFiles,
  requestsHealthStream,
  type TlsSource,
} from '@radondb/agent-client';
import type { EventLog } from '@radondb/runtime';
import { listen } from '@radondb/runtime/http';
import type { MemberCheck } from './agent-api.ts';

export interface ListenOptions {
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
  /** Aborting it ends the listener and every connection at once. */
  readonly signal: AbortSignal;
}

export interface HttpsListenOptions extends ListenOptions {
  readonly tls: TlsSource;
  readonly log?: EventLog;
  /** The interval at which the TLS files are checked for changes. */
  readonly tlsPollMs?: number;
  readonly onHealthStream?: (stream: HealthStream) => void;
  readonly isMember?: MemberCheck;
}

export interface Listener {
  readonly host: string;
  readonly port: number;
  /** Resolves when the port is free again, after the signal. */
  readonly closed: Promise<void>;
}

/**
 * Listens with mutual TLS 1.3. The handshake requires a certificate of the cluster's CA.
 * @throws EADDRINUSE, or an error of `TlsFiles`
 */
export function listenHttps(app: RequestListener, options: HttpsListenOptions): Promise<Listener> {
  const files = openTlsFiles(options.tls, { log: options.log, pollMs: options.tlsPollMs });
  const policy = {
    requestCert: true,
    rejectUnauthorized: true,
    minVersion: 'TLSv1.3',
    handshakeTimeout: 10_000,
  } as const;
  const { onHealthStream, isMember = async () => true } = options;
  const upgrades = onHealthStream && { shouldUpgradeCallback: requestsHealthStream };
  const server = createHttpsServer({ ...files.current(), ...policy, ...upgrades }, app);
  if (onHealthStream)
    server.on('upgrade', (request, socket, head) => {
      socket.on('error', () => socket.destroy());
      void isMember(request).then((isAdmitted) => {
        if (isAdmitted && socket.writable) onHealthStream(acceptHealthStream(request, head));
        else socket.destroy();
      });
    });
  files.onChange((material) => server.setSecureContext({ ...material, ...policy }));
  server.on('tlsClientError', (error: NodeJS.ErrnoException) => {
    options.log?.debug({ code: error.code }, 'TLS handshake failed');
  });
  return serve(server, options, () => files.close());
}

/** Listens without TLS. Use it only for data that anyone may read. */
export function listenHttp(app: RequestListener, options: ListenOptions): Promise<Listener> {
  return serve(createServer(app), options, () => {});
}

async function serve(server: Server, options: ListenOptions, atEnd: () => void): Promise<Listener> {
  const { host, signal } = options;
  server.headersTimeout = 10_000;
  server.requestTimeout = 30_000;
  // Peers keep idle connections open, so that a failover does not wait for a handshake.
  server.keepAliveTimeout = 600_000;
  // `closeAllConnections` misses those in a TLS handshake, which would keep the agent running.
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  try {
    signal.throwIfAborted();
    const port = await listen(server, { host, port: options.port });
    const { promise: closed, resolve: ended } = Promise.withResolvers<void>();
    addAbortListener(signal, () => {
      atEnd();
      server.close(() => ended());
      for (const socket of sockets) socket.destroy();
    });
    return { host, port, closed };
  } catch (error) {
    atEnd();
    throw error;
  }
}
