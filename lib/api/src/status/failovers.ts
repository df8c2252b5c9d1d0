import type { FailoverRecord, MemberReport } from '../agent-protocol.ts';
import type { FailoverStatus, MysqlClusterStatus } from '../v1/mysql-cluster.ts';
import { rfc3339 } from './last-failover.ts';
import { kindOf, unavailableMs, withWholeOutages } from './outages.ts';
import { reachedIn } from './reached.ts';
import type { ClusterView } from './view.ts';

const MAX_LISTED_FAILOVERS = 10;
/** Keeps one decimal place, because a step can take less than a millisecond. */
const tenths = (ms: number): number => Math.round(ms * 10) / 10;

/**
 * The latest changes of primary, newest first, from the member with the most advanced log. Returns
 * `previous` if no member answers.
 */
export function recentFailovers(
  view: ClusterView,
  previous: readonly FailoverStatus[] | undefined,
): FailoverStatus[] | undefined {
  const reports = [...view.members.values()].filter((report) => report !== null);
  // An agent of 0.6.0 applies the same log, but never learns when writes became stable.
  const knowsGaps = (it: MemberReport): number => Number(it.interruptions !== undefined);
  const epochOf = (it: MemberReport): number => it.failovers.at(-1)?.epoch ?? 0;
  const best = reports.toSorted(
    (a, b) =>
      epochOf(b) - epochOf(a) ||
      knowsGaps(b) - knowsGaps(a) ||
      b.raft.appliedIndex - a.raft.appliedIndex,
  )[0];
  if (best === undefined || best.failovers.length === 0)
    return previous === undefined ? undefined : [...previous];
  return withWholeOutages(best.failovers)
    .slice(-MAX_LISTED_FAILOVERS)
    .toReversed()
    .map(failoverStatus);
}

/** Newest first. They are merged, because agents of 0.6.0 pass none on. */
export function interruptionsField(
  view: ClusterView,
  previous: MysqlClusterStatus['interruptions'] = [],
): Pick<MysqlClusterStatus, 'interruptions'> {
  const reported = [...view.members.values()]
    .flatMap((report) => report?.interruptions ?? [])
    .map(({ cause, fromMs, untilMs }) => ({
      at: rfc3339(fromMs),
      cause,
      unavailableMs: untilMs - fromMs,
    }));
  const interruptions = [...reported, ...previous]
    .sort((a, b) => b.at.localeCompare(a.at) || b.unavailableMs - a.unavailableMs)
    .filter((it, index, all) => it.at !== all[index - 1]?.at)
    .slice(0, MAX_LISTED_FAILOVERS);
  return interruptions.length > 0 ? { interruptions } : {};
}

/** Converts a record of the cluster log, with step times relative to the start of the outage. */
export function failoverStatus(record: FailoverRecord): FailoverStatus {
  const { epoch, cause, from, to, noticedAtMs } = record;
  const outageMs = unavailableMs(record);
  return {
    epoch,
    kind: kindOf(record),
    cause,
    noticedAt: rfc3339(noticedAtMs),
    ...(from === null ? {} : { from }),
    ...(to === null ? {} : { to }),
    ...(outageMs === null ? {} : { unavailableMs: outageMs }),
    steps: reachedIn(record).map(({ name, atMs, detail }) => ({
      name,
      ...(detail !== undefined && { detail }),
      afterMs: Math.max(0, tenths(atMs - noticedAtMs)),
    })),
  };
}
