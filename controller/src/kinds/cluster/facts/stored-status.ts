import type { ClusterCondition, MysqlClusterStatus } from '@radondb/api';
import type { ConditionDraft } from '@radondb/api/status';
import { stamped } from '../../stamped.ts';
import type { Observation } from '../observation.ts';

export function storedStatus({ cluster }: Pick<Observation, 'cluster'>): MysqlClusterStatus {
  return (cluster['status'] ?? {}) as MysqlClusterStatus;
}

/** The reason that a condition had before this reconcile. */
export function storedReason(observation: Observation, type: string): string | undefined {
  return storedStatus(observation).conditions?.find((it) => it.type === type)?.reason;
}

/** Keeps the transition time of the stored condition if its status is the same. */
export function stampedFor(observation: Observation, draft: ConditionDraft): ClusterCondition {
  const { cluster, nowMs } = observation;
  return stamped(draft, storedStatus(observation).conditions, cluster.metadata.generation, nowMs);
}

export function withAddedConditions(
  observation: Observation,
  status: MysqlClusterStatus,
  drafts: readonly ConditionDraft[],
): MysqlClusterStatus {
  const added = drafts.map((draft) => stampedFor(observation, draft));
  return { ...status, conditions: [...(status.conditions ?? []), ...added] };
}
