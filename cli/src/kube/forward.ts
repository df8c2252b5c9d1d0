/** A port of this machine that leads to one of a pod, through the API server, as `kubectl port-forward` makes it. */

import { createServer, type Socket } from 'node:net';
import { type Duplex, PassThrough, Writable } from 'node:stream';
import { messageOf } from '@radondb/runtime';
import { LOOPBACK } from '@radondb/runtime/command';
import { listen } from '@radondb/runtime/http';
import { NotDoneError } from '../exit-codes.ts';
import type { KubeAccess } from './connect.ts';

export interface Forwarding extends AsyncDisposable {
  readonly host: string;
  readonly port: number;
  /** Why the last connection could not be made; null: none has failed. */
  readonly failure: () => string | null;
  close(): Promise<void>;
}

export interface ForwardTarget {
  readonly pod: string;
  readonly port: number;
}

/** Listens on 127.0.0.1 only. Each connection has a stream of its own. */
export async function forwardPort(access: KubeAccess, target: ForwardTarget): Promise<Forwarding> {
  const sockets = new Set<Socket>();
  let failure: string | null = null;
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
    socket.on('error', () => socket.destroy());
    connect(access, target, socket).catch((error: unknown) => {
      failure = explain(error, target);
      socket.destroy();
    });
  });
  const port = await listen(server, { host: LOOPBACK, port: 0 });
  const close = async (): Promise<void> => {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
  };
  return { host: LOOPBACK, port, failure: () => failure, close, [Symbol.asyncDispose]: close };
}

async function connect(
  { config, namespace }: KubeAccess,
  { pod, port }: ForwardTarget,
  socket: Duplex,
): Promise<void> {
  let refused = '';
  const errors = new Writable({
    write: (chunk, _encoding, done) => {
      refused += String(chunk);
      if (refused !== '') socket.destroy();
      done();
    },
  });
  // What the client says before the way is open must not be lost.
  const input = new PassThrough();
  socket.pipe(input);
  const { PortForward } = await import('@kubernetes/client-node');
  const forward = new PortForward(config);
  const made = await forward.portForward(namespace, pod, [port], socket, errors, input);
  if (typeof made === 'function') return;
  // The library writes to the socket without back-pressure, so a slow client would fill our memory.
  made.on('message', () => {
    if (socket.writableNeedDrain) made.pause();
  });
  socket.on('drain', () => made.resume());
  made.onclose = () => socket.end();
  made.onerror = () => socket.destroy();
  socket.once('close', () => {
    made.resume();
    made.close();
  });
}

function explain(error: unknown, { pod, port }: ForwardTarget): string {
  const event = error as { readonly message?: unknown };
  const why = typeof event?.message === 'string' ? event.message : messageOf(error);
  const right = why.includes('403')
    ? '. It requires get and create permissions on pods/portforward (docs/reference/cli.md)'
    : why.includes('404')
      ? '. This API server or pod does not support port-forward (for a local cluster, run "radondb mysql" without --kubeconfig)'
      : '';
  return `Port ${port} of pod ${pod} cannot be reached through the API server: ${why}${right}`;
}

/** @throws NotDoneError */
export function assertForwarded(forwarding: Forwarding): void {
  const why = forwarding.failure();
  if (why !== null) throw new NotDoneError(why);
}
