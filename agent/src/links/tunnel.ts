/** The local end of the tunnel: the address at which this member's mysqld reaches the writer. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { ER_SERVER_SHUTDOWN, initialErrorPacket } from '@radondb/proxy/protocol';
import { messageOf } from '@radondb/runtime';
import type { MysqlAddress } from '../ports.ts';
import type { WriterId } from '../site-ports.ts';
import { splice } from './splice.ts';

type Dial = (writer: WriterId, signal: AbortSignal) => Promise<Socket>;

export class Tunnel {
  readonly #host: string;
  readonly #dial: Dial;
  readonly #sockets = new Set<Socket>();
  #server: Promise<Server> | null = null;
  #writer: WriterId | null = null;

  /** @param host a loopback address */
  constructor(host: string, dial: Dial) {
    this.#host = host;
    this.#dial = dial;
  }

  /** Connections to any other writer end (D3). The address stays the same. */
  async open(writer: WriterId): Promise<MysqlAddress> {
    const { clusterId, term, epoch } = this.#writer ?? {};
    if (clusterId !== writer.clusterId || term !== writer.term || epoch !== writer.epoch) {
      this.close();
      this.#writer = writer;
    }
    this.#server ??= this.#listen();
    const { port } = (await this.#server).address() as AddressInfo;
    return { host: this.#host, port };
  }

  /** Ends all connections and refuses new ones. */
  close(): void {
    this.#writer = null;
    for (const socket of this.#sockets) socket.destroy();
  }

  async stop(): Promise<void> {
    this.close();
    const server = this.#server;
    this.#server = null;
    (await server)?.close();
  }

  async #listen(): Promise<Server> {
    const server = createServer({ noDelay: true }, (socket) => void this.#serve(socket));
    try {
      await once(server.listen({ host: this.#host, port: 0 }), 'listening');
    } catch (error) {
      this.#server = null;
      throw error;
    }
    return server.on('error', () => {});
  }

  async #serve(local: Socket): Promise<void> {
    const gone = new AbortController();
    this.#sockets.add(local);
    local.on('error', () => local.destroy());
    local.once('close', () => {
      this.#sockets.delete(local);
      gone.abort();
    });
    try {
      if (this.#writer === null) throw new Error('The tunnel to the other site is closed.');
      splice(local, await this.#dial(this.#writer, gone.signal));
    } catch (error) {
      // mysqld shows this text as the error of its replication channel.
      local.end(initialErrorPacket(ER_SERVER_SHUTDOWN, messageOf(error)), () => local.destroy());
    }
  }
}
