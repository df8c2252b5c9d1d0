/** What the status page shows of a cluster of which only the API object is known. Pure. */
import type { FailoverRecord, MysqlCluster } from '@radondb/api';
import type { FailoverStatus } from '@radondb/api/v1';
import type { ClusterView } from '@radondb/local-runtime';

export function kubeView(cluster: MysqlCluster): ClusterView {
  const failovers = (cluster.status?.failovers ?? []).toReversed().map(recordOf);
  return { cluster, members: [], failovers };
}

/** The inverse of `failoverStatus`. */
function recordOf(status: FailoverStatus): FailoverRecord {
  const noticedAtMs = Date.parse(status.noticedAt);
  const steps = status.steps.map(({ afterMs, ...step }) => ({
    ...step,
    atMs: noticedAtMs + afterMs,
  }));
  const reachedAtMs = (name: string): number | null =>
    steps.find((step) => step.name === name)?.atMs ?? null;
  return {
    epoch: status.epoch,
    kind: status.kind === 'restart' ? 'failover' : status.kind,
    cause: status.cause,
    from: status.from ?? null,
    to: status.to ?? null,
    noticedAtMs,
    revokedAtMs: reachedAtMs('revoked') ?? noticedAtMs,
    electedAtMs: reachedAtMs('elected'),
    openedAtMs: reachedAtMs('opened'),
    steps,
  };
}
