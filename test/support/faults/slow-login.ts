/** A way to a server on which a client's login stops after the greeting, until it is told to go on. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

const HOST = '127.0.0.1';

export interface SlowLogin extends Disposable {
  readonly host: string;
  readonly port: number;
  /** The server has greeted the client, and does not know yet who it is. */
  readonly greeted: Promise<void>;
  goOn(): void;
}

export async function slowLogin(server: {
  readonly host: string;
  readonly port: number;
}): Promise<SlowLogin> {
  const sockets: Socket[] = [];
  let heard = (): void => {};
  const greeted = new Promise<void>((resolve) => {
    heard = resolve;
  });
  let goOn = (): void => {};
  const told = new Promise<void>((resolve) => {
    goOn = resolve;
  });
  const way = createServer((client) => {
    const there = connect(server.port, server.host);
    for (const socket of [client, there]) socket.on('error', () => {});
    sockets.push(client, there);
    there.once('data', () => heard());
    there.pipe(client);
    void told.then(() => client.pipe(there));
  }).listen(0, HOST);
  await once(way, 'listening');
  return {
    host: HOST,
    port: (way.address() as AddressInfo).port,
    greeted,
    goOn: () => goOn(),
    [Symbol.dispose]() {
      for (const socket of sockets) socket.destroy();
      way.close();
    },
  };
}
