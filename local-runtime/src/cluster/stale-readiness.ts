import type { MysqlCluster } from '@radondb/api';

/**
 * Removes the Ready and Available conditions, for use until the first member has been polled. The
 * stored status dates from the last shutdown and is usually Ready, so a caller that waits for Ready
 * would return too early.
 */
export function withoutStaleReadiness(cluster: MysqlCluster): MysqlCluster {
  const { status } = cluster;
  if (status?.conditions === undefined) return cluster;
  const conditions = status.conditions.filter(
    ({ type }) => type !== 'Ready' && type !== 'Available',
  );
  return { ...cluster, status: { ...status, conditions } };
}
