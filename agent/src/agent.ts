/** Connects the components of one member and runs them until the agent stops. */
import { rm } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import {
  callerOf,
  createPeerClient,
  type HealthStream,
  HealthStreams,
  type PeerClient,
  type TlsFiles,
} from '@radondb/agent-client';
import type { Finding, MemberReport } from '@radondb/api';
import { ARCHIVE_INCOMPLETE_FILE, INSTANCE_HEADER } from '@radondb/api/agent-protocol';
import { Disconnections, HostRestrictions, RouteTable } from '@radondb/proxy';
import type { Raft } from '@radondb/raft';
import { type Clock, type Logger, Supervisor, type Task, tick } from '@radondb/runtime';
import { spaceOf } from '@radondb/runtime/files';
import { createProbeApp } from '@radondb/runtime/probes';
import type { AgentConfig, AgentCredentials } from './config/agent-config.ts';
import { outgoingAddress } from './config/local-address.ts';
import type { PodIdentity } from './config/pod-settings.ts';
import type { AddressBook } from './ha/cluster/address-book.ts';
import { catchUp } from './ha/cluster/catch-up.ts';
import type { Cluster } from './ha/cluster/cluster.ts';
import { clusterStopOf } from './ha/cluster/cluster-stop.ts';
import { Coordinator } from './ha/cluster/coordinator.ts';
import type { EventLoopMonitor } from './ha/cluster/event-loop.ts';
import { HealthSender } from './ha/cluster/health-sender.ts';
import { HealthTable } from './ha/cluster/health-table.ts';
import { Lease } from './ha/cluster/lease.ts';
import { PeerGuard } from './ha/cluster/peer-guard.ts';
import { PeerWatch } from './ha/cluster/peer-watch.ts';
import { peerNamed, peersOf } from './ha/cluster/peers-of.ts';
import type { RaftAdmission, RaftCaller } from './ha/cluster/raft-admission.ts';
import { FallbackRouter } from './ha/cluster/read-fallback.ts';
import { Absence, routeOf } from './ha/cluster/routing.ts';
import { currentPrimaryTerm, type RecoveredHistory } from './ha/core/cluster-log.ts';
import { shutdownBudget } from './ha/core/shutdown-budget.ts';
import { isStandby } from './ha/core/site.ts';
import type { MemberFile } from './ha/disk/member-file.ts';
import { openVolume } from './ha/disk/volume.ts';
import type { VolumeStamps } from './ha/disk/volume-stamps.ts';
import { createHandlers } from './ha/handlers.ts';
import { readGraceMs } from './ha/kube/grace-period.ts';
import { LoginCheck } from './ha/logins/login-check.ts';
import { createContext } from './ha/member/create-context.ts';
import { DiskProbe } from './ha/member/health/disk-probe.ts';
import { LivenessProbe } from './ha/member/health/liveness.ts';
import { Observer } from './ha/member/health/observer.ts';
import { SpaceGuard } from './ha/member/health/space-guard.ts';
import { WriteErrors } from './ha/member/health/write-errors.ts';
import { Member } from './ha/member/member.ts';
import { Membership } from './ha/member/membership/membership.ts';
import { controlFlow } from './ha/member/primary/flow-control.ts';
import { leaveSlowDisk } from './ha/member/primary/slow-disk.ts';
import { sampleBacklog } from './ha/member/replica/backlog-sampler.ts';
import { describeHealth } from './ha/member/report/describe.ts';
import { GapRecorder } from './ha/member/report/gap-recorder.ts';
import { Monitor } from './ha/member/report/monitor.ts';
import { viewOf } from './ha/member/report/task-view.ts';
import { prepareShutdown } from './ha/member/shutdown/prepare.ts';
import { SiteManager } from './ha/member/site/manager.ts';
import type { SiteContext } from './ha/member/site/state.ts';
import { VolumeCheck } from './ha/member/volume/check.ts';
import {
  hasForgottenEntries,
  recordWentBack,
  VolumeWentBackError,
} from './ha/member/volume/rejoin.ts';
import type { InstalledSeries } from './ha/mysqld/installed-series.ts';
import { podTasks } from './ha/pod-tasks.ts';
import type { ControlledMysqld } from './ha/ports.ts';
import { Proxies } from './ha/proxy/proxies.ts';
import { readAccountHosts } from './ha/proxy/server-queries.ts';
import type { Settings } from './ha/settings/settings.ts';
import { TlsReloader } from './ha/settings/tls-reloader.ts';
import { Link } from './ha/sites/link.ts';
import { createAgentApi } from './http/agent-api.ts';
import { listenHttp, listenHttps } from './http/listen.ts';
import { AgentMetrics } from './metrics/agent-metrics.ts';
import { RunningFeatures } from './running-features.ts';
import { TaskHost } from './tasks/task-host.ts';

export interface AgentParts {
  readonly config: AgentConfig;
  readonly credentials: AgentCredentials;
  readonly clock: Clock;
  readonly log: Logger;
  readonly file: MemberFile;
  readonly cluster: Cluster;
  readonly raft: Raft;
  readonly admission: RaftAdmission;
  readonly stamps: VolumeStamps;
  readonly loop: EventLoopMonitor;
  readonly server: ControlledMysqld;
  /** The member's own certificate and the operator's CA. */
  readonly tls: TlsFiles;
  /** Set only if the cluster is recovered from this member's data. */
  readonly recovered?: RecoveredHistory | null;
  /** The settings that are applied without a restart. Set only in a pod. */
  readonly settings?: Settings;
  /** Only in a pod: how the agent reaches the Kubernetes API. */
  readonly identity?: PodIdentity | null;
  readonly book: AddressBook;
  readonly series?: InstalledSeries;
}

const REFRESH_MS = 500;

export class Agent {
  readonly #parts: AgentParts;
  readonly #context: SiteContext;
  readonly #client: PeerClient;
  readonly #member: Member;
  readonly #site: SiteManager;
  readonly #link: Link;
  readonly #coordinator: Coordinator;
  readonly #health: HealthTable;
  readonly #sender: HealthSender;
  readonly #streams: HealthStreams;
  readonly #hosts: HostRestrictions;
  readonly #peerWatch: PeerWatch;
  readonly #guard: PeerGuard;
  readonly #volume: VolumeCheck;
  readonly #supervisor: Supervisor;
  readonly #taskHost: TaskHost;
  readonly #features: RunningFeatures;
  readonly #monitor: Monitor;
  readonly #tlsReloader: TlsReloader;
  readonly #logins: LoginCheck;
  readonly #loops: readonly Task[];
  /** Where clients are sent, as this agent sees it. */
  readonly #routes = new RouteTable();
  readonly #fallback: FallbackRouter;
  readonly #absence = new Absence();
  #proxies: Proxies | null = null;
  #isStopping = false;

  constructor(parts: AgentParts) {
    const { config, credentials, clock, log, cluster, raft, book } = parts;
    this.#parts = parts;
    this.#tlsReloader = new TlsReloader(parts);
    this.#client = createPeerClient({
      tls: parts.tls,
      log,
      ...outgoingAddress(config.listen.api),
      lookup: book.lookup,
      instance: parts.admission.instance,
    });
    const peers = peersOf(config, this.#client);
    const lease = new Lease({ clock, leaseMs: config.times.leaseMs });
    const health = new HealthTable(clock);
    const disconnections = new Disconnections(log);
    const logins = new LoginCheck(parts);
    this.#logins = logins;
    const ports = { ...parts, lease, peers, health, disconnections, logins };
    const context = createContext(ports);
    parts.server.sql.onBlockersKilled((n) =>
      disconnections.record('agent', 'BlockedReplication', n),
    );
    parts.server.sql.trackSlowStatements((what, run) => context.work.track(what, run));
    this.#health = health;
    this.#fallback = new FallbackRouter(health);
    this.#context = context;
    cluster.attach(raft, health);
    const member = new Member(
      context,
      () => this.#changed(),
      (signal) => this.#features.copyFromSource(signal),
    );
    this.#member = member;
    this.#site = new SiteManager(context, member);
    this.#peerWatch = new PeerWatch(ports);
    this.#guard = this.#createGuard();
    this.#volume = new VolumeCheck(context, { ...parts, disconnect: parts.admission.disconnect });
    this.#hosts = this.#createHosts();
    this.#streams = this.#createStreams();
    this.#sender = this.#createSender();
    this.#coordinator = new Coordinator({
      ...ports,
      recovered: parts.recovered ?? null,
      loop: parts.loop,
      site: this.#site,
      promiseHere: (epoch, signal) =>
        member.promise(
          { epoch, clusterId: config.clusterId, leaderTerm: raft.status().term },
          signal,
        ),
    });
    const view = viewOf(context, () => this.#isStopping);
    this.#link = new Link({ ...parts, view, host: this.#site });
    if (config.link !== undefined) this.#site.attach(this.#link);
    const metrics = new AgentMetrics();
    const mysqld = { ...config.listen.admin, ...credentials.agent };
    this.#supervisor = new Supervisor({ log, role: () => view.role() });
    this.#features = new RunningFeatures({
      context,
      member,
      view,
      link: this.#link,
      registry: metrics.registry,
      isInContainer: Boolean(parts.identity && !parts.identity.isLocal),
      taskReport: () => this.#taskHost.reported(),
    });
    this.#taskHost = new TaskHost({
      config,
      credentials,
      server: parts.server.sql,
      disconnections,
      clock,
      log,
      view,
      peers: context.peers,
      mysqld,
      registry: metrics.registry,
    });
    this.#monitor = this.#createMonitor(metrics);
    this.#loops = this.#safetyLoops();
  }

  /** Resolves when the signal has aborted and all listeners are closed. */
  async run(signal: AbortSignal): Promise<void> {
    const { config, raft, log, cluster, settings, tls } = this.#parts;
    const context = this.#context;
    this.#hosts.subscribe(() => this.#sender.changed());
    tls.onChange(() => this.#streams.disconnect());
    this.#health.subscribe(() => this.#route());
    this.#health.subscribe(() => this.#volume.hearStamps());
    cluster.subscribe(() => context.lease.askNow());
    const nameOf = (id: number): string | undefined =>
      raft.status().members.find((it) => it.id === id)?.context;
    raft.watch((event) => {
      if (event.type === 'peer' && !event.connected)
        log.info({ peer: nameOf(event.id) }, 'no raft connection to a member');
      if (event.type !== 'leadership') return;
      // The former leader never answers, and waiting for the next renewal could cost the lease.
      context.lease.askNow();
      const { leader, term } = raft.status();
      if (leader !== null) log.info({ leader: nameOf(leader), term }, 'raft leader elected');
    });
    await context.supervisor.checkForData();
    const hosts = this.#hosts;
    const handlers = createHandlers({
      hosts,
      context,
      settings,
      member: this.#member,
      peerWatch: this.#peerWatch,
      streams: this.#streams,
      volume: this.#volume,
      instance: this.#parts.admission.instance,
    });
    const status = async (): Promise<MemberReport> =>
      await this.#features.amendStatus(await this.#monitor.report());
    const isMember = (request: IncomingMessage): Promise<boolean> => this.#admitsToApi(request);
    const api = createAgentApi(
      { ...this.#features.handlers, ...handlers, status },
      { routes: this.#routes, log, isMember },
    );
    const onHealthStream = (stream: HealthStream): void => this.#streams.add(stream);
    const listeners = [
      await listenHttps(api, { ...config.listen.api, tls, signal, log, onHealthStream, isMember }),
      // Probes only read state. They never start, open or fence mysqld (I9).
      await listenHttp(createProbeApp(this.#monitor), { ...config.listen.metrics, signal }),
    ];
    const proxies = new Proxies({ ...context, routes: this.#routes, hosts });
    this.#proxies = proxies;
    await rm(join(config.directory, 'agent', 'fatal.json'), { force: true });
    await rm(join(config.directory, ARCHIVE_INCOMPLETE_FILE), { force: true });
    log.info({ pid: process.pid, raftId: config.raftId }, 'agent started');
    this.#parts.admission.open((caller) => this.#admitsToRaft(caller));
    await this.#volume.begin();
    const background = [
      // These exchange state with the health report and with the member's own steps.
      ...agentTasks(false, {
        link: (signal) => this.#link.run(signal),
        backlog: (signal) => sampleBacklog(context, signal, () => this.#sender.changed()),
        logins: (signal) => this.#logins.run(() => this.#loginCircumstances(), signal),
        'flow-control': (signal) => controlFlow(context, signal),
        'slow-disk': (signal) => leaveSlowDisk(context, this.#member, signal),
      }),
      // Critical, because the pod would stay in NAME-any even if its proxies had failed.
      ...agentTasks(true, { proxies: (signal) => proxies.run(signal) }),
      ...agentTasks(false, { 'host-restrictions': (signal) => hosts.run(signal) }),
      ...agentTasks(false, { tls: (signal) => this.#tlsReloader.run(signal) }),
      ...this.#features.tasks.map((task) => this.#taskHost.supervised(task)),
    ];
    await this.#supervisor.run([...this.#loops, ...this.#podTasks(), ...background], signal);
    this.#streams.disconnect();
    this.#client.close();
    await Promise.all(listeners.map((l) => l.closed));
  }

  /** Switches over if requested and possible, then stops mysqld. No in-doubt commit returns OK. */
  async stop(switchover: boolean): Promise<void> {
    const { cluster, config, identity, clock, log } = this.#parts;
    const beganAtMs = clock.monotonicMs();
    // A local cluster that stops as a whole has no grace period.
    const grace = switchover && identity ? readGraceMs(identity, config.member, log) : null;
    const budget = Promise.resolve(grace).then(shutdownBudget);
    const closed = Promise.withResolvers<void>();
    const featuresStopped = this.#features.stop(closed.promise);
    this.#context.switchoverState.beginTermination();
    this.#sender.changed();
    if (switchover) await prepareShutdown(this.#context, this.#member, budget);
    else this.#coordinator.retire();
    // The connections of background tasks would delay a clean shutdown of mysqld.
    this.#isStopping = true;
    this.#supervisor.roleChanged();
    // An election needs at least two remaining voters.
    const canFailOver = config.failover.enabled && cluster.state.config.voters.length > 2;
    // Clients that are routed to a primary elsewhere are closed between two statements.
    const drained = switchover ? this.#proxies?.drain() : undefined;
    const killAtMs = beganAtMs + (await budget).killAfterMs;
    await Promise.all([
      drained,
      this.#member.stop(switchover && canFailOver, closed.resolve, killAtMs),
    ]);
    await featuresStopped;
    const clusterStop = clusterStopOf(cluster.state, this.#health, clock.unixMs());
    if (clusterStop)
      await this.#parts.file
        .update({ clusterStop })
        .catch((error: unknown) => log.warn({ error: String(error) }, 'cannot save member.json'));
  }

  /** Without its raft log the agent can keep no lease, so mysqld must not outlive it (I7). */
  async onRaftFailure(failure: Error): Promise<void> {
    await this.#context.supervisor.kill('RaftLogFailed');
    const { config, file } = this.#parts;
    // No stamp has shown the rollback. With fewer members, no majority could add this one again.
    if (hasForgottenEntries(failure) && config.peers.length >= 3) await recordWentBack(file);
  }

  async #admitsToApi({ socket, headers }: IncomingMessage): Promise<boolean> {
    const instance = headers[INSTANCE_HEADER]?.toString();
    return await this.#guard.admits({ member: callerOf(socket)?.name ?? '', instance, socket });
  }

  async #admitsToRaft({ id, ...caller }: RaftCaller): Promise<boolean> {
    const peer = this.#parts.config.peers.find(({ raftId }) => raftId === id);
    // A leader that joined while this member was away has no known address to ask.
    if (peer === undefined) return !this.#volume.isHeld;
    const claim = { member: peer.name, ...caller };
    return (await this.#guard.admits(claim)) && (await this.#volume.mayHear(peer.name));
  }

  async #watchVolume(signal: AbortSignal): Promise<void> {
    if (!(await this.#volume.mustRejoin(signal))) return await this.#volume.keepStamping(signal);
    await this.#member.stop();
    await recordWentBack(this.#parts.file);
    throw new VolumeWentBackError();
  }

  #createMonitor(metrics: AgentMetrics): Monitor {
    const { raft, loop, settings } = this.#parts;
    return new Monitor({
      context: this.#context,
      member: this.#member,
      raft,
      metrics,
      loop,
      routes: this.#routes,
      settings,
      tasks: () => this.#supervisor.statuses(),
      reported: () => this.#reported(),
      updateMetrics: (report) => this.#features.updateMetrics(report),
      proxies: () => this.#proxies,
      link: () => this.#link.report(),
    });
  }

  #createGuard(): PeerGuard {
    const { admission } = this.#parts;
    return new PeerGuard({
      ...this.#parts,
      instance: admission.instance,
      health: this.#health,
      identify: (peer) => this.#client.instance(peer),
      onReplaced: (peer) => {
        admission.disconnect(peer.raftId);
        this.#streams.of(peer.name)?.socket.destroy();
        this.#client.disconnect(peer);
      },
    });
  }

  #createHosts(): HostRestrictions {
    const { config, server } = this.#parts;
    return new HostRestrictions({
      routes: this.#routes,
      members: () => config.peers.map(({ name }) => name),
      readHosts: () => readAccountHosts(server),
      ask: (name) => this.#context.peers.hostPatterns(name),
      revisionOf: (name) => this.#health.current(name)?.hostsRevision,
    });
  }

  #createStreams(): HealthStreams {
    const { config } = this.#parts;
    return new HealthStreams({
      self: config.member,
      dial: async (name) => await this.#client.healthStream(peerNamed(config, name)),
      hear: (report, socket) => this.#peerWatch.hear(report, socket),
      onClosed: (name) => this.#sender.resend(name),
    });
  }

  #createSender(): HealthSender {
    const { clock, loop, log } = this.#parts;
    const sequence = clock.unixMs();
    const gaps = new GapRecorder(this.#context);
    loop.listeners.add((nowMs) => gaps.sample(nowMs, loop.lateMs));
    return new HealthSender({
      peers: this.#context.peers,
      names: () => this.#peerWatch.others().map(({ name }) => name),
      streams: this.#streams,
      table: this.#health,
      describe: () => ({
        ...describeHealth(this.#context, this.#member, sequence),
        ...this.#features.health(),
        lateMs: loop.lateMs,
        ...gaps.reported,
        ...(this.#coordinator.wasIsolated && { wasIsolated: true }),
        ...this.#volume.reported,
        ...(this.#hosts.revision && { hostsRevision: this.#hosts.revision }),
      }),
      log,
    });
  }

  /** The invariants depend on these loops, so the agent must not outlive any of them. */
  #safetyLoops(): readonly Task[] {
    const { config, cluster, raft } = this.#parts;
    const context = this.#context;
    const changed = (): void => this.#changed();
    const isPrimary = (): boolean => currentPrimaryTerm(cluster.state)?.primary === config.member;
    const space = new SpaceGuard(context, () => spaceOf(config.directory, config.reservedPercent));
    const guardWrites = async (): Promise<void> => {
      try {
        await space.check(this.#member);
      } finally {
        await this.#member.guardReadOnly();
      }
      await this.#member.commitNoOps();
    };
    const observer = new Observer(context, changed, guardWrites);
    const membership = new Membership(context, raft, this.#member);
    const writeErrors = new WriteErrors(context);
    return agentTasks(true, {
      'write-errors': (signal) => writeErrors.run(signal),
      disk: async (signal) => {
        const volume = await openVolume(config.directory);
        await new DiskProbe(context, volume, (error) => writeErrors.record(error)).run(signal);
      },
      peers: (signal) =>
        this.#peerWatch.run(
          (peer) => this.#client.warm(peer, () => this.#streams.of(peer.name)),
          signal,
        ),
      refresh: async (signal) => {
        for (; !signal.aborted; await tick(REFRESH_MS, signal)) this.#refresh();
      },
      volume: (signal) => this.#watchVolume(signal),
      'catch-up': (signal) => catchUp(this.#parts, () => this.#volume.isHeld, signal),
      member: (signal) => this.#member.run(signal),
      observer: (signal) => observer.run(signal),
      pulse: (signal) => new LivenessProbe(context, changed).run(signal, this.#parts.loop),
      coordinator: (signal) => this.#coordinator.run(signal),
      health: (signal) => this.#sender.run(signal),
      membership: (signal) => membership.run(signal),
      site: (signal) => this.#site.run(signal),
      lease: (signal) => context.lease.keep(raft, isPrimary, signal),
    });
  }

  #podTasks(): readonly Task[] {
    const parts = { routes: this.#routes, health: this.#health, peerWatch: this.#peerWatch };
    return agentTasks(false, podTasks(this.#context, { ...parts, identity: this.#parts.identity }));
  }

  #loginCircumstances(): string {
    const seen = this.#context.observed.observation;
    return [seen?.offline, seen?.readOnly, this.#tlsReloader.report.revision].join();
  }

  #reported(): Partial<MemberReport> {
    const features = this.#features.report();
    return {
      ...this.#taskHost.reported(),
      ...features,
      tls: this.#tlsReloader.report,
      findings: [...(features.findings ?? []), ...this.#findings()],
    };
  }

  #findings(): readonly Finding[] {
    const findings = [
      ...this.#taskHost.findings(this.#supervisor.statuses()),
      ...this.#guard.findings(),
    ];
    const { obstacle } = this.#coordinator;
    if (obstacle === null) return findings;
    const { reason, message } = obstacle;
    return [...findings, { type: 'Available', status: 'False', reason, message }];
  }

  #changed(): void {
    const { server, settings } = this.#parts;
    if (server.state === 'up') settings?.hasStarted();
    this.#sender.changed();
    this.#refresh();
  }

  #refresh(): void {
    this.#route();
    this.#supervisor.roleChanged();
  }

  #route(): void {
    const { cluster, config, clock, book } = this.#parts;
    const nowMs = clock.monotonicMs();
    const route = routeOf({
      state: cluster.state,
      // Use IP addresses, so that the proxy does not depend on DNS for each connection.
      peers: config.peers.map((p) => ({ ...p, host: book.of(p.host) })),
      health: this.#health,
      nowMs,
      caughtUp: cluster.caughtUp,
      activeSite: isStandby(cluster.state) ? cluster.state.site?.peer : undefined,
      lateMs: this.#parts.loop.lateMs + this.#absence.lately(nowMs),
    });
    this.#routes.set({
      clusterId: config.clusterId,
      ...this.#fallback.apply(route, config.readFallback, nowMs),
    });
  }
}

function agentTasks(critical: boolean, runs: Readonly<Record<string, Task['run']>>): Task[] {
  return Object.entries(runs).map(([name, run]) => ({ name, runsOn: 'always', critical, run }));
}
