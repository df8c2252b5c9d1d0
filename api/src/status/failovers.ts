import type { FailoverRecord } from '../agent-protocol.ts';
import type { FailoverStatus } from '../v1/mysql-cluster.ts';
import { rfc3339 } from './last-failover.ts';
import { withWholeOutages } from './outages.ts';
import { reachedIn } from './reached.ts';
import type { ClusterView } from './view.ts';

/** So many stay in the status. */
const MOST = 10;
/** Milliseconds go with one digit: a step can take less than one. */
const tenths = (ms: number): number => Math.round(ms * 10) / 10;

/** The latest changes of primary, newest first, as the most advanced log tells them; what was known when nobody answers. */
export function recentFailovers(
  view: ClusterView,
  previous: readonly FailoverStatus[] | undefined,
): FailoverStatus[] | undefined {
  const reports = [...view.members.values()].filter((report) => report !== null);
  const best = reports.toSorted((a, b) => b.raft.appliedIndex - a.raft.appliedIndex)[0];
  if (best === undefined || best.failovers.length === 0)
    return previous === undefined ? undefined : [...previous];
  return withWholeOutages(best.failovers).slice(-MOST).toReversed().map(failoverStatus);
}

/** A record of the cluster log as a person reads it: what was reached, and how long after it was noticed. */
export function failoverStatus(record: FailoverRecord): FailoverStatus {
  const { epoch, kind, cause, from, to, noticedAtMs, openedAtMs } = record;
  return {
    ...{ epoch, kind, cause, noticedAt: rfc3339(noticedAtMs) },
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
