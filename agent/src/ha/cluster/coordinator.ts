/**
 * Runs the decisions of core/coordinate.ts on the raft leader. It monitors the members, and
 * collects their promises during an election.
 */

import { formatGtidSet } from '@radondb/api';
import type { RaftStatus } from '@radondb/raft';
import { aborted, assertNever } from '@radondb/runtime';
import { choosePrimary } from '../core/choose.ts';
import {
  type ClusterEntry,
  currentPrimaryTerm,
  quorumOf,
  type RecoveredHistory,
} from '../core/cluster-log.ts';
import {
  COORDINATION_TIMES,
  coordinate,
  type LeaderDecision,
  type LeaderView,
  type MemberObservation,
} from '../core/coordinate.ts';
import { Isolation } from '../core/isolation.ts';
import type { SiteIdentity } from '../core/site.ts';
import { PAUSES_WINDOW_MS } from '../core/stalled-primary.ts';
import { isPromotionProgressing } from '../core/time-to-open.ts';
import { type ClusterStop, clusterStopOf } from './cluster-stop.ts';
import type { EventLoopMonitor } from './event-loop.ts';
import type { HealthTable } from './health-table.ts';
import { type CollectionDeps, PromiseCollection } from './promise-collection.ts';

const RETIRED_MS = 1_000;
/** After an event, it decides on every tick for this long, because related changes may follow. */
const ALERT_MS = 1_000;
/** A longer gap between ticks is an event loop stall, which leaves peers' messages unread. */
const STALL_MS = 200;
/** For this long after a stall, no member is considered silent or lost. */
const BLIND_MS = 200;
const PROPOSE_TIMEOUT_MS = 2_000;
const STOPPED = 'the cluster was stopped on request';

export interface CoordinatorDeps extends CollectionDeps {
  readonly health: HealthTable;
  /** Set if the cluster is being recovered from this member's data. */
  readonly recovered: RecoveredHistory | null;
  readonly file?: { readonly record: { readonly clusterStop?: ClusterStop } };
  readonly loop: Pick<EventLoopMonitor, 'lateMs' | 'listeners'>;
  /** The decisions that depend on the other site. */
  readonly site?: {
    founding(isRecovered: boolean): SiteIdentity | null | 'wait';
    mayElect(): boolean;
  };
}

export class Coordinator {
  readonly #deps: CoordinatorDeps;
  #leaderSinceMs: number | null = null;
  #choosableSinceMs: number | null = null;
  #collection: PromiseCollection | null = null;
  #acting = false;
  /** After `retire`, when to check next whether the other voters are stopping too. */
  #retiredUntilMs: number | null = null;
  #clonedAtMs = Number.NEGATIVE_INFINITY;
  #progressedAtMs = Number.NEGATIVE_INFINITY;
  #transferredAtMs = Number.NEGATIVE_INFINITY;
  #tickedAtMs = Number.POSITIVE_INFINITY;
  #alertUntilMs = 0;
  /** No deadline can pass before this time, so only an event needs a decision. */
  #idleUntilMs = 0;
  readonly #isolation = new Isolation();
  #blindUntilMs = Number.NEGATIVE_INFINITY;
  #lastDecision: LeaderDecision = { do: 'wait', reason: 'NotLeader', message: '' };

  constructor(deps: CoordinatorDeps) {
    this.#deps = deps;
    const onEvent = (): void => {
      this.#alertUntilMs = deps.clock.monotonicMs() + ALERT_MS;
      this.tick();
    };
    deps.cluster.subscribe(onEvent);
    deps.raft.watch(onEvent);
    deps.health.subscribe(() => this.tick());
  }

  /** Why the cluster has no open primary. Null on a follower, and while the primary is healthy. */
  get obstacle(): { readonly reason: string; readonly message: string } | null {
    return this.#lastDecision.do === 'wait' &&
      !['Open', 'NotLeader'].includes(this.#lastDecision.reason)
      ? this.#lastDecision
      : null;
  }

  /** Whether this agent has recently been cut off from a majority. */
  get wasIsolated(): boolean {
    return this.#isolation.reconnectedForMs(this.#deps.clock.monotonicMs()) < PAUSES_WINDOW_MS;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { loop } = this.#deps;
    const onSample = (nowMs: number): void =>
      nowMs < this.#idleUntilMs ? this.#noteStall(nowMs) : this.tick();
    loop.listeners.add(onSample);
    await aborted(signal);
    loop.listeners.delete(onSample);
    this.#collection?.abort.abort();
  }

  /** Suspends elections, which are not needed if the whole cluster is stopping. */
  retire(): void {
    this.#retiredUntilMs = this.#deps.clock.monotonicMs() + RETIRED_MS;
    this.#idleUntilMs = 0;
  }

  /** No other member can start an election while this one is the raft leader. */
  async #resumeIfMajorityStays(): Promise<void> {
    const { cluster, config, peers, clock } = this.#deps;
    if (this.#retiredUntilMs === null || clock.monotonicMs() < this.#retiredUntilMs) return;
    this.retire();
    const { voters } = cluster.state.config;
    const reports = await Promise.all(
      voters
        .filter((name) => name !== config.member)
        .map((name) => peers.status(name, { timeoutMs: RETIRED_MS }).catch(() => null)),
    );
    const staying = reports.filter((it) => it !== null && it.leaving !== true);
    if (staying.length >= quorumOf(voters.length)) this.#retiredUntilMs = null;
  }

  tick(): void {
    const { raft, clock, config, health } = this.#deps;
    const now = clock.monotonicMs();
    this.#noteStall(now);
    const status = raft.status();
    const connected = new Map(status.peers.map((p) => [p.id, p.connected]));
    for (const peer of config.peers)
      health.disconnectedMs(peer.name, connected.get(peer.raftId) ?? false);
    const silentMs = this.#noteIsolation(status.peers);
    const isIdle = now >= this.#alertUntilMs && this.#isSteady(status);
    this.#idleUntilMs = isIdle ? now + COORDINATION_TIMES.silenceMs - silentMs : 0;
    this.#decide(status);
  }

  /**
   * Whether a healthy primary is the raft leader. Its own agent then reports any failure of mysqld,
   * and raft reports a change of leader. The only deadline left is the silence of a voter.
   */
  #isSteady({ role, leader }: RaftStatus): boolean {
    const { cluster, config, health } = this.#deps;
    const { phase, epoch } = cluster.state;
    const primary = currentPrimaryTerm(cluster.state)?.primary ?? '';
    const report = health.of(primary)?.health;
    const leaderName =
      role === 'leader' ? config.member : config.peers.find((p) => p.raftId === leader)?.name;
    const isStalled = report?.paused ?? report?.hangs ?? report?.commitWait;
    const isHealthy = report?.serving === epoch && report.mysqld === 'up' && !isStalled;
    return phase === 'open' && leaderName === primary && isHealthy && this.#retiredUntilMs === null;
  }

  #decide(status: RaftStatus): void {
    const { cluster, clock } = this.#deps;
    if (status.role !== 'leader' || !cluster.caughtUp || this.#retiredUntilMs !== null) {
      void this.#resumeIfMajorityStays();
      this.#stopLeading();
      return;
    }
    this.#leaderSinceMs ??= clock.monotonicMs();
    if (cluster.state.phase === 'revoked') this.#collect(cluster.state.epoch);
    else this.#endCollection();
    if (this.#acting || this.#isBlind()) return;
    const decision = this.#unlessSiteWaits(coordinate(this.#view()));
    if (
      decision.do !== this.#lastDecision.do ||
      (decision.do === 'wait' &&
        this.#lastDecision.do === 'wait' &&
        decision.reason !== this.#lastDecision.reason)
    ) {
      this.#deps.log.debug({ ...decision, choice: undefined }, 'raft leader decision');
    }
    this.#lastDecision = decision;
    if (decision.do === 'wait') return;
    if (decision.do === 'transfer-leadership') {
      this.#transfer(decision.to);
      return;
    }
    this.#acting = true;
    void this.#act(decision)
      .then(() => setImmediate(() => this.tick()))
      // The next tick retries. An immediate retry would be a busy loop while raft refuses it.
      .catch((error: unknown) =>
        this.#deps.log.warn(
          { error: String(error), do: decision.do },
          'cannot write to the cluster log',
        ),
      )
      .finally(() => {
        this.#acting = false;
      });
  }

  #unlessSiteWaits(decision: LeaderDecision): LeaderDecision {
    const { site, recovered } = this.#deps;
    const waits =
      (decision.do === 'found' && site?.founding(recovered !== null) === 'wait') ||
      (decision.do === 'elect' && site?.mayElect() === false);
    if (!waits) return decision;
    const message =
      'asking the other site before this one becomes writable; a new cluster starts without its answer only in term 1';
    return { do: 'wait', reason: 'WaitingForOtherSite', message };
  }

  /** A leader must not mistake its own stall for the silence of others. Elections continue. */
  #isBlind(): boolean {
    const { phase } = this.#deps.cluster.state;
    return (
      (phase === 'open' || phase === 'elected') &&
      this.#deps.clock.monotonicMs() < this.#blindUntilMs
    );
  }

  #noteStall(now: number): void {
    if (now - this.#tickedAtMs > STALL_MS) this.#blindUntilMs = now + BLIND_MS;
    this.#isolation.noteRunning(now, COORDINATION_TIMES.silenceMs);
    this.#tickedAtMs = now;
  }

  /** Returns the longest silence of a voter. */
  #noteIsolation(connections: RaftStatus['peers']): number {
    const { cluster, clock, config, health } = this.#deps;
    const now = clock.monotonicMs();
    const silences = cluster.state.config.voters.map((name) => {
      if (name === config.member) return 0;
      const raftId = config.peers.find((it) => it.name === name)?.raftId;
      const raftMs = connections.find(({ id }) => id === raftId)?.lastActiveAgoMs;
      const heardAtMs = health.of(name)?.heardAtMs ?? Number.NEGATIVE_INFINITY;
      return Math.min(raftMs ?? Number.POSITIVE_INFINITY, now - heardAtMs);
    });
    this.#isolation.note(now, silences, COORDINATION_TIMES.silenceMs);
    return Math.max(0, ...silences);
  }

  #stopLeading(): void {
    this.#leaderSinceMs = null;
    this.#endCollection();
    this.#lastDecision = { do: 'wait', reason: 'NotLeader', message: '' };
  }

  #endCollection(): void {
    this.#collection?.abort.abort();
    this.#collection = null;
    this.#choosableSinceMs = null;
  }

  #view(): LeaderView {
    const { cluster, clock, config, health } = this.#deps;
    const now = clock.monotonicMs();
    for (const name of cluster.state.config.voters) {
      const report = health.of(name);
      // Use the time of the report, because the member may have died since.
      if (report?.health.clones) this.#clonedAtMs = Math.max(this.#clonedAtMs, report.heardAtMs);
    }
    const elected = health.of(currentPrimaryTerm(cluster.state)?.primary ?? '');
    if (elected !== null && isPromotionProgressing(elected.health))
      this.#progressedAtMs = elected.heardAtMs;
    const promises = this.#collection?.fresh(now) ?? [];
    const choosable =
      promises.length > 0 && choosePrimary(cluster.state, promises).kind === 'elect';
    this.#choosableSinceMs = choosable ? (this.#choosableSinceMs ?? now) : null;
    return {
      self: config.member,
      state: cluster.state,
      leaderForMs: now - (this.#leaderSinceMs ?? now),
      reconnectedForMs: this.#isolation.reconnectedForMs(now),
      phaseForMs: cluster.phaseForMs,
      noCloneForMs: now - this.#clonedAtMs,
      noProgressForMs: now - this.#progressedAtMs,
      choosableForMs: this.#choosableSinceMs === null ? null : now - this.#choosableSinceMs,
      members: this.#sights(now),
      promises,
      unopenedEpochs: cluster.unopenedEpochs,
      founding: { clusterId: config.clusterId, voters: config.peers.map((p) => p.name) },
      failover: config.failover,
      maxCatchUpMs: config.flowControl?.maxCatchUpMs,
      election: config.election,
    };
  }

  #sights(now: number): ReadonlyMap<string, MemberObservation> {
    const { raft, config, health, cluster } = this.#deps;
    const connections = new Map(raft.status().peers.map((p) => [p.id, p]));
    return new Map(
      config.peers.map((peer) => {
        const report = health.of(peer.name);
        const connection = connections.get(peer.raftId);
        const own = peer.name === config.member;
        const raftSilence = own ? 0 : (connection?.lastActiveAgoMs ?? Number.POSITIVE_INFINITY);
        return [
          peer.name,
          {
            health: report?.health ?? null,
            reportAgeMs: report === null ? 0 : now - report.heardAtMs,
            silentMs: Math.min(
              raftSilence,
              report === null ? Number.POSITIVE_INFINITY : now - report.heardAtMs,
            ),
            disconnectedMs: own
              ? null
              : health.disconnectedMs(peer.name, connection?.connected ?? false),
            gone: connection?.gone ?? false,
            notServingMs: health.notServingMs(peer.name, cluster.state.epoch),
            ...health.durationsOf(peer.name),
            outageMs: health.outageMs(peer.name, cluster.state.epoch),
            lateMs: Math.max(this.#deps.loop.lateMs, report?.health.lateMs ?? 0),
          },
        ];
      }),
    );
  }

  async #act(
    decision: Exclude<LeaderDecision, { do: 'wait' | 'transfer-leadership' }>,
  ): Promise<void> {
    const { cluster, config, clock, log, recovered } = this.#deps;
    const { epoch } = cluster.state;
    const atMs = clock.unixMs();
    switch (decision.do) {
      case 'found': {
        const site = this.#deps.site?.founding(recovered !== null) ?? null;
        if (site === 'wait') return;
        return await this.#propose({
          kind: 'found',
          clusterId: config.clusterId,
          voters: config.peers.map((p) => p.name),
          ...(recovered === null ? {} : { recovered: { ...recovered, atMs } }),
          ...(site && { site }),
        });
      }
      case 'revoke':
        return await this.#revoke(decision, atMs);
      case 'elect': {
        const { member, uuid, base } = decision.choice;
        const answered = this.#collection?.fresh(clock.monotonicMs()).map((it) => it.member);
        log.info({ epoch, primary: member, answered }, 'choosing the primary');
        return await this.#propose({
          kind: 'elect',
          epoch,
          primary: member,
          uuid,
          base: formatGtidSet(base),
          atMs,
        });
      }
      default:
        return assertNever(decision, 'decision');
    }
  }

  async #revoke(decision: Extract<LeaderDecision, { do: 'revoke' }>, atMs: number): Promise<void> {
    const { cluster, health, file, log } = this.#deps;
    const { epoch } = cluster.state;
    const lastStop = file?.record.clusterStop;
    const openedAtMs = cluster.state.failovers.at(-1)?.openedAtMs ?? 0;
    const isStopped = lastStop?.epoch === epoch && lastStop.atMs >= openedAtMs;
    const stop = isStopped ? lastStop : clusterStopOf(cluster.state, health, atMs);
    const { reason, faster } = decision;
    const cause = stop ? STOPPED : decision.cause;
    const outageMs = health.outageMs(currentPrimaryTerm(cluster.state)?.primary ?? '', epoch);
    // The first election of a cluster is not a failover.
    log[epoch === 0 || stop ? 'info' : 'warn']({ epoch: epoch + 1, cause }, 'starting an election');
    await this.#propose({
      kind: 'revoke',
      epoch: epoch + 1,
      cause,
      ...(reason && { reason }),
      ...(faster && { faster }),
      planned: null,
      noticedAtMs: stop?.atMs ?? atMs - Math.round(Math.max(decision.noticedAgoMs, outageMs)),
      atMs,
      ...(stop && { steps: [{ name: 'stopped', atMs: stop.atMs }] }),
    });
  }

  /** The transfer is not awaited, because a failure of its target must be handled at once. */
  #transfer(to: string): void {
    const { clock, config, raft, log } = this.#deps;
    const now = clock.monotonicMs();
    const peer = config.peers.find((p) => p.name === to);
    if (peer === undefined || now - this.#transferredAtMs < 2_000) return;
    this.#transferredAtMs = now;
    raft
      .transferLeadership(peer.raftId, { timeoutMs: 1_000 })
      .catch((error: unknown) => log.debug({ to, error: String(error) }, 'raft transfer failed'));
  }

  async #propose(entry: ClusterEntry): Promise<void> {
    await this.#deps.cluster.propose(entry, { timeoutMs: PROPOSE_TIMEOUT_MS });
  }

  #collect(epoch: number): void {
    if (this.#collection?.epoch !== epoch) {
      this.#endCollection();
      this.#collection = new PromiseCollection(epoch, this.#deps, () => this.tick());
    }
    this.#collection.ask();
  }
}
