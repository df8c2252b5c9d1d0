/**
 * Serves the loopback endpoints of one cluster and computes its live status. The live status comes
 * from polling the agents, so it is more recent than the stored status, which the controller writes
 * to the API server.
 */

import { readFile } from 'node:fs/promises';
import {
  createPeerClient,
  type PeerClient,
  type PeerEndpoint,
  type TlsMaterial,
} from '@radondb/agent-client';
import {
  type ClusterCondition,
  CONDITION_REASONS,
  computeStatus,
  MEMBER_PORTS,
  type MysqlCluster,
  readerCount,
  type SwitchoverAnswer,
  type SwitchoverRequest,
} from '@radondb/api';
import { isMigrating, isSiteCondition, withWholeOutages } from '@radondb/api/status';
import { type KnownAccounts, RouteMerger, RouteTable } from '@radondb/proxy';
import { anySignal, messageOf } from '@radondb/runtime';
import { LOOPBACK } from '@radondb/runtime/command';
import type { Logger } from 'pino';
import { type ClusterLayout, memberLayout } from '../data-folder/layout.ts';
import type { AgentState } from '../kubelet/agent-supervisor.ts';
import type { TlsFiles } from '../pki/pki.ts';
import { ServiceProxy } from '../services/service-proxy.ts';
import type { ServiceTable } from '../services/service-table.ts';
import { BinlogEndpoint } from './binlog-endpoint.ts';
import { writeLastStatus } from './cluster-files.ts';
import type { ClusterView } from './cluster-view.ts';
import { readCredentials } from './credentials.ts';
import { type Endpoints, openEndpoints } from './endpoints.ts';
import { type FailoverHistory, openFailoverHistory } from './failover-history.ts';
import type { LocalState } from './local-state.ts';
import { type LocalTermination, localTermination } from './local-termination.ts';
import { type MemberPoller, pollMembers } from './member-poller.ts';
import { withoutStaleReadiness } from './stale-readiness.ts';
import { orderSwitchover } from './switchover.ts';
import { memberView, withAgents } from './view-of.ts';

const NUDGE_AFTER_MS = 250;

/** A member and the address of its pod. */
export interface LocalMember {
  readonly name: string;
  readonly host: string;
}

export interface LocalClusterOptions {
  readonly cluster: MysqlCluster;
  readonly members: readonly LocalMember[];
  readonly state: LocalState;
  readonly files: ClusterLayout;
  /** The operator's client certificate for the agents' API. */
  readonly tls: TlsFiles;
  /** Null without `spec.routing.proxy`. */
  readonly proxyTls: TlsMaterial | null;
  readonly addressOf: (member: string) => string;
  readonly agent: (member: string) => AgentState;
  readonly log: Logger;
  readonly onChange: () => void;
}

interface Parts {
  readonly client: PeerClient;
  readonly history: FailoverHistory;
  readonly endpoints: Endpoints;
  readonly termination: LocalTermination;
  readonly direct: ServiceProxy;
  readonly binlog: BinlogEndpoint;
}

export class LocalCluster {
  readonly #options: LocalClusterOptions;
  readonly #parts: Parts;
  readonly #stop = new AbortController();
  readonly #poller: MemberPoller;
  readonly #merger: RouteMerger;
  readonly #routes: RouteTable;
  readonly #routeStreams = new Map<string, AbortController>();
  #members: readonly LocalMember[];
  #state: LocalState;
  #object: MysqlCluster;
  #live: MysqlCluster;
  /** A summary of the last saved status, used to skip redundant writes. */
  #savedSummary = '';
  #saving: Promise<void> = Promise.resolve();

  constructor(options: LocalClusterOptions, parts: Parts, routes: RouteTable) {
    this.#options = options;
    this.#parts = parts;
    this.#object = options.cluster;
    this.#live = withoutStaleReadiness(options.cluster);
    this.#members = options.members;
    this.#state = options.state;
    const { signal } = this.#stop;
    const { client } = parts;
    const onReport = (): void => this.#updateStatus();
    const isHealthy = (): boolean =>
      this.#members.every(({ name }) => {
        const state = this.#poller.report(name)?.state;
        return state === 'primary' || state === 'following';
      });
    this.#poller = pollMembers({ client, peers: this.#peers, signal, onReport, isHealthy });
    routes.subscribe(() => this.#poller.alert());
    this.#merger = new RouteMerger((route) => routes.set(route));
    this.#routes = routes;
    routes.subscribe(() => this.#routeBinlog());
    this.#syncMembers();
    this.#routeBinlog();
  }

  /** Called when the MysqlCluster, its members or their local ports may have changed. */
  update(cluster: MysqlCluster, members: readonly LocalMember[], state: LocalState): void {
    this.#object = cluster;
    this.#poller.alert();
    this.#state = state;
    if (members.map((it) => it.name).join() !== this.#members.map((it) => it.name).join()) {
      this.#members = members;
      this.#poller.use(this.#peers);
      this.#syncMembers();
    }
    this.#routeBinlog();
    this.#updateStatus();
  }

  useProxyTls(tls: TlsMaterial | null): void {
    this.#parts.termination.use(tls);
  }

  /** The endpoint must read every command, so it waits for the certificates that terminate TLS. */
  async syncConsistentEndpoint(): Promise<void> {
    const { endpoints, termination } = this.#parts;
    const isOn = this.#object.spec.routing?.proxy?.consistentReads && termination.current();
    await endpoints.useConsistent(isOn ? this.#state.ports.consistent : undefined);
    this.#updateStatus();
  }

  /** Undefined while the binlog endpoint is disabled. */
  get #binlogAddress(): string | undefined {
    const { binlog } = this.#state.ports;
    return this.#object.spec.binlog?.endpoint && binlog ? `${LOOPBACK}:${binlog}` : undefined;
  }

  #routeBinlog(): void {
    const { open, primary } = this.#routes.current();
    const member = this.#members.find(({ name }) => open && name === primary?.member);
    this.#parts.binlog.follow(this.#binlogAddress, member?.host);
  }

  get #peers(): readonly PeerEndpoint[] {
    return this.#members.map(({ name, host }) => ({ name, host, apiPort: MEMBER_PORTS.api }));
  }

  /** Updates the direct mysqld ports and the route subscriptions to match the current members. */
  #syncMembers(): void {
    const peers = this.#peers;
    this.#parts.direct.use(directPorts(this.#members, this.#state));
    for (const [name, end] of this.#routeStreams) {
      if (peers.some((peer) => peer.name === name)) continue;
      end.abort();
      this.#routeStreams.delete(name);
      this.#merger.lost(name);
    }
    for (const peer of peers) {
      if (this.#routeStreams.has(peer.name)) continue;
      const end = new AbortController();
      this.#routeStreams.set(peer.name, end);
      void this.#parts.client.route(peer, {
        // Do not poll here. Routes change most during an election, when the servers are busy.
        onRoute: (route) => this.#merger.told(peer.name, route),
        onDown: () => this.#merger.lost(peer.name),
        signal: anySignal(this.#stop.signal, end.signal),
      });
    }
  }

  /** Brings `view` up to date, and keeps it so for a few seconds. */
  refresh(): Promise<void> {
    return this.#poller.refresh();
  }

  view(): ClusterView {
    const members = this.#members.map(({ name }) =>
      memberView(name, this.#poller.report(name), this.#options.agent(name)),
    );
    const failovers = withWholeOutages(this.#parts.history.records);
    return { cluster: this.#live, members, failovers };
  }

  async switchover(order: SwitchoverRequest): Promise<SwitchoverAnswer> {
    const { client } = this.#parts;
    const peers = this.#peers;
    const leader = this.#reports().find((it) => it.raft.leader !== null)?.raft.leader ?? null;
    const preferred = leader === null ? null : (peers[leader - 1]?.name ?? null);
    const answer = await orderSwitchover(client, peers, order, preferred);
    // Each poll runs a query on mysqld, so wait until the clients have reconnected.
    setTimeout(() => this.#poller.nudge(), NUDGE_AFTER_MS).unref();
    return answer;
  }

  async close(): Promise<void> {
    this.#stop.abort();
    this.#parts.direct.close();
    this.#parts.binlog.close();
    await this.#parts.endpoints.close();
    this.#parts.client.close();
    await this.#poller.done;
    await this.#saving;
  }

  #reports() {
    const reports = this.#members.map(({ name }) => this.#poller.report(name));
    return reports.filter((report) => report !== null);
  }

  #updateStatus(): void {
    const { files, agent } = this.#options;
    const members = this.#members;
    const state = this.#state;
    const { history, endpoints } = this.#parts;
    history.add(this.#reports().flatMap((it) => it.failovers));
    const { status: stored, ...object } = this.#object;
    const readers = { ...object.spec.readers, replicas: readerCount(this.#object) };
    const binlog = this.#binlogAddress;
    const status = computeStatus({
      cluster: { ...object, spec: { ...object.spec, readers } },
      reports: new Map(members.map(({ name }) => [name, this.#poller.report(name)])),
      now: new Date().toISOString(),
      previous: this.#live.status,
      local: true,
      isMigrating: isMigrating(this.#object),
      endpoints: { ...endpoints.addresses(), ...(binlog && { binlog }) },
    });
    const portOf = (member: string): number => state.ports.members[member] ?? 0;
    const { operations, quorumLoss } = stored ?? {};
    const merged = {
      ...withPorts(status, portOf),
      ...(operations && { operations }),
      ...(quorumLoss && { quorumLoss }),
      ...(stored?.maintenance && { maintenance: stored.maintenance }),
      ...(stored?.copy && { copy: stored.copy }),
      ...(stored?.verify && { verify: stored.verify }),
      ...(stored?.migration && { migration: stored.migration }),
      ...(stored?.restore && { restore: stored.restore }),
      ...(stored?.placement && { placement: stored.placement }),
      ...(stored?.autoscale && { autoscale: stored.autoscale }),
      ...(stored?.recoveryProof && { recoveryProof: stored.recoveryProof }),
      ...(stored?.recoverable && { recoverable: stored.recoverable }),
      ...(stored?.backupStore && { backupStore: stored.backupStore }),
      ...(stored?.backupRequest && { backupRequest: stored.backupRequest }),
      ...(stored?.backupCopy && { backupCopy: stored.backupCopy }),
      conditions: conditionsOf(status, this.#object),
    };
    const live = withAgents({ ...object, status: merged }, agent, (member) => ({
      mysqlPort: portOf(member),
      dataDir: memberLayout(files, member).root,
    }));
    this.#live = live;
    this.#saveStatus();
    this.#options.onChange();
  }

  /** Saves the status if the epoch, the primary, a member's state, a condition or a recoverable period has changed. */
  #saveStatus(): void {
    const { status } = this.#live;
    const members = status?.members?.map(({ name, role, state }) => [name, role, state]);
    const conditions = status?.conditions?.map(({ type, status: value }) => [type, value]);
    const { epoch, primary, recoverable } = status ?? {};
    const key = JSON.stringify([epoch, primary, members, conditions, recoverable]);
    if (key === this.#savedSummary) return;
    this.#savedSummary = key;
    const cluster = this.#live;
    this.#saving = this.#saving
      .then(() => writeLastStatus(this.#options.files, cluster))
      .catch((error: unknown) =>
        this.#options.log.warn({ reason: messageOf(error) }, 'cannot save the status'),
      );
  }
}

/** @throws PortInUseError when an endpoint's port is taken */
export async function openLocalCluster(options: LocalClusterOptions): Promise<LocalCluster> {
  const { state, files, tls, log } = options;
  const history = await openFailoverHistory(files.failoversFile, (error) =>
    log.warn({ reason: messageOf(error) }, 'cannot save the failover history'),
  );
  const routes = new RouteTable();
  const client = createPeerClient({ tls, log });
  const termination = localTermination(options.cluster, client, options.addressOf);
  termination.use(options.proxyTls);
  const { current, sessions } = termination;
  const shared = { routes, accounts: knownAccounts(files), termination: current, sessions, log };
  const all = { ...shared, client, apiPort: MEMBER_PORTS.api };
  const endpoints = await openEndpoints(state.ports, all).catch((error: unknown) => {
    client.close();
    throw error;
  });
  const direct = new ServiceProxy(log);
  const binlog = new BinlogEndpoint(log);
  return new LocalCluster(
    options,
    { client, history, endpoints, termination, direct, binlog },
    routes,
  );
}

/** Reads the files on each use, because the password may have changed. */
function knownAccounts({ credentialsFile, caFile }: ClusterLayout): KnownAccounts {
  return {
    passwordOf: async (user) => {
      const application = await readCredentials(credentialsFile);
      return application?.user === user ? application.password : null;
    },
    authority: async () => await readFile(caFile, 'utf8'),
  };
}

/** Forwards a port of 127.0.0.1 to each member's mysqld, bypassing the agents' proxies. */
function directPorts(members: readonly LocalMember[], { ports }: LocalState): ServiceTable {
  return new Map(
    members.map(({ name, host }) => [
      `${LOOPBACK}:${ports.members[name] ?? 0}`,
      [{ host, port: MEMBER_PORTS.mysql }],
    ]),
  );
}

/** Overrides Ready while the members are healthy but still have the previous settings. */
const PENDING = {
  status: 'False' as const,
  reason: 'ConfigPending',
  message: 'The members are up, but the current spec is not applied to all of them yet.',
};

type Status = NonNullable<MysqlCluster['status']>;

/**
 * Merges the live conditions with the stored ones. Live conditions are more recent and normally
 * take precedence, but only the controller knows about rollouts, pauses and the cases below.
 */
export function conditionsOf(live: Status, { metadata, status: stored }: MysqlCluster) {
  const { generation } = metadata as { readonly generation?: number };
  const isSpecApplied =
    stored?.observedGeneration === generation &&
    stored?.conditions?.some(
      ({ type, status, reason }) =>
        type === 'ConfigApplied' && (status === 'True' || reason === 'WaitingForWindow'),
    );
  // During a migration, use the controller's conditions, unless its Ready predates a restart.
  const isReady = (list: Status['conditions']): boolean =>
    list?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;
  const isStale = isReady(stored?.conditions) && !isReady(live.conditions);
  if (stored?.conditions && isMigrating({ status: stored }) && !isStale) return stored.conditions;
  // Healthy members are not Ready before spec.initSql has run.
  const initialized = stored?.conditions?.find(({ type }) => type === 'Initialized');
  if (initialized?.status === 'False' && isReady(live.conditions)) return stored?.conditions ?? [];
  const overrides =
    stored?.observedGeneration === generation ? controllerStall(stored?.conditions) : [];
  const own = (live.conditions ?? []).map((it) =>
    it.type === 'Ready' && it.status === 'True' && isSpecApplied !== true
      ? { ...it, ...PENDING }
      : (overrides.find(({ type }) => type === it.type) ?? it),
  );
  const types = new Set(own.map(({ type }) => type));
  return [...own, ...(stored?.conditions ?? []).filter(({ type }) => !types.has(type))];
}

/** The stored Stalled and Reconciling conditions, if only the controller knows the reason. */
function controllerStall(stored: readonly ClusterCondition[] = []): readonly ClusterCondition[] {
  const { loginsRefused, settingsRejected, memberFailed, electionBlocked } = CONDITION_REASONS;
  const sites = stored.filter(({ type }) => isSiteCondition(type)).map(({ reason }) => reason);
  const reported: readonly string[] = [
    loginsRefused,
    settingsRejected,
    memberFailed,
    electionBlocked,
    ...sites,
  ];
  const stalled = stored.find(({ type, status }) => type === 'Stalled' && status === 'True');
  if (stalled === undefined || reported.includes(stalled.reason)) return [];
  return stored.filter(({ type }) => type === 'Stalled' || type === 'Reconciling');
}

/** Replaces each member's mysqld port with the port of 127.0.0.1 that forwards to it. */
function withPorts(status: Status, portOf: (member: string) => number): Status {
  if (status.members === undefined) return status;
  const members = status.members.map((member) =>
    member.local === undefined
      ? member
      : { ...member, local: { ...member.local, mysqlPort: portOf(member.name) } },
  );
  return { ...status, members };
}
