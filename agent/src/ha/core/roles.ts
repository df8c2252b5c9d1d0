/** `spec.primary` in an election. It only orders members that are equally safe (I4). Pure. */
import type { ElectionSettings } from '@radondb/api/agent-protocol';
import { type ClusterState, lastOpened } from './cluster-log.ts';
import type { Promised } from './promised.ts';
import { SIGNIFICANT_MS, timeToOpenMs } from './time-to-open.ts';

/** How long the leader waits for other answers before it elects a non-promotable voter. */
export const NON_PROMOTABLE_PATIENCE_MS = 250;

/**
 * Whether a voter is non-promotable and a promotable one can open soon. Otherwise it ranks like any
 * other: a second switchover costs less than a long outage.
 */
export function isAvoided(
  promise: Promised,
  eligible: readonly Promised[],
  election: ElectionSettings | undefined,
): boolean {
  const nonPromotable = election?.nonPromotable ?? [];
  const opensSoon = (other: Promised): boolean =>
    other.live && (timeToOpenMs(other) ?? 0) <= 2 * SIGNIFICANT_MS;
  return (
    nonPromotable.includes(promise.member) &&
    eligible.some((other) => !nonPromotable.includes(other.member) && opensSoon(other))
  );
}

/**
 * Whether a row comparison has found that the member differs. If the last primary differed too, it
 * may have been promoted because it had the right rows, so no member is avoided.
 */
export function isKnownToDiffer(
  member: string,
  state: ClusterState,
  election: ElectionSettings | undefined,
): boolean {
  const differing = election?.differing ?? [];
  return differing.includes(member) && !differing.includes(lastOpened(state)?.primary ?? '');
}
