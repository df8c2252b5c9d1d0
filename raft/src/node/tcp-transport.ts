/**
 * The TCP transport. Every node connects to every peer, and sends messages only on its outgoing
 * connections. When a process dies, its connections close and its peers notice immediately.
 */
import type { Buffer } from 'node:buffer';
import net from 'node:net';
import { performance } from 'node:perf_hooks';
import tls from 'node:tls';
import { checkType, FUNCTION, NUMBER, objectWith, optional, STRING } from '../arguments.ts';
import type { Message, NodeId } from '../core/types.ts';
import type { LogIdentity, PeerStatus, Transport, TransportHandlers } from '../ports.ts';
import { CodecError, decodeMessage } from '../wire/codec.ts';
import { encodeFrame, FRAME, type Frame, FrameError, FrameParser } from './frames.ts';
import {
  type Channel,
  encodeJson,
  type Hello,
  PROTOCOL_VERSION,
  parseHello,
  REFUSAL_MESSAGES,
  type RefusalReason,
} from './handshake.ts';
import { MessageFrames } from './message-frames.ts';
import { framesBytes, Outbound } from './outbound.ts';
import { type Refusal, Refusals } from './refusals.ts';
import { checkTlsIdentity, serverTlsOptions, type TlsIdentity } from './tls-identity.ts';

/** The options of `TcpTransport.listen`. */
export interface TcpTransportOptions {
  readonly host: string;
  /** 0 lets the system choose; see `address`. */
  readonly port: number;
  /** The `host:port` that peers connect to. @default the listening address */
  readonly advertise?: string;
  /** The source address of outgoing connections. @default chosen by the system */
  readonly localAddress?: string;
  /**
   * Resolves the host names of peers.
   * @default `dns.lookup`, which shares its thread pool with file I/O
   */
  readonly lookup?: net.LookupFunction;
  /** Enables mutual TLS. Without it, connections are neither encrypted nor authenticated. */
  readonly tls?: TlsIdentity;
  /** The maximum size of an incoming message. @default 256 MiB */
  readonly maxFrameBytes?: number;
  /** The size of each connection's send queue. Further messages are dropped. @default 64 MiB */
  readonly maxQueueBytes?: number;
  /** Called for the first refusal of each peer and reason. `refused` counts all of them. */
  readonly onRefused?: (refusal: Refusal) => void;
  /** Identifies this process to the `admit` of its peers. A copy of a log has the same incarnation. */
  readonly instance?: string;
  /**
   * Decides on each incoming connection whose cluster, node ID and certificate are valid, before the
   * node learns of it. A rejection refuses it too. The peer waits for a second, and then retries.
   */
  readonly admit?: (peer: {
    readonly id: NodeId;
    readonly instance: string | undefined;
    readonly socket: net.Socket;
  }) => Promise<boolean>;
}

const OPTIONS = objectWith({
  host: STRING,
  // Like Node, accept a numeric string, such as the value of an environment variable.
  port: { name: 'a port number', test: (value) => /^\d+$/.test(String(value)) },
  advertise: optional(STRING),
  localAddress: optional(STRING),
  lookup: optional(FUNCTION),
  tls: optional(objectWith({})),
  maxFrameBytes: optional(NUMBER),
  maxQueueBytes: optional(NUMBER),
  onRefused: optional(FUNCTION),
  instance: optional(STRING),
  admit: optional(FUNCTION),
});

interface Peer {
  main: Outbound | null;
  bulk: Outbound | null;
  /** A snapshot that waits for its connection; a newer one replaces it. */
  pendingBulk: readonly Buffer[] | null;
  readonly inbound: Set<net.Socket>;
  activeAt: number | null;
  /** The incarnation that was last accepted on an outgoing connection. */
  incarnation: string | null;
}

function remoteOf(socket: net.Socket): string {
  return socket.remoteAddress ?? '';
}

const HANDSHAKE_TIMEOUT_MS = 2000;
/** Snapshots of this size would delay heartbeats, so they use the bulk connection. */
const BULK_BYTES = 256 * 1024;

/**
 * A `Transport` over TCP or mutual TLS. It reconnects automatically, and refuses other clusters.
 */
export class TcpTransport implements Transport {
  readonly #refusals: Refusals;
  #tls: TlsIdentity | undefined;
  readonly #options: TcpTransportOptions;
  readonly #server: net.Server;
  readonly #maxFrameBytes: number;
  readonly #maxQueueBytes: number;
  readonly #frames = new MessageFrames();
  readonly #sockets = new Set<net.Socket>();
  /** The peer of each incoming connection that has completed its handshake. */
  readonly #inboundPeers = new Map<net.Socket, Pick<Hello, 'from' | 'incarnation'>>();
  readonly #peers = new Map<NodeId, Peer>();
  /** The addresses that non-members advertised in their handshakes. */
  readonly #learnedAddresses = new Map<NodeId, string>();
  #addresses: ReadonlyMap<NodeId, string> = new Map();
  #identity: LogIdentity | null = null;
  #handlers: TransportHandlers | null = null;
  #closed = false;

  private constructor(options: TcpTransportOptions) {
    this.#options = options;
    this.#tls = options.tls;
    this.#refusals = new Refusals(options.onRefused);
    this.#maxFrameBytes = options.maxFrameBytes ?? 256 * 1024 * 1024;
    this.#maxQueueBytes = options.maxQueueBytes ?? 64 * 1024 * 1024;
    const accept = (socket: net.Socket): void => this.#accept(socket);
    this.#server =
      options.tls === undefined
        ? net.createServer({ noDelay: true }, accept)
        : tls.createServer({ ...serverTlsOptions(options.tls), noDelay: true }, accept);
    this.#server.on('tlsClientError', (error: Error, socket: tls.TLSSocket) => {
      this.#refusals.add({
        reason: 'tls',
        from: null,
        remote: remoteOf(socket),
        what: error.message,
      });
    });
    this.#server.on('connection', (socket: net.Socket) => {
      this.#sockets.add(socket);
      socket.once('close', () => this.#sockets.delete(socket));
    });
  }

  /** Binds the port. Rejects as `net.Server.listen` does. */
  static async listen(options: TcpTransportOptions): Promise<TcpTransport> {
    checkType('options', options, OPTIONS);
    const transport = new TcpTransport(options);
    const server = transport.#server;
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen({ host: options.host, port: options.port }, () => {
        server.off('error', reject);
        resolve();
      });
    });
    // Accepting can fail, for example without free file descriptors. The peer then retries.
    server.on('error', () => undefined);
    return transport;
  }

  /** Connections and frames refused so far, by reason. */
  get refused(): Readonly<Record<RefusalReason, number>> {
    return this.#refusals.counts;
  }

  /**
   * Uses a new certificate, key or CA for future connections. Open connections are unaffected.
   * Throws and changes nothing if the identity is invalid or the transport does not use TLS.
   */
  reloadTls(identity: TlsIdentity): void {
    if (!(this.#server instanceof tls.Server)) {
      throw new Error('this transport was opened without TLS: open another one with `tls`');
    }
    checkTlsIdentity(identity);
    this.#server.setSecureContext(serverTlsOptions(identity));
    this.#tls = identity;
  }

  /** `host:port` that peers use. */
  get address(): string {
    if (this.#options.advertise !== undefined) return this.#options.advertise;
    const bound = this.#server.address();
    const port = bound !== null && typeof bound === 'object' ? bound.port : this.#options.port;
    const { host } = this.#options;
    return `${host.includes(':') ? `[${host}]` : host}:${port}`;
  }

  start(identity: LogIdentity, handlers: TransportHandlers): Promise<void> {
    this.#identity = identity;
    this.#handlers = handlers;
    return Promise.resolve();
  }

  setPeers(peers: ReadonlyMap<NodeId, string>): void {
    this.#addresses = peers;
    for (const [id, peer] of this.#peers) {
      if (!peers.has(id) && !this.#learnedAddresses.has(id)) this.#dropConnections(peer);
    }
    for (const [id, address] of peers) {
      this.#learnedAddresses.delete(id);
      if (id !== this.#identity?.nodeId) this.#connect(id, address);
    }
  }

  disconnect(id: NodeId, { except }: { readonly except: string }): void {
    for (const [socket, { from, incarnation }] of this.#inboundPeers)
      if (from === id && incarnation !== except) socket.destroy();
    const peer = this.#peers.get(id);
    if (peer === undefined || peer.incarnation === except) return;
    const address = peer.main?.address;
    this.#dropConnections(peer);
    if (address !== undefined) this.#connect(id, address);
  }

  #peer(id: NodeId): Peer {
    let peer = this.#peers.get(id);
    if (peer === undefined) {
      peer = {
        main: null,
        bulk: null,
        pendingBulk: null,
        inbound: new Set(),
        activeAt: null,
        incarnation: null,
      };
      this.#peers.set(id, peer);
    }
    return peer;
  }

  #dropConnections(peer: Peer): void {
    peer.main?.close();
    peer.bulk?.close();
    peer.main = null;
    peer.bulk = null;
    peer.pendingBulk = null;
  }

  #connect(id: NodeId, address: string): void {
    if (this.#closed) return;
    const peer = this.#peer(id);
    if (peer.main !== null && peer.main.address !== address) this.#dropConnections(peer);
    peer.main ??= this.#dial(id, address, 'main');
  }

  #dial(id: NodeId, address: string, channel: Channel): Outbound {
    const peer = this.#peer(id);
    return new Outbound({
      peer: id,
      address,
      localAddress: this.#options.localAddress,
      lookup: this.#options.lookup,
      channel,
      tls: () => this.#tls,
      maxFrameBytes: 64 * 1024,
      maxQueueBytes: this.#maxQueueBytes,
      hello: () => this.#hello(id, channel),
      accept: ({ from, incarnation, since = 0 }) => {
        if (from !== id || this.#handlers?.acceptPeer(id, incarnation, since) !== true)
          return false;
        peer.incarnation = incarnation;
        return true;
      },
      onUp: () => {
        peer.activeAt = performance.now();
        if (channel === 'main') this.#handlers?.onPeerConnected(id);
        else if (peer.pendingBulk !== null) {
          peer.bulk?.send(peer.pendingBulk);
          peer.pendingBulk = null;
        }
      },
      // Losing the bulk connection does not mean that the peer is down. Lost parts are resent.
      onDown: () => {
        if (channel === 'main') this.#handlers?.onPeerDisconnected(id);
      },
      onActivity: () => {
        peer.activeAt = performance.now();
      },
      onRefused: (what) => this.#refusals.add({ reason: 'node', from: id, remote: address, what }),
    });
  }

  #hello(to: NodeId, channel: Channel): Hello {
    return {
      protocol: PROTOCOL_VERSION,
      clusterId: this.#identity?.clusterId ?? '',
      from: this.#identity?.nodeId ?? 0,
      to,
      incarnation: this.#identity?.incarnation ?? '',
      address: this.address,
      channel,
      ...this.#since(),
      ...(this.#options.instance !== undefined && { instance: this.#options.instance }),
    };
  }

  #since(): { readonly since?: number } {
    const since = this.#handlers?.memberSince() ?? 0;
    return since === 0 ? {} : { since };
  }

  #accept(socket: net.Socket): void {
    socket.on('error', () => undefined);
    if (this.#handlers === null || this.#closed) {
      socket.destroy();
      return;
    }
    socket.setNoDelay(true);
    const deadline = setTimeout(() => socket.destroy(), HANDSHAKE_TIMEOUT_MS);
    socket.once('close', () => clearTimeout(deadline));
    let from: NodeId | null = null;
    let hasGreeted = false;
    const onWelcome = (id: NodeId): void => {
      from = id;
      clearTimeout(deadline);
    };
    const parser = new FrameParser(this.#maxFrameBytes);
    socket.on('data', (chunk: Buffer) => {
      try {
        for (const frame of parser.push(chunk)) {
          if (from !== null) {
            this.#onFrame(from, frame, socket);
          } else if (!hasGreeted) {
            hasGreeted = true;
            this.#onHello(frame, socket, onWelcome);
          }
        }
      } catch (error) {
        if (!(error instanceof FrameError) && !(error instanceof CodecError)) throw error;
        this.#malformed(from, socket, error.message);
        socket.destroy();
      }
    });
    socket.once('end', () => {
      if (parser.partial) this.#malformed(from, socket, 'the connection ended within a frame');
    });
  }

  #malformed(from: NodeId | null, socket: net.Socket, what: string): void {
    this.#refusals.add({ reason: 'malformed', from, remote: remoteOf(socket), what });
  }

  #refusalOf(hello: Hello | null, socket: net.Socket): RefusalReason | null {
    const identity = this.#identity;
    if (hello === null || identity === null) return 'malformed';
    if (hello.protocol !== PROTOCOL_VERSION) return 'protocol';
    if (hello.clusterId !== identity.clusterId) return 'cluster';
    if (hello.to !== identity.nodeId || hello.from === identity.nodeId) return 'node';
    const check = this.#tls?.checkPeer;
    if (check !== undefined && socket instanceof tls.TLSSocket) {
      if (check(hello.from, socket.getPeerCertificate()) !== undefined) return 'tls';
    }
    return null;
  }

  #onHello(frame: Frame, socket: net.Socket, onWelcome: (id: NodeId) => void): void {
    const hello = frame.kind === FRAME.hello ? parseHello(frame.payload) : null;
    const refuse = (reason: RefusalReason, what = REFUSAL_MESSAGES[reason]): void => {
      this.#refusals.add({ reason, from: hello?.from ?? null, remote: remoteOf(socket), what });
      socket.end(encodeFrame(FRAME.refuse, encodeJson({ reason })));
      socket.removeAllListeners('data');
    };
    const reason = this.#refusalOf(hello, socket);
    if (reason !== null || hello === null) {
      refuse(reason ?? 'malformed');
      return;
    }
    const { from: id, incarnation, since = 0, instance } = hello;
    const finish = (isAdmitted: boolean): void => {
      if (!socket.writable) return;
      if (!isAdmitted) refuse('node', 'the application did not admit the peer');
      else if (this.#handlers?.acceptPeer(id, incarnation, since) !== true) refuse('incarnation');
      else {
        this.#welcome(hello, socket);
        onWelcome(id);
      }
    };
    const { admit } = this.#options;
    if (admit === undefined) finish(true);
    else admit({ id, instance, socket }).then(finish, () => finish(false));
  }

  #welcome(hello: Hello, socket: net.Socket): void {
    const { from } = hello;
    this.#inboundPeers.set(socket, hello);
    socket.once('close', () => this.#inboundPeers.delete(socket));
    const identity = this.#identity;
    const { nodeId = 0, incarnation = '' } = identity ?? {};
    const welcome = { from: nodeId, incarnation, ...this.#since() };
    socket.write(encodeFrame(FRAME.welcome, encodeJson(welcome)));
    const peer = this.#peer(from);
    peer.activeAt = performance.now();
    if (hello.channel === 'main') this.#trackInbound(from, peer, socket);
    if (!this.#addresses.has(from)) {
      // An unknown node may be a leader whose configuration has not arrived yet. It needs replies.
      this.#learnedAddresses.set(from, hello.address);
      this.#connect(from, hello.address);
    }
    peer.main?.reconnectNow();
  }

  #trackInbound(from: NodeId, peer: Peer, socket: net.Socket): void {
    peer.inbound.add(socket);
    socket.once('close', () => {
      peer.inbound.delete(socket);
      // A peer that dialled again before its old connection closed is not gone.
      if (peer.inbound.size === 0) this.#handlers?.onPeerDisconnected(from);
    });
  }

  #onFrame(from: NodeId, frame: Frame, socket: net.Socket): void {
    this.#peer(from).activeAt = performance.now();
    if (frame.kind === FRAME.ping) {
      socket.write(encodeFrame(FRAME.pong, new Uint8Array(0)));
    } else if (frame.kind === FRAME.message) {
      const received = decodeMessage(frame.payload, frame);
      if (received.from !== from && received.type !== 'propose' && received.type !== 'read-index') {
        throw new CodecError('the sender of a message does not match its connection');
      }
      if (received.to !== this.#identity?.nodeId) {
        throw new CodecError(`received a message addressed to node ${received.to}`);
      }
      this.#handlers?.onMessage(received);
    }
  }

  send(outgoing: Message): boolean {
    const peer = this.#peers.get(outgoing.to);
    if (peer?.main === null || peer?.main === undefined) return false;
    const frame = this.#frames.encode(outgoing);
    const bulk = outgoing.type === 'snapshot' && framesBytes(frame) >= BULK_BYTES;
    if (!bulk && outgoing.type !== 'snapshot-part') return peer.main.send(frame);
    if (!peer.main.up) return false;
    if (peer.bulk?.up) return peer.bulk.send(frame);
    peer.pendingBulk = frame;
    peer.bulk ??= this.#dial(outgoing.to, peer.main.address, 'bulk');
    return true;
  }

  peer(id: NodeId): PeerStatus {
    const peer = this.#peers.get(id);
    const rttMs = peer?.main?.rttMs;
    return {
      connected: peer?.main?.up ?? false,
      lastActiveAgoMs:
        peer?.activeAt === null || peer === undefined ? null : performance.now() - peer.activeAt,
      ...(rttMs === undefined ? {} : { rttMs }),
      // A peer with an open incoming connection is alive, even if its address refuses connections.
      gone: (peer?.main?.gone ?? false) && peer?.inbound.size === 0,
    };
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    this.#handlers = null;
    for (const peer of this.#peers.values()) this.#dropConnections(peer);
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }
}
