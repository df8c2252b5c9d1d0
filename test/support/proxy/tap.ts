/** A TCP pass-through that keeps what each side said, in order. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/** What was said, in base64, or what holds at this moment, as the test of the proxy's protocol reads it. */
export type Recorded =
  readonly ['client' | 'server', string] | readonly ['expect', Readonly<Record<string, unknown>>];

export interface Tap {
  readonly port: number;
  readonly recorded: Recorded[];
  close(): void;
}

/** Takes one connection to a port of this machine. */
export async function openTap(serverPort: number): Promise<Tap> {
  const recorded: Recorded[] = [];
  const server = createServer({ noDelay: true }, (client) => {
    server.close();
    const upstream = connect({ host: '127.0.0.1', port: serverPort, noDelay: true });
    for (const [from, to, who] of [
      [client, upstream, 'client'],
      [upstream, client, 'server'],
    ] as const) {
      from.on('error', () => to.destroy());
      from.on('data', (chunk) => {
        recorded.push([who, chunk.toString('base64')]);
        to.write(chunk);
      });
      from.on('end', () => to.end());
    }
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  return { port: address.port, recorded, close: () => server.close() };
}
