/** All parts of one member, put together and run until told to stop. */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type {
  AccountsAnswer,
  AccountsRequest,
  MemberReport,
  SwitchoverAnswer,
  SwitchoverRequest,
} from '@radondb/api';
import type { MembersRequest, WantedMember } from '@radondb/api/agent-protocol/members';
import type { Raft } from '@radondb/raft';
import { Accounts } from './accounts/accounts.ts';
import { NotPrimaryError } from './accounts/errors.ts';
import type { AddressBook } from './cluster/address-book.ts';
import type { Cluster } from './cluster/cluster.ts';
import { Coordinator } from './cluster/coordinator.ts';
import { HealthSender } from './cluster/health-sender.ts';
import { HealthTable } from './cluster/health-table.ts';
import { Lease } from './cluster/lease.ts';
import { spokenFrom } from './cluster/local-address.ts';
import { Absence, routeOf } from './cluster/routing.ts';
import type { AgentConfig, AgentCredentials, PeerConfig } from './config/agent-config.ts';
import { type Settings, SettingsRefusedError } from './config/settings.ts';
import { currentPrimaryship, type RecoveredHistory } from './core/cluster-log.ts';
import { spaceOf } from './disk/disk-space.ts';
import type { MemberFile } from './disk/member-file.ts';
import { createAgentApi } from './http/agent-api.ts';
import { listenHttp, listenHttps } from './http/listen.ts';
import { createMetricsApp } from './http/metrics-app.ts';
import { createPeerClient, type PeerClient } from './http/peer-client.ts';
import { peersOf } from './http/peers-of.ts';
import { holdsNow, type MemberContext, MemberMemory } from './member/context.ts';
import { describeHealth, describeMember, isReadable } from './member/describe.ts';
import { stayWhileNeeded } from './member/leave.ts';
import { Member, SupersededError } from './member/member.ts';
import { isSameMembership, Membership } from './member/membership.ts';
import { Observer } from './member/observer.ts';
import { Pulse } from './member/pulse.ts';
import { SpaceGuard } from './member/space-guard.ts';
import { waitUntilApplied } from './member/switchover.ts';
import { createAgentMetrics } from './metrics/agent-metrics.ts';
import { monitorEventLoop } from './metrics/event-loop.ts';
import { processorMs, watchStandstills } from './metrics/standstill.ts';
import { replicaAccounts } from './mysqld/replica-accounts.ts';
import type { Clock, Logger, MysqldServer } from './ports.ts';
import { drainAll } from './proxy/drain.ts';
import type { KnownAccounts } from './proxy/known-accounts.ts';
import { createProxy, type TcpProxy } from './proxy/proxy.ts';
import { RouteTable } from './proxy/route-table.ts';

export interface AgentParts {
  readonly config: AgentConfig;
  readonly credentials: AgentCredentials;
  readonly clock: Clock;
  readonly log: Logger;
  readonly file: MemberFile;
  readonly cluster: Cluster;
  readonly raft: Raft;
  readonly server: MysqldServer;
  /** Only where the cluster begins anew with this member's data. */
  readonly recovered?: RecoveredHistory | null;
  /** Only in a pod: what is applied without a restart. */
  readonly settings?: Settings;
  /** Only where members are known by name. */
  readonly book?: AddressBook;
}

const ROUTE_REFRESH_MS = 500;
const SEEK_EVERY_MS = 2_000;
const SILENT_AFTER_MS = 3_000;
const STOP_SWITCHOVER_MS = 5_000;
/** A pod has two minutes to end, and mysqld needs some of them. */
const STAY_MS = 30_000;

export class Agent {
  readonly #parts: AgentParts;
  readonly #context: MemberContext;
  readonly #client: PeerClient;
  readonly #member: Member;
  readonly #observer: Observer;
  readonly #coordinator: Coordinator;
  readonly #health: HealthTable;
  readonly #sender: HealthSender;
  readonly #accounts: Accounts;
  readonly #membership: Membership;
  /** Where clients are sent, as this agent sees it. */
  readonly routes = new RouteTable();
  readonly #metrics = createAgentMetrics();
  readonly #loop = monitorEventLoop();
  readonly #startedAtMs: number;
  readonly #runsSinceMs: number;
  #sequence: number;
  #leaderChanges = 0;
  readonly #absence = new Absence();
  #proxies: { readonly primary: TcpProxy; readonly replicas: TcpProxy } | null = null;

  constructor(parts: AgentParts) {
    const { config, clock, log, cluster, raft } = parts;
    this.#parts = parts;
    this.#startedAtMs = clock.unixMs();
    this.#runsSinceMs = clock.monotonicMs();
    this.#sequence = this.#startedAtMs;
    const { book } = parts;
    this.#client = createPeerClient({
      ...{ tls: config.tls, ...spokenFrom(config.listen.api), log },
      ...(book && { lookup: book.lookup }),
    });
    const peers = peersOf(config, this.#client);
    const lease = new Lease({ clock, leaseMs: config.times.leaseMs });
    this.#health = new HealthTable(clock);
    this.#context = { ...parts, lease, peers, health: this.#health, memory: new MemberMemory() };
    cluster.attach(raft);
    this.#member = new Member(this.#context, () => this.#changed());
    const space = new SpaceGuard(this.#context, () => spaceOf(config.directory));
    this.#observer = new Observer(
      this.#context,
      () => this.#changed(),
      () => this.#member.guardSpace(space),
    );
    this.#sender = new HealthSender({
      peers,
      names: () => this.#others().map((p) => p.name),
      table: this.#health,
      describe: () => ({
        ...describeHealth(this.#context, this.#member, ++this.#sequence),
        lateMs: Math.round(this.#coordinator.lateMs),
      }),
      log,
    });
    const { agent, replication } = parts.credentials;
    this.#accounts = new Accounts({
      write: (options, work) => parts.server.sql.write(options, work),
      ownUsers: [agent.user, replication.user, ...replicaAccounts(replication.user)],
      ...{ clock, log },
    });
    this.#membership = new Membership(this.#context, raft, this.#member);
    this.#coordinator = new Coordinator({
      ...{ config, cluster, raft, peers, health: this.#health, clock, log },
      recovered: parts.recovered ?? null,
      processorMs,
      promiseHere: (epoch, signal) =>
        this.#member.promise(
          { epoch, clusterId: config.clusterId, leaderTerm: raft.status().term },
          signal,
        ),
    });
  }

  /** Resolves when the signal aborts and everything that listens is closed. */
  async run(signal: AbortSignal): Promise<void> {
    const { config, raft, log, cluster, server } = this.#parts;
    const leaseHolder = (): boolean => currentPrimaryship(cluster.state)?.primary === config.member;
    this.#health.subscribe(() => this.#route());
    cluster.subscribe(() => this.#context.lease.askNow());
    raft.watch((event) => {
      if (event.type !== 'leadership') return;
      this.#leaderChanges += 1;
      // What the leader before was asked is never answered: waiting for the next question could cost the lease.
      this.#context.lease.askNow();
    });
    this.#context.memory.hasData = await server.hasData();
    const listeners = [
      await listenHttps(this.#api(), { ...config.listen.api, tls: config.tls, signal, log }),
      await listenHttp(this.#metricsApp(), { ...config.listen.metrics, signal }),
    ];
    await this.#startProxies();
    const release = this.#keepWarm();
    await rm(join(config.directory, 'agent', 'fatal.json'), { force: true });
    log.info({ pid: process.pid, raftId: config.raftId }, 'agent runs');
    const standstills = watchStandstills(log);
    const refresh = setInterval(() => this.#route(), ROUTE_REFRESH_MS);
    const search = setInterval(() => this.#seekTheSilent(), SEEK_EVERY_MS);
    await Promise.all([
      this.#catchUp(signal),
      this.#member.run(signal),
      this.#observer.run(signal),
      new Pulse(this.#context, () => this.#changed()).run(signal),
      this.#coordinator.run(signal),
      this.#sender.run(signal),
      this.#membership.run(signal),
      this.#context.lease.keep(raft, leaseHolder, signal),
    ]);
    clearInterval(refresh);
    clearInterval(search);
    release();
    await Promise.all([this.#proxies?.primary.close(), this.#proxies?.replicas.close()]);
    this.#client.close();
    await Promise.all(listeners.map((l) => l.closed));
    standstills.close();
    this.#loop.close();
  }

  /** Before the end of the process: hands over if asked and possible, then brings mysqld down without releasing a commit in doubt. */
  async stop(switchover: boolean): Promise<void> {
    const { cluster, config } = this.#parts;
    if (switchover) {
      this.#context.memory.leaving = true;
      const handOver = async (): Promise<void> => await this.#handOver();
      await handOver();
      await stayWhileNeeded(this.#context, { forMs: STAY_MS, handOver });
    }
    // Two that are left can elect.
    const goesOn = config.failover.enabled && cluster.state.config.voters.length > 2;
    // Clients that it leads to a primary elsewhere end between two statements, not in the middle of one.
    const proxies = switchover ? Object.values(this.#proxies ?? {}) : [];
    await Promise.all([drainAll(proxies), this.#member.stop(switchover && goesOn)]);
  }

  /** If it is the primary, and another one can be. */
  async #handOver(): Promise<void> {
    const { cluster, config, log } = this.#parts;
    const primary =
      cluster.state.phase === 'open' &&
      currentPrimaryship(cluster.state)?.primary === config.member;
    if (!primary || this.#others().length === 0) return;
    try {
      const signal = AbortSignal.timeout(STOP_SWITCHOVER_MS);
      const answer = await this.#member.switchover(
        { to: null, timeoutMs: STOP_SWITCHOVER_MS },
        signal,
      );
      log.info({ ...answer }, 'handed over before stopping');
    } catch (error) {
      log.warn({ error: String(error) }, 'not handed over before stopping');
    }
  }

  /** X7, X8: nothing is acted on until the log is caught up to a leader's commit. */
  async #catchUp(signal: AbortSignal): Promise<void> {
    const { raft, cluster, log } = this.#parts;
    while (!signal.aborted && !cluster.caughtUp) {
      try {
        await raft.read({ consistency: 'read-index', timeoutMs: 2_000, signal });
        log.info(
          { epoch: cluster.state.epoch, phase: cluster.state.phase },
          'caught up with the cluster log',
        );
        cluster.markCaughtUp();
      } catch (error) {
        log.debug({ error: String(error) }, 'not caught up yet');
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    }
  }

  /** Connections to everybody who is there, and to whoever comes. */
  #keepWarm(): () => void {
    const held = new Map<string, () => void>();
    const hold = (): void => {
      for (const peer of this.#others())
        if (!held.has(peer.name)) held.set(peer.name, this.#client.warm(peer));
    };
    hold();
    const stop = this.#parts.cluster.subscribe(hold);
    return () => {
      stop();
      for (const end of held.values()) end();
    };
  }

  /** False also right after this process stood still: what it knows may be old. */
  get holdsLease(): boolean {
    return this.#context.lease.valid;
  }

  /** Other voters that this member does not hear while it serves as primary. */
  silentToPrimary(): readonly string[] {
    const { cluster } = this.#parts;
    if (holdsNow(this.#context.memory.serving, this.#context) !== cluster.state.epoch) return [];
    const { voters } = cluster.state.config;
    return this.#silent().flatMap(({ name }) => (voters.includes(name) ? [name] : []));
  }

  #silent(): readonly PeerConfig[] {
    const nowMs = this.#parts.clock.monotonicMs();
    return this.#others().filter(({ name }) => {
      const sinceMs = this.#health.of(name)?.heardAtMs ?? this.#runsSinceMs;
      return nowMs - sinceMs >= SILENT_AFTER_MS;
    });
  }

  /** Whoever came back elsewhere says so itself, unless it cannot find us either. */
  #seekTheSilent(): void {
    const { book, log } = this.#parts;
    if (book === undefined) return;
    for (const { name, host } of this.#silent()) {
      book.ask(host).catch((error: unknown) => {
        log.debug({ peer: name, error: String(error) }, 'DNS does not know where a member is');
      });
    }
  }

  #hostOf(member: string): string {
    return this.#parts.config.peers.find((p) => p.name === member)?.host ?? member;
  }

  #others(): readonly PeerConfig[] {
    const { config } = this.#parts;
    return config.peers.filter((p) => p.name !== config.member);
  }

  #changed(): void {
    const { server, settings } = this.#parts;
    if (server.state === 'up') settings?.hasStarted();
    this.#sender.changed();
    this.#route();
  }

  #route(): void {
    const { cluster, config, clock, book } = this.#parts;
    const nowMs = clock.monotonicMs();
    this.routes.set(
      routeOf({
        state: cluster.state,
        // By address: a proxy that asked DNS would need it for every client.
        peers: config.peers.map((p) => ({ ...p, host: book?.of(p.host) ?? p.host })),
        health: this.#health,
        nowMs,
        caughtUp: cluster.caughtUp,
        lateMs: this.#coordinator.lateMs + this.#absence.lately(nowMs),
      }),
    );
  }

  async #startProxies(): Promise<void> {
    const { config, log } = this.#parts;
    const accounts = this.#knownAccounts();
    const common = { routes: this.routes, log, accounts };
    const primary = createProxy({ listen: config.listen.primaryProxy, kind: 'primary', ...common });
    const replicas = createProxy({
      listen: config.listen.replicasProxy,
      kind: 'replicas',
      ...common,
    });
    await Promise.all([primary.start(), replicas.start()]);
    this.#proxies = { primary, replicas };
  }

  /** Everybody else's passwords are known by their hashes only. */
  #knownAccounts(): KnownAccounts {
    const { config, credentials } = this.#parts;
    const { user, password } = credentials.application;
    return {
      passwordOf: async (name) => (name === user ? password : null),
      authority: async () => await readFile(config.tls.caFile, 'utf8'),
    };
  }

  #api() {
    const { settings, server, book } = this.#parts;
    return createAgentApi({
      report: () => this.#report(),
      routes: this.routes,
      promise: (request, _caller, signal) => {
        if (request.clusterId !== this.#parts.config.clusterId)
          throw new SupersededError('of another cluster');
        return this.#member.promise(request, signal);
      },
      health: (health, caller, { remoteAddress, localAddress }) => {
        // A pod that was replaced may still run, at an address that leads its peers to the old one.
        if (!this.#health.hear(health)) return;
        book?.heard(this.#hostOf(caller), remoteAddress);
        book?.heard(this.#hostOf(this.#parts.config.member), localAddress);
      },
      switchover: (request, signal) => this.#switchover(request, signal),
      applied: (request, signal) => waitUntilApplied(this.#context, request, signal),
      mark: (epoch) => this.#member.mark(epoch),
      members: (request) => this.#setMembers(request),
      silence: (request) => this.#member.silence(request),
      rebuild: (request, signal) => this.#member.rebuild(request, signal),
      fence: (fenced) => this.#member.fence(fenced),
      ...(settings === undefined
        ? {}
        : {
            configure: async (request) => {
              await settings.apply(request, async (changes) => {
                // It reads what has just been written when it starts.
                if (server.state === 'down') return;
                if (server.state !== 'up')
                  throw new SettingsRefusedError('mysqld starts now: ask again');
                await server.sql.setGlobals(changes);
              });
            },
          }),
      accounts: (request, signal) => this.#applyAccounts(request, signal),
      log: this.#parts.log,
    });
  }

  /** Any member takes it: it is proposed to the log, and whoever leads and whoever is primary act on it. */
  async #setMembers({ members, readers = [] }: MembersRequest): Promise<void> {
    const { cluster } = this.#parts;
    const { settings } = cluster.state;
    const address = ({ name, raftId, host, raftPort, apiPort, mysqlPort }: WantedMember) => ({
      ...{ name, raftId, host, raftPort, apiPort, mysqlPort },
    });
    const asked = {
      members: members.map(address),
      readers: readers.map((it) => ({ ...address(it), delaySeconds: it.delaySeconds })),
    };
    if (settings !== null && isSameMembership(settings, asked)) return;
    const version = (settings?.version ?? 0) + 1;
    const entry = { kind: 'settings' as const, version, ...asked };
    const { applied, reason } = await cluster.propose(entry, { timeoutMs: 5_000 });
    if (!applied) throw new SettingsRefusedError(`the members were not changed: ${reason}`);
  }

  /** Any member takes the request; the primary carries it out. */
  async #switchover(request: SwitchoverRequest, caller: AbortSignal): Promise<SwitchoverAnswer> {
    const { cluster, config } = this.#parts;
    const signal = AbortSignal.any([caller, AbortSignal.timeout(request.timeoutMs)]);
    const primary = currentPrimaryship(cluster.state)?.primary;
    if (primary !== undefined && primary !== config.member && cluster.state.phase === 'open') {
      return await this.#context.peers.switchover(primary, request, { signal });
    }
    return await this.#member.switchover(request, signal);
  }

  /** @throws NotPrimaryError unless this member is open for clients now */
  async #applyAccounts(request: AccountsRequest, signal: AbortSignal): Promise<AccountsAnswer> {
    const { cluster, config } = this.#parts;
    const { memory } = this.#context;
    const primary = currentPrimaryship(cluster.state)?.primary ?? null;
    const isOpen =
      cluster.state.phase === 'open' && holdsNow(memory.serving, this.#context) !== null;
    if (primary !== config.member || !isOpen)
      throw new NotPrimaryError(primary === config.member ? null : primary);
    return await this.#accounts.apply(request, signal);
  }

  async #report(): Promise<MemberReport> {
    const { server, raft, config } = this.#parts;
    const { memory } = this.#context;
    if (server.state === 'up' && !memory.hung) {
      // Fresh, for whoever compares GTID sets; a server that is slow to answer is reported as it was last seen.
      memory.observation = await server.sql.observe(500).catch(() => memory.observation);
    }
    const report = describeMember(this.#context, this.#member, {
      raftId: config.raftId,
      raft: raft.status(),
      route: this.routes.current(),
      startedAtMs: this.#startedAtMs,
      eventLoopDelayP99Ms: this.#loop.p99Ms(),
      rssBytes: process.memoryUsage.rss(),
    });
    const { obstacle } = this.#coordinator;
    const { settings } = this.#parts;
    const whole =
      settings === undefined
        ? report
        : {
            ...report,
            restartRevision: settings.restartRevision,
            configRevision: settings.revision,
          };
    if (obstacle === null) return whole;
    return {
      ...whole,
      findings: [
        ...report.findings,
        { type: 'Available', status: 'False', reason: obstacle.reason, message: obstacle.message },
      ],
    };
  }

  #metricsApp() {
    const { raft, server, cluster } = this.#parts;
    return createMetricsApp({
      health: () => {
        const { memory } = this.#context;
        const ready = (memory.serving !== null && !memory.hung) || isReadable(this.#context);
        return {
          live: true,
          ready: ready && server.state === 'up' && cluster.caughtUp,
          why: this.#member.why,
        };
      },
      metrics: async () => {
        const proxies = this.#proxies;
        const { p50Ms, p99Ms } = raft.status().fsync;
        this.#metrics.update(await this.#report(), {
          leaderChanges: this.#leaderChanges,
          fsyncMs: { p50: p50Ms, p99: p99Ms },
          leaseRemainingMs: this.#context.lease.valid ? this.#context.lease.remainingMs : null,
          mysqldRestarts: Math.max(0, server.generation - 1),
          acknowledgedCommits:
            this.#context.memory.observation?.semiSync.acknowledgedCommits ?? null,
          unsafeCommits: this.#context.memory.unsafeCommits,
          ...(proxies === null
            ? {}
            : {
                proxies: {
                  primary: proxies.primary.counters(),
                  replicas: proxies.replicas.counters(),
                },
              }),
        });
        return await this.#metrics.text();
      },
    });
  }
}
