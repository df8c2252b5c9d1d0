import type { FailoverRecord } from '../agent-protocol.ts';
import type { FailoverStatus } from '../v1/mysql-cluster.ts';
import { rfc3339 } from './last-failover.ts';
import { withWholeOutages } from './outages.ts';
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
  const best = reports.toSorted((a, b) => b.raft.appliedIndex - a.raft.appliedIndex)[0];
  if (best === undefined || best.failovers.length === 0)
    return previous === undefined ? undefined : [...previous];
  return withWholeOutages(best.failovers)
    .slice(-MAX_LISTED_FAILOVERS)
    .toReversed()
    .map(failoverStatus);
}

/** Converts a record of the cluster log, with step times relative to the start of the outage. */
export function failoverStatus(record: FailoverRecord): FailoverStatus {
  const { epoch, kind, cause, from, to, noticedAtMs, openedAtMs } = record;
  return {
    epoch,
    kind,
    cause,
    noticedAt: rfc3339(noticedAtMs),
    ...(from === null ? {} : { from }),
    ...(to === null ? {} : { to }),
    ...(openedAtMs === null
      ? {}
      : { unavailableMs: Math.max(0, Math.round(openedAtMs - noticedAtMs)) }),
    steps: reachedIn(record).map(({ name, atMs }) => ({
      name,
      afterMs: Math.max(0, tenths(atMs - noticedAtMs)),
    })),
  };
}
