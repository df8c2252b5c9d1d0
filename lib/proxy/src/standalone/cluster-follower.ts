/** Follows the route streams of all members, without the Kubernetes API. */
import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { PeerClient, PeerEndpoint } from '@radondb/agent-client';
import { isEarlierIncarnation, MEMBER_PORTS, type Route, type RouteTarget } from '@radondb/api';
import type { EventLog } from '@radondb/runtime';
import { RouteMerger } from '../route-feed.ts';
import { NO_ROUTE, type RouteSource } from '../route-table.ts';
import type { MemberList } from './mounts.ts';

export interface FollowerParts {
  readonly client: Pick<PeerClient, 'route'>;
  readonly resolve: (host: string) => Promise<string>;
  readonly log: EventLog;
}

interface Stream {
  readonly address: string;
  readonly end: AbortController;
  /** Undefined before the first answer, and null while the stream is down. */
  route?: Route | null;
}

export class ClusterFollower implements RouteSource {
  readonly #parts: FollowerParts;
  readonly #streams = new Map<string, Stream>();
  readonly #listeners = new Set<(route: Route) => void>();
  #merger = new RouteMerger((route) => this.#merge(route));
  #list: MemberList = { clusterId: '', hosts: new Map() };
  #route: Route = NO_ROUTE;
  #clusterId = '';
  #isResolving = false;

  constructor(parts: FollowerParts) {
    this.#parts = parts;
  }

  current(): Route {
    return this.#route;
  }

  subscribe(listener: (route: Route) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** The members whose stream is up. */
  get connected(): readonly string[] {
    return [...this.#streams].filter(([, it]) => it.route).map(([member]) => member);
  }

  get hasPrimary(): boolean {
    return this.#route.open && this.connected.includes(this.#route.primary?.member ?? '');
  }

  /**
   * Whether clients would get a server, or the error that names the active site. A replica is
   * enough only while there is no primary, because another proxy may reach the primary that this
   * one cannot.
   */
  get hasServer(): boolean {
    if (this.#route.activeSite !== undefined) return this.connected.length > 0;
    if (this.#route.open) return this.hasPrimary;
    return this.#route.replicas.some((it) => this.connected.includes(it.member));
  }

  /** @throws if no address of that member is known */
  peer(name: string): PeerEndpoint {
    const host = this.#streams.get(name)?.address;
    if (host === undefined) throw new Error(`the address of ${name} is not known`);
    return { name, host, apiPort: MEMBER_PORTS.api };
  }

  /** To be called every second. Resolves when DNS has been asked for the members that are down. */
  async refresh(list: MemberList = this.#list): Promise<void> {
    if (list.clusterId !== this.#list.clusterId) this.#isCurrent(list.clusterId);
    this.#list = list;
    for (const [member, { route }] of this.#streams)
      if (!route && !list.hosts.has(member) && !this.#routed(member)) this.#drop(member);
    this.#followRoute();
    // A lookup without an answer occupies one of the four threads that also read files.
    if (this.#isResolving) return;
    this.#isResolving = true;
    for (const [member, host] of list.hosts) {
      if (!this.#needsDns(member)) continue;
      const address = await this.#parts.resolve(host).catch(() => null);
      if (address !== null && this.#needsDns(member)) this.#dial(member, address);
    }
    this.#isResolving = false;
  }

  /**
   * The epochs of a recovered cluster can be lower than those of its lost members, which may still
   * answer.
   */
  #isCurrent(clusterId: string = this.#clusterId): boolean {
    if (clusterId === this.#clusterId) return true;
    if (isEarlierIncarnation(clusterId, this.#clusterId)) return false;
    this.#clusterId = clusterId;
    this.#merger = new RouteMerger((route) => this.#merge(route));
    for (const stream of this.#streams.values()) stream.route &&= null;
    this.#publish(NO_ROUTE);
    return true;
  }

  #needsDns(member: string): boolean {
    return !this.#streams.get(member)?.route && this.#routed(member) === undefined;
  }

  /** The addresses in the routes of live streams, those of the newest epoch first. */
  #targets(): readonly RouteTarget[] {
    return [...this.#streams.values()]
      .flatMap(({ route }) => route ?? [])
      .toSorted((a, b) => b.epoch - a.epoch)
      .flatMap(({ primary, replicas }) => [...(primary ? [primary] : []), ...replicas])
      .filter(({ host }) => isIP(host) !== 0);
  }

  #routed(member: string): string | undefined {
    return this.#targets().find((it) => it.member === member)?.host;
  }

  #followRoute(): void {
    for (const member of new Set(this.#targets().map((it) => it.member))) {
      // A replaced pod can go on answering with an old epoch.
      if (this.#streams.get(member)?.route?.epoch === this.#route.epoch) continue;
      const address = this.#routed(member);
      if (address !== undefined) this.#dial(member, address);
    }
  }

  /** The stream retries this address until another one is known. */
  #dial(member: string, address: string): void {
    if (this.#streams.get(member)?.address === address) return;
    this.#drop(member);
    const { client, log } = this.#parts;
    const stream: Stream = { address, end: new AbortController() };
    this.#streams.set(member, stream);
    void client.route(this.peer(member), {
      signal: stream.end.signal,
      onRoute: (route) => {
        if (!this.#isCurrent(route.clusterId)) return;
        if (!stream.route) log.info({ member, address }, 'connected to a member');
        stream.route = route;
        this.#merger.told(member, route);
        this.#followRoute();
      },
      onDown: (error) => {
        if (stream.route !== null) log.warn({ member, address, error }, 'cannot reach a member');
        stream.route = null;
        this.#merger.lost(member);
      },
    });
  }

  #drop(member: string): void {
    this.#streams.get(member)?.end.abort();
    this.#streams.delete(member);
    this.#merger.lost(member);
  }

  /**
   * Publishes a route with IP addresses in place of DNS names. Agents can report either for the
   * same member, and the proxy would treat the change as a new server and close its sessions.
   */
  #merge(route: Route): void {
    if (route.epoch < this.#route.epoch) return;
    const located = (target: RouteTarget): RouteTarget => {
      const stream = this.#streams.get(target.member);
      const isProven = stream?.route?.epoch === route.epoch;
      if (!isProven && isIP(target.host) !== 0) return target;
      return { ...target, host: stream?.address ?? target.host };
    };
    const primary = route.primary && located(route.primary);
    const lagging = route.lagging && { lagging: route.lagging.map(located) };
    this.#publish({ ...route, primary, replicas: route.replicas.map(located), ...lagging });
  }

  #publish(route: Route): void {
    if (isDeepStrictEqual(route, this.#route)) return;
    const { epoch, primary } = route;
    if (primary?.member !== this.#route.primary?.member)
      this.#parts.log.info({ epoch, primary: primary?.member ?? null }, 'the primary has changed');
    this.#route = route;
    for (const listener of [...this.#listeners]) listener(route);
  }
}
