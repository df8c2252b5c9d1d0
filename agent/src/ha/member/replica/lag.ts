/**
 * Measures replication lag, and decides whether a replica is current enough to serve reads.
 *
 * - The server's lag is what mysqld reports. It covers only received transactions, so it is zero on
 *   a replica that has received nothing for an hour.
 * - The staleness is the age of the primary's newest report whose GTID set the replica has applied.
 * - The lag, which `lagOf` returns, combines the two.
 */

import { containsGtids, parseGtidSet } from '@radondb/api';
import { currentPrimaryTerm, delayOf } from '../../core/cluster-log.ts';
import { isStandby } from '../../core/site.ts';
import type { MemberContext, Needs } from '../context.ts';
import { isLead, servingEpoch } from '../roles.ts';
import type { PrimaryReport } from './state.ts';

/** Much longer than a restart of the applier. After this, a stopped one means stale reads. */
const MAX_APPLIER_STOP_MS = 10_000;
/** Covers the intervals of health reports and observations. A smaller lag cannot be measured. */
const SAMPLING_MS = 2_000;
/** Reports are kept this fraction of the lag apart, so a lag of a day needs about 300 of them. */
const RESOLUTION = 1 / 32;

/** Updates the staleness. Call it for each new observation. */
export function updateLag(context: MemberContext): void {
  const { clock, replicaState, observed, otherSite } = context;
  const nowMs = clock.monotonicMs();
  const seen = observed.observation;
  if (seen !== null) otherSite.measureLag(seen.executed);
  const recordCurrentAt = (atMs: number): void =>
    replicaState.recordLag(Math.max(atMs, replicaState.upToDateAtMs ?? -Infinity), []);
  if (servingEpoch(context) !== null || isLead(context)) {
    recordCurrentAt(nowMs);
    return;
  }

  const latest = latestReport(context, nowMs);
  const primary = currentPrimaryTerm(context.cluster.state)?.primary;
  const reports = replicaState.primaryReports.filter((report) => report.primary === primary);
  // Without a report, as during a failover, only the server's lag is known.
  if (latest === null && reports.length === 0 && replicates(context)) {
    recordCurrentAt(nowMs - (seen?.lagMs ?? 0));
    return;
  }

  const lastApplied = reports.findLastIndex(
    ({ executed }) => seen !== null && containsGtids(seen.executed, executed),
  );
  const upToDateAtMs = reports[lastApplied]?.atMs ?? replicaState.upToDateAtMs;
  const unapplied = reports.slice(lastApplied + 1);
  const ageMs = (report: PrimaryReport | undefined): number => nowMs - (report?.atMs ?? nowMs);
  const isDue = latest !== null && ageMs(unapplied.at(-1)) >= ageMs(unapplied[0]) * RESOLUTION;
  replicaState.recordLag(upToDateAtMs, isDue ? [...unapplied, latest] : unapplied);
  limitLag(context);
}

/**
 * Limits the server's lag, which compares two machines' clocks, to the staleness, which uses one.
 * Call it for each new observation.
 */
export function limitLag(
  context: Needs<'clock' | 'cluster' | 'health' | 'observed' | 'replicaState'>,
): void {
  const stalenessMs = stalenessOf(context);
  // On a standby, the server's lag includes that of the link, which the lead's reports do not show.
  if (stalenessMs === null || isStandby(context.cluster.state)) return;
  if ((context.observed.observation?.lagMs ?? 0) <= stalenessMs) return;
  if (latestReport(context, context.clock.monotonicMs()) !== null)
    context.observed.replaceLag(stalenessMs);
}

/** Returns null unless a serving primary has reported recently. */
function latestReport(
  { health, cluster }: Needs<'cluster' | 'health'>,
  nowMs: number,
): PrimaryReport | null {
  const primary = currentPrimaryTerm(cluster.state)?.primary;
  const last = primary === undefined ? null : (health?.of(primary) ?? null);
  if (primary === undefined || last === null || last.health.serving === null) return null;
  if (nowMs - last.heardAtMs > SAMPLING_MS) return null;
  return { primary, executed: parseGtidSet(last.health.executed), atMs: last.heardAtMs };
}

/** The lag in milliseconds. Null without a source, or until the replica has caught up once. */
export function lagOf(
  context: Needs<'clock' | 'observed' | 'primaryState' | 'replicaState' | 'server'>,
): number | null {
  const { observed } = context;
  const seen = observed.observation;
  if (seen === null || seen.source === null || servingEpoch(context) !== null)
    return seen?.lagMs ?? null;
  const stalenessMs = stalenessOf(context);
  if (stalenessMs === null) return null;
  // The server reports no lag while all its workers are idle.
  return stalenessMs <= SAMPLING_MS
    ? (seen.lagMs ?? stalenessMs)
    : Math.max(seen.lagMs ?? 0, stalenessMs);
}

/**
 * A lower bound for the lag of a delayed reader beyond its delay; null for other members.
 * `lagOf` is an upper bound, and is unknown until a whole delay has passed since the agent started.
 */
export function excessLagOf({
  cluster,
  config,
  clock,
  replicaState,
  observed,
}: Needs<'clock' | 'cluster' | 'config' | 'observed' | 'replicaState'>): number | null {
  const delayMs = delayOf(cluster.state, config.member) * 1_000;
  const seen = observed.observation;
  if (delayMs === 0 || seen === null) return null;
  const [unapplied] = replicaState.primaryReports;
  const ageMs = unapplied === undefined ? 0 : clock.monotonicMs() - unapplied.atMs;
  return Math.max(delayMs, ageMs, seen.lagMs ?? 0) - delayMs;
}

/**
 * Whether clients that ask for any replica may be sent here.
 * @param agoMs judges the lag as it was so long ago, if nothing has been applied since
 */
export function isFreshEnough(
  context: Needs<
    'clock' | 'config' | 'observed' | 'otherSite' | 'primaryState' | 'replicaState' | 'server'
  >,
  agoMs = 0,
): boolean {
  const { config, observed, otherSite } = context;
  if (otherSite.isTooFarBehind()) return false;
  const stalenessMs = stalenessOf(context);
  const isStale = stalenessMs === null || stalenessMs > MAX_APPLIER_STOP_MS;
  if (isStale && observed.observation?.applierRunning === false) return false;
  const lagMs = lagOf(context) ?? (stalenessMs === null ? Number.POSITIVE_INFINITY : 0);
  return lagMs - agoMs <= (config.maxLagMs ?? Number.POSITIVE_INFINITY);
}

/** False for a moment after the agent has started, when an unknown lag does not mean a large one. */
export function isLagMeasured({ clock, replicaState }: Needs<'clock' | 'replicaState'>): boolean {
  const [unapplied] = replicaState.primaryReports;
  if (replicaState.upToDateAtMs !== null) return true;
  return unapplied !== undefined && clock.monotonicMs() - unapplied.atMs > SAMPLING_MS;
}

function replicates({ observed }: Needs<'observed'>): boolean {
  return observed.observation?.receiver === 'ON' && observed.observation.applierRunning;
}

/** The time since this replica was up to date, or null if it has not been since the agent began. */
function stalenessOf({ clock, replicaState }: Needs<'clock' | 'replicaState'>): number | null {
  const { upToDateAtMs } = replicaState;
  return upToDateAtMs === null ? null : clock.monotonicMs() - upToDateAtMs;
}
