import type { BootstrapStatus } from '../v1/bootstrap.ts';
import type { LastFailover, MysqlClusterStatus } from '../v1/mysql-cluster.ts';
import { kindOf, unavailableMs, withWholeOutages } from './outages.ts';
import { RESTORED_EPOCH, STORE_EMPTY } from './restore.ts';
import type { ClusterView } from './view.ts';

/** The latest completed failover or switchover that any member reports. */
export function lastFailover(
  view: ClusterView,
  previous: MysqlClusterStatus | undefined | null,
): LastFailover | undefined {
  const best = [...view.members.values()]
    .flatMap((report) => withWholeOutages(report?.failovers ?? []))
    .filter((it) => !['bootstrap', 'restart'].includes(kindOf(it)))
    .flatMap(({ to, openedAtMs, ...it }) =>
      to === null || openedAtMs === null ? [] : { ...it, to, openedAtMs },
    )
    .sort((a, b) => b.epoch - a.epoch || Number(unavailableMs(b)) - Number(unavailableMs(a)))[0];
  if (best === undefined) return previous?.lastFailover;
  const start = best.epoch === RESTORED_EPOCH + 1 ? describeStart(previous?.restore) : null;
  return {
    at: rfc3339(best.openedAtMs),
    ...(best.from === null || start !== null ? {} : { from: best.from }),
    to: best.to,
    cause: start ?? best.cause,
    unavailableMs: unavailableMs(best) ?? 0,
    // An elected primary has every acknowledged write (I4). After a recovery, the loss is unknown.
    ...(best.recovered === true && start === null ? {} : { lostTransactions: 0 }),
  };
}

/** The members log the start from `spec.bootstrap.restore` as a recovery, but it has lost no write. */
function describeStart({ restored, reason }: Partial<BootstrapStatus> = {}): string | null {
  if (restored !== undefined)
    return `the cluster was restored from backup ${restored.backup}, with the data up to ${restored.time}`;
  return reason === STORE_EMPTY
    ? 'the cluster started empty, because the store had nothing to restore'
    : null;
}

export function rfc3339(unixMs: number): string {
  // biome-ignore lint/style/noRestrictedGlobals: writes a given time down, reads no clock
  return new Date(unixMs).toISOString();
}
