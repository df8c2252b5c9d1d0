/**
 * A TCP proxy that follows the cluster's route. It copies bytes; where it knows the cluster's accounts it also listens to what is not
 * encrypted, so that sessions can move in a switchover (docs/guides/connect.md). TLS passes through it untouched.
 */

import { createServer, type Server, type Socket } from 'node:net';
import type { Route } from '@radondb/api';
import { plainAddress } from '@radondb/api';
import { MIGRATION_SOURCE } from '@radondb/api/agent-protocol';
import type { EventLog } from '@radondb/runtime';
import {
  approach,
  type Backend,
  backendKey,
  backendsFor,
  isLeaving,
  leastLoaded,
  type ProxyKind,
  stillServed,
} from './backend.ts';
import { DialGate } from './dial-gate.ts';
import { Disconnections } from './disconnections.ts';
import type { HostSource } from './host-restrictions.ts';
import { Introductions, type KnownAccounts } from './known-accounts.ts';
import { Link } from './link.ts';
import { Conversation } from './protocol/conversation.ts';
import {
  ER_CON_COUNT_ERROR,
  ER_READ_ONLY,
  ER_SERVER_SHUTDOWN,
  errorAnswer,
  initialErrorPacket,
} from './protocol/error-packet.ts';
import type { RouteSource } from './route-table.ts';
import { Seeker } from './seeker.ts';
import type { MovableSession } from './session-move.ts';
import type { Termination } from './termination.ts';
import { Transfer } from './transfer.ts';

export interface ProxyOptions {
  /** Port 0 takes a free one. */
  readonly listen: { readonly host: string; readonly port: number };
  readonly kind: ProxyKind;
  readonly routes: RouteSource;
  readonly log: EventLog;
  /** Where closed sessions are counted. By default they are only logged. */
  readonly disconnections?: Disconnections;
  /** Milliseconds that a new connection waits for a server before it gets an error. */
  readonly waitMs?: number;
  /** Connections that may wait at the same time; one more gets ER_CON_COUNT_ERROR at once. */
  readonly maxWaiting?: number;
  /** Whose sessions can move; without it every connection to a primary ends with its epoch. */
  readonly accounts?: KnownAccounts;
  /** Asked for each new connection. Absent or null: TLS passes through. */
  readonly termination?: () => Termination | null;
  /** Needed unless all clients and servers have loopback addresses. */
  readonly hosts?: HostSource;
  /** Milliseconds that a session waits for the next primary in a switchover. */
  readonly holdMs?: number;
}

/** A session that left waits as long as a new connection: leaving, shutting and the next primary's start can each take seconds. */
export const PROXY_DEFAULTS = Object.freeze({ waitMs: 10_000, maxWaiting: 2_000, holdMs: 10_000 });

/** `active` and `waiting` are now; the others count since the start. */
export interface ProxyCounters {
  /** Clients joined to a server. */
  readonly active: number;
  /** Clients that connected. */
  readonly accepted: number;
  /** Clients that were sent an error. */
  readonly refused: number;
  /** Clients that were joined and were cut off by a change of the route. */
  readonly cutOff: number;
  /** Clients that have no server yet. */
  readonly waiting: number;
  /** Sessions that went on on the next primary. */
  readonly moved: number;
  /** Sessions that planned work closed, by the reason why they could not move. */
  readonly unmoved: Readonly<Record<string, number>>;
}

export interface TcpProxy {
  /** Binds. Resolves with the address taken. @throws the system's error (EADDRINUSE, …). */
  start(): Promise<{ readonly host: string; readonly port: number }>;
  counters(): ProxyCounters;
  /**
   * Ends each connection between two statements where it can tell. New ones are served all the same: it takes a while until a Service sends them
   * elsewhere. Resolves when the old ones are gone, or after so many milliseconds.
   */
  drain(forMs: number): Promise<void>;
  /** Stops listening and resets every connection. Resolves when the port is free. */
  close(): Promise<void>;
}

/** Milliseconds until the accounts of new sessions are made known to replicas: not while a failover has clients wait. */
const INTRODUCE_AFTER_MS = 1_000;
/** Milliseconds for a client to read its error and go. */
const REFUSAL_LINGER_MS = 1_000;
/** Milliseconds for a transaction to end when its connection must, as in a switchover. */
const EVICT_MS = 1_000;
const DRAIN_LOOK_MS = 10;
const ENDS = 'this member is shutting down; reconnect';

export const LISTENER = Object.freeze({
  allowHalfOpen: true,
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: 15_000,
});

export function createProxy(options: ProxyOptions): TcpProxy {
  return new RoutedProxy(options);
}

class RoutedProxy implements TcpProxy {
  readonly #options: ProxyOptions;
  readonly #waitMs: number;
  readonly #maxWaiting: number;
  readonly #server: Server;
  readonly #gate = new DialGate();
  readonly #introductions: Introductions | null;
  readonly #disconnections: Disconnections;
  readonly #links = new Map<Link, Backend>();
  readonly #load = new Map<string, number>();
  readonly #seekers = new Map<Seeker | Transfer, Socket>();
  readonly #parting = new Set<Socket>();
  #subscriptions: readonly ((() => void) | undefined)[] = [];
  #introducing: NodeJS.Timeout | null = null;
  #accepted = 0;
  #refused = 0;
  #cutOff = 0;
  #moved = 0;
  #turn = 0;
  #isHandingOver = false;
  /** Those that are to end because this proxy does. */
  readonly #ending = new Set<Link>();
  /** Clients that must leave their server because of a new host restriction. */
  readonly #evicted = new WeakSet<Socket>();

  constructor(options: ProxyOptions) {
    this.#options = options;
    const { accounts } = options;
    this.#disconnections = options.disconnections ?? new Disconnections(options.log);
    this.#introductions = accounts === undefined ? null : new Introductions(accounts);
    this.#waitMs = options.waitMs ?? PROXY_DEFAULTS.waitMs;
    this.#maxWaiting = options.maxWaiting ?? PROXY_DEFAULTS.maxWaiting;
    this.#server = createServer(LISTENER);
    this.#server.on('connection', (client) => this.#accept(client));
  }

  start(): Promise<{ readonly host: string; readonly port: number }> {
    const { host, port } = this.#options.listen;
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen({ host, port, backlog: 4_096 }, () => {
        this.#server.removeListener('error', reject);
        // Running out of file descriptors refuses clients; it must not end the agent, which mysqld depends on.
        this.#server.on('error', (error) =>
          this.#warn('proxy cannot accept connections', { error }),
        );
        this.#subscriptions = [
          this.#options.routes.subscribe((route) => this.#follow(route)),
          this.#options.hosts?.subscribe(() => this.#followHosts()),
        ];
        const address = this.#server.address();
        resolve({ host, port: typeof address === 'object' && address ? address.port : port });
      });
    });
  }

  counters(): ProxyCounters {
    return {
      active: this.#links.size,
      accepted: this.#accepted,
      refused: this.#refused,
      cutOff: this.#cutOff,
      waiting: this.#seekers.size,
      moved: this.#moved,
      unmoved: {},
    };
  }

  async drain(forMs: number): Promise<void> {
    const links = [...this.#links.keys()].filter((link) => link.mayEnd);
    for (const link of links) this.#ending.add(link);
    for (const link of links) link.hold();
    const untilMs = performance.now() + forMs;
    while (this.#ending.size + this.#parting.size > 0 && performance.now() < untilMs)
      await new Promise((resolve) => setTimeout(resolve, DRAIN_LOOK_MS));
  }

  close(): Promise<void> {
    for (const end of this.#subscriptions) end?.();
    if (this.#introducing !== null) clearTimeout(this.#introducing);
    const closed = new Promise<void>((resolve) => {
      // An error here means that it was not listening.
      this.#server.close(() => resolve());
    });
    for (const [seeker, client] of this.#seekers) {
      seeker.dispose();
      client.resetAndDestroy();
    }
    this.#seekers.clear();
    this.#disconnections.record('proxy', 'Shutdown', this.#links.size);
    this.#disconnections.flush();
    for (const link of this.#links.keys()) link.cut();
    for (const client of this.#parting) client.destroy();
    return closed;
  }

  #accept(client: Socket): void {
    this.#accepted += 1;
    if (this.#seekers.size >= this.#maxWaiting) {
      const text = `too many connections are waiting for a server (${this.#maxWaiting}): ${this.#why()}`;
      this.#refuse(client, initialErrorPacket(ER_CON_COUNT_ERROR, text), text);
      return;
    }
    this.#seek(client);
  }

  /** For a client that no server has greeted. */
  #seek(client: Socket): void {
    if (this.#isStandbyWrite()) {
      this.#refuse(client, initialErrorPacket(ER_READ_ONLY, this.#why()), this.#why());
      return;
    }
    const seeker = new Seeker({
      client,
      gate: this.#gate,
      deadlineMs: this.#waitMs,
      choose: (tried) => this.#choose(client, tried),
      wanted: (backend) => this.#isWanted(backend),
      found: (backend, socket) => {
        this.#seekers.delete(seeker);
        this.#join(client, socket, backend);
      },
      gaveUp: (lastFailure) => {
        this.#seekers.delete(seeker);
        const failure = lastFailure === null ? '' : ` (last attempt: ${lastFailure})`;
        const text = `${this.#why()}${failure}`;
        this.#refuse(client, initialErrorPacket(ER_SERVER_SHUTDOWN, text), text);
      },
      left: () => this.#seekers.delete(seeker),
    });
    this.#seekers.set(seeker, client);
    seeker.start();
  }

  #choose(client: Socket, tried: ReadonlySet<string>, kind = this.#options.kind): Backend | null {
    const backends = backendsFor(kind, this.#options.routes.current()).flatMap(
      (backend) => this.#approach(backend, client) ?? [],
    );
    this.#turn += 1;
    const load = (key: string): number => this.#load.get(key) ?? 0;
    return leastLoaded(backends, { load, tried, turn: this.#turn });
  }

  #approach(backend: Backend, client: Socket): Backend | null {
    const { hosts } = this.#options;
    const address = plainAddress(client.remoteAddress);
    return approach(backend, address, hosts === undefined ? [] : hosts.patternsOn(backend.member));
  }

  #followHosts(): void {
    for (const [link, backend] of [...this.#links]) this.#evictIfExposed(link, backend);
    for (const seeker of [...this.#seekers.keys()]) seeker.routeChanged();
  }

  /** A connection from before a restriction may have logged in to that account, or could change to it. */
  #evictIfExposed(link: Link, backend: Backend): void {
    const { client } = link;
    if (backend.isRelayed || this.#evicted.has(client)) return;
    if (!this.#approach(backend, client)?.isRelayed) return;
    this.#evicted.add(client);
    const cut = (): void => {
      if (!this.#links.delete(link)) return;
      this.#disconnections.record('proxy', 'HostRestriction', 1);
      link.cut();
    };
    if (link.isMet && !link.mayEnd) cut();
    else link.hold();
    setTimeout(cut, EVICT_MS).unref();
  }

  /** Nobody begins anything on a primary that hands over. */
  #isWanted(backend: Backend): boolean {
    const route = this.#options.routes.current();
    return stillServed(backend, route) && !isLeaving(backend, route);
  }

  #join(client: Socket, socket: Socket, backend: Backend, moved?: MovableSession): void {
    const key = backendKey(backend);
    this.#load.set(key, (this.#load.get(key) ?? 0) + 1);
    this.#evicted.delete(client);
    let isEnding = false;
    const link = new Link({
      ...{ client, server: socket, isMoved: moved !== undefined },
      conversation: this.#conversation(backend, moved),
      onClosed: () => {
        this.#links.delete(link);
        isEnding = this.#ending.delete(link);
        const load = (this.#load.get(key) ?? 1) - 1;
        if (load === 0) this.#load.delete(key);
        else this.#load.set(key, load);
      },
      onUnmet: () => this.#seek(client),
      onServerLost: () => this.#disconnections.record('proxy', 'ServerConnectionLost', 1),
      onLeft: (session) => {
        if (isEnding) this.#dismiss(client, ENDS, client.readableLength > 0);
        else if (session === null) this.#endAtBorder(client, 'its session cannot be moved');
        else this.#transfer(client, session);
      },
      onUnanswerable: () =>
        this.#dismiss(
          client,
          'connection closed by a switchover: the result of the last statement is unknown',
          true,
        ),
    });
    this.#links.set(link, backend);
    this.#introduceSoon();
    if (isLeaving(backend, this.#options.routes.current())) link.hold();
    if (this.#links.has(link)) this.#evictIfExposed(link, backend);
  }

  #conversation(backend: Backend, moved: MovableSession | undefined): Conversation | null {
    if (moved !== undefined) return Conversation.resume(moved);
    const isFollowed = this.#options.accounts !== undefined && backend.role === 'primary';
    return isFollowed ? new Conversation() : null;
  }

  /** The session has left its server, which hands over, and waits for the next one. */
  #transfer(client: Socket, session: MovableSession): void {
    const { accounts, holdMs = PROXY_DEFAULTS.holdMs } = this.#options;
    const introductions = this.#introductions;
    if (accounts === undefined || introductions === null)
      throw new Error('a session was followed without accounts');
    const transfer = new Transfer({
      ...{ client, session, accounts, introductions, gate: this.#gate, deadlineMs: holdMs },
      // Also on the replicas' endpoint: what it has read or written may not be on a replica yet.
      choose: (tried) => this.#choose(client, tried, 'primary'),
      wanted: (backend) => this.#isWanted(backend),
      arrived: (backend, socket) => {
        this.#seekers.delete(transfer);
        this.#moved += 1;
        this.#join(client, socket, backend, session);
      },
      gaveUp: (why) => {
        this.#seekers.delete(transfer);
        this.#endAtBorder(client, why);
      },
      left: () => this.#seekers.delete(transfer),
    });
    this.#seekers.set(transfer, client);
    this.#introduce(session.login.user.toString('utf8'));
    transfer.start();
  }

  /** Any replica may be the next primary, and wants to have met an account once: best before a switchover. */
  #introduceSoon(): void {
    if (this.#introductions === null) return;
    this.#introducing ??= setTimeout(() => {
      this.#introducing = null;
      const users = new Set([...this.#links.keys()].map((link) => link.user));
      for (const user of users) if (user !== null) this.#introduce(user);
    }, INTRODUCE_AFTER_MS).unref();
  }

  /** Once an epoch to each. */
  #introduce(user: string): void {
    const { replicas, epoch } = this.#options.routes.current();
    this.#introductions?.ahead(
      user,
      replicas.map((target) => ({ role: 'replica', ...target, epoch })),
    );
  }

  /** Cutting comes first and in this turn: nobody speaks to a former primary while the next one is being joined. */
  #follow(route: Route): void {
    const wasHandingOver = this.#isHandingOver;
    this.#isHandingOver = route.handsOver === true;
    let cut = 0;
    for (const [link, backend] of this.#links) {
      if (stillServed(backend, route)) {
        if (this.#ending.has(link) || isLeaving(backend, route)) link.hold();
        else if (!this.#evicted.has(link.client)) link.release();
        continue;
      }
      // A relay accepts clients while its mysqld is down. They wait for the next server, like others.
      if (backend.isRelayed && !link.isMet) {
        link.hold();
        if (!this.#links.has(link)) continue;
      }
      this.#links.delete(link);
      link.cut();
      cut += 1;
    }
    this.#cutOff += cut;
    this.#disconnections.record('proxy', wasHandingOver ? 'Switchover' : 'ServerUnavailable', cut);
    if (this.#isStandbyWrite()) this.#refuseWaiting();
    for (const seeker of [...this.#seekers.keys()]) seeker.routeChanged();
    this.#introductions?.forgetOthers(new Set(route.replicas.map(backendKey)));
    this.#introduceSoon();
  }

  #isStandbyWrite(): boolean {
    const { kind, routes } = this.#options;
    return kind === 'primary' && routes.current().activeSite !== undefined;
  }

  /** This site has become a standby, so no primary will come. */
  #refuseWaiting(): void {
    for (const [seeker, client] of [...this.#seekers]) {
      seeker.dispose();
      this.#seekers.delete(seeker);
      if (seeker instanceof Seeker) this.#seek(client);
      else this.#endAtBorder(client, this.#why());
    }
  }

  #endAtBorder(client: Socket, why: string): void {
    const cause = this.#evicted.has(client) ? 'a new host restriction' : 'a change of primary';
    const text = `connection closed by ${cause}: ${why}`;
    this.#dismiss(client, text, client.readableLength > 0);
  }

  /** Between two statements. If the client has sent one, it was not passed on, and the client is told so. */
  #dismiss(client: Socket, text: string, isAsking: boolean): void {
    const reason = this.#evicted.has(client) ? 'HostRestriction' : 'Switchover';
    this.#disconnections.record('proxy', text === ENDS ? 'Shutdown' : reason, 1);
    this.#refuse(client, isAsking ? errorAnswer(ER_SERVER_SHUTDOWN, text) : null, text);
  }

  #refuse(client: Socket, packet: Buffer | null, message: string): void {
    this.#refused += 1;
    this.#options.log.debug({ kind: this.#options.kind, message }, 'proxy refused a client');
    this.#parting.add(client);
    client.on('error', () => {});
    client.once('close', () => this.#parting.delete(client));
    client.setTimeout(REFUSAL_LINGER_MS, () => client.destroy());
    // What it sent is read and dropped: closing over unread bytes would reset the connection before the error arrives.
    client.resume();
    client.once('end', () => client.destroySoon());
    if (packet === null) client.end();
    else client.end(packet);
  }

  /** Why there was no server, for a person who reads a client's log. */
  #why(): string {
    const { epoch, open, primary, activeSite } = this.#options.routes.current();
    if (this.#isStandbyWrite() && activeSite === MIGRATION_SOURCE)
      return 'This cluster is migrating and accepts no writes before the cutover';
    if (this.#isStandbyWrite())
      return `This cluster is a read-only standby. Send writes to the active site, ${activeSite}`;
    if (activeSite !== undefined)
      return `No member of this standby is readable: it is starting, has diverged, or may be too far behind ${activeSite}`;
    const what = this.#options.kind === 'primary' ? 'primary' : 'replica or primary';
    if (open) return `no ${what} is reachable (epoch ${epoch})`;
    const who = primary === null ? 'one is being elected' : `${primary.member} is being promoted`;
    return `no ${what} is available (epoch ${epoch}): ${who}`;
  }

  #warn(message: string, fields: object): void {
    this.#options.log.warn({ kind: this.#options.kind, ...fields }, message);
  }
}
