/** Reports a memory limit that has no room for the agent's workers. Pure. */
import { type CompleteMysqlCluster, type Condition, memoryShortage } from '@radondb/api';
import { CONTROLLER_CONDITIONS, CONTROLLER_REASONS } from '../facts/reasons.ts';

export function memoryConditions(
  cluster: CompleteMysqlCluster | null,
  persisted: { readonly defaultsVersion: number } | null,
): readonly Pick<Condition, 'type' | 'status' | 'reason' | 'message'>[] {
  const shortage = cluster && persisted && memoryShortage(cluster.spec, persisted.defaultsVersion);
  if (shortage === null) return [];
  return [
    {
      type: CONTROLLER_CONDITIONS.memoryLow,
      status: 'True',
      reason: CONTROLLER_REASONS.noRoomForWorkers,
      message: `The primary can be OOM-killed once its buffer pool is full, because ${shortage.problem}.`,
    },
  ];
}
