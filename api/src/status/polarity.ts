import type { Condition } from '../v1/condition.ts';

const HEALTHY_WHEN_TRUE: ReadonlySet<string> = new Set([
  'Ready',
  'Available',
  'Redundant',
  'ReplicationHealthy',
  'ConfigApplied',
]);
const HEALTHY_WHEN_FALSE: ReadonlySet<string> = new Set([
  'Stalled',
  'Reconciling',
  'PendingRestart',
  'Paused',
]);

/**
 * Whether a condition of a cluster is worth showing to the user. A type in neither list is a
 * finding of a member, which exists only while something is wrong, whatever its status.
 */
export function needsAttention({ type, status }: Pick<Condition, 'type' | 'status'>): boolean {
  if (status === 'True') return !HEALTHY_WHEN_TRUE.has(type);
  return status === 'False' && !HEALTHY_WHEN_FALSE.has(type);
}
