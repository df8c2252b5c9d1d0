import type { MysqlClusterStatus } from '@radondb/api';
import type { ConditionDraft } from '@radondb/api/status';
import type { PlannedEvent } from '../actions.ts';
import type { Observation } from '../observation.ts';

/** What one feature contributes to the status. Its conditions replace those of the same type. */
export interface StatusPart {
  readonly fields: Partial<MysqlClusterStatus>;
  readonly conditions: readonly ConditionDraft[];
  readonly events: readonly PlannedEvent[];
}

export const NO_PART: StatusPart = Object.freeze({ fields: {}, conditions: [], events: [] });

export function storedStatus({ cluster }: Pick<Observation, 'cluster'>): MysqlClusterStatus {
  return (cluster['status'] ?? {}) as MysqlClusterStatus;
}

/** The reason that a condition had before this reconcile. */
export function storedReason(observation: Observation, type: string): string | undefined {
  return storedStatus(observation).conditions?.find((it) => it.type === type)?.reason;
}
