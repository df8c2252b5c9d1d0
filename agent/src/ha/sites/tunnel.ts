/** The local end of the tunnel: the address at which this member's mysqld reaches the writer. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { SecureContext } from 'node:tls';
import { acceptTls, ER_SERVER_SHUTDOWN, initialErrorPacket } from '@radondb/proxy/protocol';
import { messageOf } from '@radondb/runtime';
import { isSameWriter } from '../core/site-status.ts';
import type { MysqlAddress } from '../ports.ts';
import type { TunnelTarget } from '../site-ports.ts';
import { type ByteCounter, decompressing, relayGreeting } from './compression.ts';
import type { Interruptions } from './interruptions.ts';
import type { TunnelSocket } from './protocol.ts';
import { splice } from './splice.ts';

export interface TunnelParts {
  /** A loopback address. */
  readonly host: string;
  readonly bytes: ByteCounter;
  readonly interruptions?: Interruptions | undefined;
  /** `tls` is for the local client, which verifies no certificate. */
  dial(writer: TunnelTarget, signal: AbortSignal): Promise<TunnelSocket & { tls: SecureContext }>;
}

export class Tunnel {
  readonly #parts: TunnelParts;
  readonly #sockets = new Set<Socket>();
  #server: Promise<Server> | null = null;
  #writer: TunnelTarget | null = null;

  constructor(parts: TunnelParts) {
    this.#parts = parts;
  }

  /** Connections to any other writer end (D3). The address stays the same. */
  async open(writer: TunnelTarget): Promise<MysqlAddress> {
    if (!isSameWriter(this.#writer, writer) || this.#writer?.donor !== writer.donor) {
      this.close();
      this.#writer = writer;
    }
    this.#server ??= this.#listen();
    const { port } = (await this.#server).address() as AddressInfo;
    return { host: this.#parts.host, port };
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
      await once(server.listen({ host: this.#parts.host, port: 0 }), 'listening');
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
      const { socket, isCompressed, tls } = await this.#parts.dial(this.#writer, gone.signal);
      if (isCompressed) await this.#decompress(local, socket, tls);
      else splice(local, socket);
    } catch (error) {
      // mysqld shows this text as the error of its replication channel.
      local.end(initialErrorPacket(ER_SERVER_SHUTDOWN, messageOf(error)), () => local.destroy());
    }
  }

  async #decompress(local: Socket, socket: Duplex, tls: SecureContext): Promise<void> {
    const remote = decompressing(socket, this.#parts.bytes);
    const abandon = (): void => void remote.destroy();
    const hangUp = (): void => void local.destroySoon();
    local.once('close', abandon);
    remote.once('close', hangUp);
    const isSecure = await relayGreeting(remote, local).catch(() => null);
    if (isSecure === null) return abandon();
    local.off('close', abandon);
    remote.off('close', hangUp);
    splice(isSecure ? acceptTls(local, tls) : local, remote);
    this.#parts.interruptions?.watch(remote);
  }
}
