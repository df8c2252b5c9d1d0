import type { Condition, MysqlCluster } from '@radondb/api';
import { CLUSTER_CONDITIONS, needsAttention } from '@radondb/api/status';

const ORDER = Object.keys(CLUSTER_CONDITIONS);

/** The conditions that `status` and `doctor` show, most telling first. */
export function abnormalConditions({ status }: MysqlCluster): readonly Condition[] {
  const rank = ({ type }: Condition): number =>
    ORDER.includes(type) ? ORDER.indexOf(type) : ORDER.length;
  return (status?.conditions ?? [])
    .filter((it) => it.type !== 'Reconciling' && needsAttention(it))
    .toSorted((a, b) => rank(a) - rank(b));
}
