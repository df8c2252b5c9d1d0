import type { ClientFinding } from '@radondb/agent-client/activity';
import type { Condition, MysqlCluster } from '@radondb/api';
import { CLUSTER_CONDITIONS, needsAttention } from '@radondb/api/status';

const ORDER = Object.keys(CLUSTER_CONDITIONS);
/** While writes are not accepted, these only repeat the cause that Available gives. */
const CONSEQUENCES = ['VotersMissing', 'NotFollowing'];

/** The conditions that `status` and `doctor` show, most telling first, unless a finding explains them. */
export function abnormalConditions(
  { status }: MysqlCluster,
  findings: readonly ClientFinding[] = [],
): readonly Condition[] {
  const isDown = status?.conditions?.some((it) => it.type === 'Available' && needsAttention(it));
  const told = [...findings.flatMap(({ explains }) => explains), ...(isDown ? CONSEQUENCES : [])];
  const rank = ({ type }: Condition): number =>
    ORDER.includes(type) ? ORDER.indexOf(type) : ORDER.length;
  return (status?.conditions ?? [])
    .filter((it) => it.type !== 'Reconciling' && needsAttention(it))
    .filter(({ type, reason }) => !told.includes(type) && !told.includes(reason))
    .toSorted((a, b) => rank(a) - rank(b));
}
