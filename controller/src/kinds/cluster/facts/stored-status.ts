import type { MysqlClusterStatus } from '@radondb/api';
import type { Observation } from '../observation.ts';

export function storedStatus({ cluster }: Pick<Observation, 'cluster'>): MysqlClusterStatus {
  return (cluster['status'] ?? {}) as MysqlClusterStatus;
}

/** The reason that a condition had before this reconcile. */
export function storedReason(observation: Observation, type: string): string | undefined {
  return storedStatus(observation).conditions?.find((it) => it.type === type)?.reason;
}
