/**
 * The agent's Prometheus metrics. Each scrape copies them from the member's report, so they cost
 * nothing between scrapes. prom-client's default metrics are omitted, because they run a garbage
 * collection observer and another event loop monitor.
 */
import type { MemberReport, MysqlReport } from '@radondb/api';
import { DISCONNECTION_CAUSES, type Disconnection, drainTimeMs } from '@radondb/api/agent-protocol';
import { kindOf, unavailableMs } from '@radondb/api/status';
import type { ProxyCounters } from '@radondb/proxy';
import type { TaskStatus } from '@radondb/runtime';
import { Counter, Gauge, Registry } from 'prom-client';
import { METRICS, type MetricKey } from './names.ts';

/** Values that are not in the report. Absent and null values are not exported. */
export interface AgentMetricsExtra {
  readonly leaderChanges?: number;
  /** The fsync latency of the raft log. */
  readonly fsyncMs?: { readonly p50: number; readonly p99: number } | null;
  /** Null without a lease, which only the primary has. */
  readonly leaseRemainingMs?: number | null;
  /** Null unless the member is a delayed reader. */
  readonly excessLagMs?: number | null;
  /** Rpl_semi_sync_source_yes_tx. */
  readonly acknowledgedCommits?: number | null;
  /** Commits that returned OK without an acknowledgement, across restarts of mysqld. */
  readonly unsafeCommits?: number;
  /** Starts of mysqld after the first. */
  readonly mysqldRestarts?: number;
  /** How often the lease of the primary has expired. */
  readonly pauses?: number;
  readonly disconnections?: readonly Omit<Disconnection, 'atMs'>[];
  readonly kills?: ReadonlyMap<string, number>;
  readonly repairs?: ReadonlyMap<string, number>;
  readonly tasks?: readonly TaskStatus[];
  readonly proxies?: { readonly primary: ProxyCounters; readonly replicas: ProxyCounters };
}

export class AgentMetrics {
  readonly registry = new Registry();
  readonly #gauges = new Map<MetricKey, Gauge>();
  readonly #counters = new Map<MetricKey, Counter>();
  /** The epoch of the last failover or switchover that has been counted. */
  #countedEpoch: number | null = null;

  /** Copies the current values. Call it for each scrape, before `text`. */
  update(report: MemberReport, extra: AgentMetricsExtra = {}): void {
    const { log, raft, commitLatencyMs, syncLatencyMs } = report;
    this.#gauge('epoch', log.epoch);
    this.#gauge('promise', report.promise);
    this.#gauge('primary', Number(report.role === 'primary'));
    this.#gauge('open', Number(log.phase === 'open'));
    this.#gauge('fenced', Number(report.fenced));
    this.#gauge('amnesiac', Number(report.amnesiac));
    this.#gauge('errant', Number(report.errant !== null));
    this.#gauge('commitsHang', Number(report.commitsHang === true));
    this.#gauge('commitLatency', commitLatencyMs === undefined ? null : commitLatencyMs / 1_000);
    this.#gauge('syncLatency', syncLatencyMs === undefined ? null : syncLatencyMs / 1_000);
    this.#gauge('voters', log.voters.length);
    this.#gauge('acknowledgementsRequired', log.w);
    this.#gauge('raftTerm', raft.term);
    this.#gauge('raftCommit', raft.commitIndex);
    this.#gauge('raftApplied', raft.appliedIndex);
    this.#gauge('raftLeader', Number(raft.leader === raft.id));
    this.#gauge('rss', report.rssBytes);
    this.#quantiles('eventLoop', [['0.99', report.eventLoopDelayP99Ms]]);
    this.#mysql(report.mysql, report.role);
    this.#flowControl(report);
    this.#findings(report);
    this.#failovers(report);
    this.#extra(extra);
  }

  /** The exposition in Prometheus' text format. */
  text(): Promise<string> {
    return this.registry.metrics();
  }

  #mysql(mysql: MysqlReport | null, role: MemberReport['role']): void {
    this.#gauge('mysqldUp', Number(mysql !== null));
    this.#gauge('connections', mysql?.connections ?? null);
    // A stopped mysqld must not report a lag of 0. The series is removed, which alerts can detect.
    const replica = role === 'replica' ? mysql : null;
    const lagMs = replica?.lagMs ?? null;
    this.#gauge('lag', lagMs === null ? null : lagMs / 1_000);
    this.#gauge('receiver', replica === null ? null : Number(replica.ioRunning));
    this.#gauge('applier', replica === null ? null : Number(replica.sqlRunning));
  }

  #flowControl({ backlog, throttleDelayMs = 0 }: MemberReport): void {
    this.#gauge('backlog', backlog?.transactions ?? null);
    this.#gauge('catchUp', backlog === undefined ? null : drainTimeMs(backlog) / 1_000);
    this.#gauge('throttleDelay', throttleDelayMs / 1_000);
  }

  #findings({ findings }: MemberReport): void {
    const gauge = this.#gaugeOf('finding', ['type', 'reason']);
    gauge.reset();
    for (const { type, reason } of findings) gauge.set({ type, reason }, 1);
  }

  #failovers({ failovers, startedAtMs }: MemberReport): void {
    const ended = failovers.filter((record) => record.openedAtMs !== null);
    const counter = this.#counterOf('failovers', ['kind']);
    if (this.#countedEpoch === null) {
      this.#countedEpoch = 0;
      // All kinds exist from the start, so that the first one is an increase.
      for (const kind of ['bootstrap', 'failover', 'switchover', 'restart'])
        counter.inc({ kind }, 0);
    }
    for (const record of ended) {
      if (record.epoch <= this.#countedEpoch) continue;
      this.#countedEpoch = record.epoch;
      // The previous agent process has counted those that ended before this one started.
      if ((record.openedAtMs ?? 0) >= startedAtMs) counter.inc({ kind: kindOf(record) });
    }
    const gauge = this.#gaugeOf('lastFailover', ['kind']);
    gauge.reset();
    const last = ended.findLast((it) => kindOf(it) !== 'restart');
    if (last !== undefined) gauge.set({ kind: last.kind }, (unavailableMs(last) ?? 0) / 1_000);
  }

  #extra(extra: AgentMetricsExtra): void {
    const { excessLagMs = null } = extra;
    this.#gauge('excessLag', excessLagMs === null ? null : excessLagMs / 1_000);
    this.#total('raftLeaderChanges', extra.leaderChanges ?? null);
    this.#total('acknowledgements', extra.acknowledgedCommits ?? null);
    this.#total('unsafeCommits', extra.unsafeCommits ?? null);
    this.#total('mysqldRestarts', extra.mysqldRestarts ?? null);
    this.#total('pauses', extra.pauses ?? null);
    if (extra.disconnections !== undefined) this.#disconnections(extra.disconnections);
    for (const key of ['kills', 'repairs'] as const) {
      const counter = this.#counterOf(key, ['reason']);
      counter.reset();
      for (const [reason, count] of extra[key] ?? []) counter.inc({ reason }, count);
    }
    const leaseMs = extra.leaseRemainingMs ?? null;
    this.#gauge('lease', leaseMs === null ? null : leaseMs / 1_000);
    const fsync = extra.fsyncMs ?? null;
    if (fsync !== null) {
      this.#quantiles('fsync', [
        ['0.5', fsync.p50],
        ['0.99', fsync.p99],
      ]);
    }
    if (extra.proxies !== undefined) this.#proxies(extra.proxies);
    const taskFailures = this.#counterOf('taskFailures', ['task']);
    taskFailures.reset();
    for (const { name, failures } of extra.tasks ?? []) taskFailures.inc({ task: name }, failures);
  }

  #disconnections(totals: readonly Omit<Disconnection, 'atMs'>[]): void {
    const counter = this.#counterOf('sessionsClosed', ['reason']);
    counter.reset();
    // Every series exists from the start, so that its first value is an increase.
    for (const reason of Object.keys(DISCONNECTION_CAUSES)) counter.inc({ reason }, 0);
    for (const { reason, sessions } of totals) counter.inc({ reason }, sessions);
  }

  #proxies(proxies: Readonly<Record<string, ProxyCounters>>): void {
    const totals = {
      proxyAccepted: 'accepted',
      proxyRefused: 'refused',
      proxyCutOff: 'cutOff',
      proxyMoved: 'moved',
    } as const;
    for (const [key, field] of Object.entries(totals)) {
      const counter = this.#counterOf(key as keyof typeof totals, ['proxy']);
      counter.reset();
      for (const [proxy, counters] of Object.entries(proxies)) {
        counter.inc({ proxy }, counters[field]);
      }
    }
    for (const [proxy, counters] of Object.entries(proxies)) {
      this.#gaugeOf('proxyConnections', ['proxy']).set({ proxy }, counters.active);
      this.#gaugeOf('proxyWaiting', ['proxy']).set({ proxy }, counters.waiting);
    }
  }

  #quantiles(key: MetricKey, values: readonly (readonly [quantile: string, ms: number])[]): void {
    const gauge = this.#gaugeOf(key, ['quantile']);
    for (const [quantile, ms] of values) gauge.set({ quantile }, ms / 1_000);
  }

  /** Null: the series is not exported now. */
  #gauge(key: MetricKey, value: number | null): void {
    const gauge = this.#gaugeOf(key, []);
    if (value === null) gauge.remove();
    else gauge.set(value);
  }

  /** A counter whose total is kept elsewhere. */
  #total(key: MetricKey, total: number | null): void {
    const counter = this.#counterOf(key, []);
    if (total === null) {
      counter.remove();
      return;
    }
    counter.reset();
    counter.inc(total);
  }

  #gaugeOf(key: MetricKey, labelNames: string[]): Gauge {
    return this.#gauges.getOrInsertComputed(key, () => {
      const [name, help] = METRICS[key];
      return new Gauge({ name, help, labelNames, registers: [this.registry] });
    });
  }

  #counterOf(key: MetricKey, labelNames: string[]): Counter {
    return this.#counters.getOrInsertComputed(key, () => {
      const [name, help] = METRICS[key];
      return new Counter({ name, help, labelNames, registers: [this.registry] });
    });
  }
}
