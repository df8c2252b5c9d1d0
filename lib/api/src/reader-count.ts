import type { MysqlCluster } from './v1/mysql-cluster.ts';

/** How many readers a cluster should have. With autoscaling, the controller decides that. */
export function readerCount({ spec: { readers }, status }: MysqlCluster): number {
  return (readers?.autoscale && status?.autoscale?.readers) ?? readers?.replicas ?? 0;
}
