/** How a failover treats a primary that crashes, and one that crashes repeatedly. */
import type { HaSettings } from '@radondb/api/agent-protocol';
import { kindOf } from '@radondb/api/status';
import type { ClusterState } from './cluster-log.ts';

interface Phase {
  readonly state: ClusterState;
  readonly phaseForMs: number;
}

/** A statement that crashes every primary must not move through the members at full speed. */
const REPEATED_WITHIN_MS = 60_000;
const CRASHES_WITHIN_MS = 600_000;

/** The exit has ended the epoch (I9), so waiting saves no session. */
export function crashDelayMs(
  { delayMs, immediateOnCrash }: HaSettings['failover'],
  { state, phaseForMs }: Phase,
): number {
  const last = state.failovers.at(-1);
  const isRepeated = last && kindOf(last) === 'failover' && phaseForMs < REPEATED_WITHIN_MS;
  return immediateOnCrash === true && !isRepeated ? 0 : delayMs;
}

/** Whether the member has failed twice as the open primary in the last ten minutes. */
export function hasCrashedTwice(member: string, { state, phaseForMs }: Phase): boolean {
  const last = state.failovers.at(-1);
  const nowMs = (last?.electedAtMs ?? last?.revokedAtMs ?? 0) + phaseForMs;
  const crashes = state.failovers.filter(
    (it, index) =>
      kindOf(it) === 'failover' &&
      it.from === member &&
      state.failovers[index - 1]?.openedAtMs !== null &&
      nowMs - it.revokedAtMs < CRASHES_WITHIN_MS,
  );
  return crashes.length >= 2;
}
