/** What the agent reports about itself: the member report, the probes and the metrics. */
import type { MemberReport } from '@radondb/api';
import type { LinkReport } from '@radondb/api/agent-protocol';
import type { RouteSource } from '@radondb/proxy';
import type { TaskStatus } from '@radondb/runtime';
import type { Probes } from '@radondb/runtime/probes';
import type { AgentMetrics } from '../../../metrics/agent-metrics.ts';
import { ServerMetrics } from '../../../metrics/server-metrics.ts';
import type { EventLoopMonitor } from '../../cluster/event-loop.ts';
import { crashDelayMs } from '../../core/crash-delay.ts';
import { mysqldLayout } from '../../mysqld/layout.ts';
import type { RaftNode } from '../../ports.ts';
import type { Proxies } from '../../proxy/proxies.ts';
import type { Settings } from '../../settings/settings.ts';
import { createSiteMetrics } from '../../sites/metrics.ts';
import type { Needs } from '../context.ts';
import type { Member } from '../member.ts';
import { excessLagOf, limitLag } from '../replica/lag.ts';
import { writeServiceWait } from '../replica/read-access.ts';
import { readStateOf } from '../replica/read-state.ts';
import type { SiteContext } from '../site/state.ts';
import { describeMember, isDraining, isReadable } from './describe.ts';

export interface MonitorParts {
  readonly context: SiteContext;
  readonly member: Member;
  readonly raft: RaftNode;
  readonly routes: RouteSource;
  readonly loop: EventLoopMonitor;
  readonly metrics: AgentMetrics;
  readonly settings: Settings | undefined;
  tasks(): readonly TaskStatus[];
  /** Fields from outside the member. Their findings are added to the other findings. */
  reported(): Partial<MemberReport>;
  updateMetrics(report: MemberReport): void;
  proxies(): Proxies | null;
  link?(): LinkReport | undefined;
}

export class Monitor implements Probes {
  readonly #parts: MonitorParts;
  readonly #startedAtMs: number;
  readonly #serverMetrics: ServerMetrics;
  readonly #updateSiteMetrics: (report: MemberReport) => void;
  #leaderChanges = 0;

  constructor(parts: MonitorParts) {
    this.#parts = parts;
    this.#startedAtMs = parts.context.clock.unixMs();
    const { config, log, server } = parts.context;
    const sql = () => (canAnswer(parts.context) ? server.sql : null);
    this.#serverMetrics = new ServerMetrics({
      config,
      log,
      sql,
      dataFolder: mysqldLayout(config.directory).data,
    });
    this.#updateSiteMetrics = createSiteMetrics(parts.metrics.registry);
    parts.raft.watch(({ type }) => {
      if (type === 'leadership') this.#leaderChanges += 1;
    });
  }

  async report(): Promise<MemberReport> {
    const { context, member, raft, routes, settings } = this.#parts;
    const { server, config, observed } = context;
    if (canAnswer(context)) {
      // Callers compare GTID sets, so read them again. A slow server is reported as last seen.
      observed.record(await server.sql.observe(500).catch(() => observed.observation));
      limitLag(context);
    }
    const link = this.#parts.link?.();
    const own = describeMember(context, member, {
      raftId: config.raftId,
      raft: raft.status(),
      route: routes.current(),
      startedAtMs: this.#startedAtMs,
      eventLoopDelayP99Ms: this.#parts.loop.p99Ms(),
      rssBytes: process.memoryUsage.rss(),
    });
    const reported = this.#parts.reported();
    const report = {
      ...own,
      crashDelayMs: crashDelayMs(config.failover, context.cluster),
      ...reported,
      ...(link && { link }),
      ...(own.draining && { proxyConnections: await this.#proxyConnections() }),
    };
    const findings = [...own.findings, ...(reported.findings ?? [])];
    if (settings === undefined) return { ...report, findings };
    const { restartRevision, revision } = settings;
    findings.push(...settings.findings);
    const siteSettings = settings.sites ?? null;
    const online = { restartRevision, configRevision: revision };
    const revisions = { ...online, online };
    return { ...report, findings, ...revisions, siteSettings };
  }

  async #proxyConnections(): Promise<number> {
    const counters = await this.#parts.proxies()?.counters();
    return counters ? counters.primary.active + counters.replicas.active : 0;
  }

  health(): ReturnType<Probes['health']> {
    const { context, member } = this.#parts;
    const { server, cluster, primaryState } = context;
    // A former primary has no role label while it waits, so only its proxy gets clients. If its pod
    // became unready, a switchover back to it would leave NAME-primary without an endpoint.
    const isUsed = primaryState.serving !== null || writeServiceWait(context) === 'usual';
    const ready = (isUsed && canAnswer(context)) || this.#servesReads();
    return {
      live: true,
      ready: ready && !isDraining(context) && server.state === 'up' && cluster.caughtUp,
      why: member.why,
    };
  }

  /** The route has a lagging replica only as the fallback. */
  #servesReads(): boolean {
    const { context, routes } = this.#parts;
    const isRouted = routes.current().replicas.some((it) => it.member === context.config.member);
    return isReadable(context) || (isRouted && readStateOf(context) === 'lagging');
  }

  async metrics(): Promise<string> {
    const { context, raft, metrics } = this.#parts;
    const { lease, server, supervisor, repair, primaryState, observed } = context;
    const proxies = await this.#parts.proxies()?.counters();
    const { p50Ms, p99Ms } = raft.status().fsync;
    const report = await this.report();
    this.#updateSiteMetrics(report);
    this.#parts.updateMetrics(report);
    metrics.update(report, {
      leaderChanges: this.#leaderChanges,
      fsyncMs: { p50: p50Ms, p99: p99Ms },
      leaseRemainingMs: lease.valid ? lease.remainingMs : null,
      excessLagMs: excessLagOf(context),
      mysqldRestarts: Math.max(0, server.generation - 1),
      acknowledgedCommits: observed.observation?.semiSync.acknowledgedCommits ?? null,
      unsafeCommits: primaryState.unsafeCommits,
      tasks: this.#parts.tasks(),
      disconnections: context.disconnections.totals,
      kills: supervisor.kills,
      repairs: repair.counts,
      pauses: supervisor.pauses,
      ...(proxies && { proxies }),
    });
    return (await metrics.text()) + (await this.#serverMetrics.text());
  }
}

function canAnswer(context: Needs<'observed' | 'server' | 'supervisor'>): boolean {
  return context.server.state === 'up' && !context.observed.hung && !context.supervisor.isPaused;
}
