/** What the raft leader adds to a promise, so that time-to-open.ts can compare the members. Pure. */
import type { MemberHealth } from '@radondb/api';
import { drainTimeMs } from '@radondb/api/agent-protocol';
import { hasCrashedTwice } from './crash-delay.ts';
import type { LeaderView } from './leader-view.ts';
import type { Promised } from './promised.ts';
import { isStandby } from './site.ts';
import { hasSlowDisk } from './stalled-primary.ts';
import { RESTART_MS, SIGNIFICANT_MS } from './time-to-open.ts';

export function withEstimates(promise: Promised, view: LeaderView): Promised {
  const health = view.members.get(promise.member)?.health ?? null;
  return {
    ...promise,
    ...(health?.backlog && { catchUpMs: drainTimeMs(health.backlog) }),
    ...(health !== null && hasSlowDisk(health) && { hasSlowDisk: true }),
    restartMs: restartTimeMs(health, view),
    hasCrashedTwice: hasCrashedTwice(promise.member, view),
  };
}

/**
 * The last start, plus an allowance for crash recovery. If the start takes longer, a replica that
 * has applied its backlog takes over (overtake.ts). A backlog within `maxCatchUp` never loses to it.
 */
function restartTimeMs(
  health: MemberHealth | null,
  { state, maxCatchUpMs = 0 }: LeaderView,
): number {
  // A restart does not repair what made a running primary useless, and a lead opens with a backlog.
  const isOfUse = state.revoke?.reason === undefined && !isStandby(state);
  const startMs = health !== null && isOfUse && !hasSlowDisk(health) ? health.startMs : undefined;
  return Math.max(maxCatchUpMs, startMs === undefined ? RESTART_MS : startMs + SIGNIFICANT_MS);
}
