import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/**
 * Stands in for the Service NAME-primary: new connections go to the current target, and open ones
 * stay where they are. While the target refuses connections, the client sees a reset.
 */
export async function startService(firstTarget: string) {
  let target = firstTarget;
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (client) => {
    const { hostname: host, port } = new URL(`mysql://${target}`);
    const upstream = connect({ host, port: Number(port), noDelay: true });
    for (const [from, to] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      sockets.add(from);
      from.pipe(to);
      from.on('error', () =>
        to.connecting || to.writableEnded ? to.destroy() : to.resetAndDestroy(),
      );
      from.on('close', () => sockets.delete(from));
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    moveTo(address: string): void {
      target = address;
    },
    close(): void {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
