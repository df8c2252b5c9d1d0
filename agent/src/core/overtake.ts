/**
 * Decides whether an elected member that is still preparing makes way for one that would open much
 * sooner. The next election decides by I4 like any other, so a wrong estimate costs only time. Pure.
 */
import type { MemberHealth } from '@radondb/api';
import { type Backlog, drainTimeMs } from '@radondb/api/agent-protocol';
import { failedPromotions, type Primaryship, quorumOf } from './cluster-log.ts';
import { hasCrashedTwice } from './crash-delay.ts';
import type { LeaderView } from './leader-view.ts';
import { isKnownToDiffer } from './roles.ts';
import { stuckPromotion } from './stalled-primary.ts';
import { holdsAll, RESTART_MS, SIGNIFICANT_MS } from './time-to-open.ts';

/** In one outage, a member is replaced at most this often, so that the cluster cannot stay closed. */
const MAX_OVERTAKES = 3;

export interface Overtake {
  readonly cause: string;
  /** The member that the next election prefers and waits for. */
  readonly faster?: string;
}

/** @param voters the reports of the reachable voters */
export function overtake(
  view: LeaderView,
  { primary, base }: Primaryship,
  voters: readonly MemberHealth[],
): Overtake | null {
  const { state, phaseForMs } = view;
  const tries = state.lineage.filter((p) => p.barrier === null && p.primary === primary);
  if (!view.failover.enabled || tries.length > MAX_OVERTAKES || phaseForMs < SIGNIFICANT_MS)
    return null;
  const current = voters.filter(({ epoch }) => epoch === state.epoch);
  const elected = current.find(({ member }) => member === primary);
  if (elected === undefined) return null;
  const stuck = stuckPromotion(view, elected);
  if (stuck !== null) return { cause: stuck };
  const running = current.filter(
    ({ member, mysqld }) => mysqld === 'up' && !isKnownToDiffer(member, state, view.election),
  );
  // The election after an overtake is final. Otherwise slow members could take turns.
  const preferable = running.filter(
    (it) =>
      state.revoke?.faster === undefined &&
      (it.priority ?? 0) >= 0 &&
      !hasCrashedTwice(it.member, view) &&
      holdsAll(it, base),
  );
  if (elected.mysqld === 'starting') return overtakeStart(view, primary, { running, preferable });
  if (elected.backlog === undefined) return null;
  const remainingMs = cautiousDrainMs(elected.backlog);
  const faster = fasterCandidate(remainingMs, preferable);
  if (faster === undefined) return null;
  const cause = `${primary} needs about ${Math.round(remainingMs / 1_000)} s to apply its relay log, and ${faster} can take over sooner`;
  return { cause, faster };
}

/**
 * The start continues, and is expected to take as long again as it has taken so far. A member that
 * lacks transactions of the elected one waits longer, because the elected one would need a clone.
 */
function overtakeStart(
  { state, phaseForMs }: LeaderView,
  primary: string,
  { running, preferable }: Record<'running' | 'preferable', readonly MemberHealth[]>,
): Overtake | null {
  if (running.length < quorumOf(state.config.voters.length)) return null;
  const cause = `${primary} is still starting mysqld, and the other voters can elect a primary without it`;
  const proven = preferable.filter(
    ({ member, priority }) => priority !== undefined && failedPromotions(state, member) === 0,
  );
  const faster = fasterCandidate(phaseForMs, proven);
  if (faster !== undefined) return { cause, faster };
  return phaseForMs >= RESTART_MS && fasterCandidate(phaseForMs, running) ? { cause } : null;
}

/** The member with the least backlog, if it would open much sooner than in `remainingMs`. */
function fasterCandidate(remainingMs: number, others: readonly MemberHealth[]): string | undefined {
  return others
    .flatMap(({ member, backlog, candidate }) =>
      backlog !== undefined && candidate ? { member, ms: cautiousDrainMs(backlog) } : [],
    )
    .toSorted((a, b) => a.ms - b.ms)
    .find(({ ms }) => 2 * ms + SIGNIFICANT_MS < remainingMs)?.member;
}

/**
 * A replica can need many times as long for a statement as the primary did, so a running one is
 * expected to need at least as long again.
 */
function cautiousDrainMs(backlog: Backlog): number {
  return Math.max(drainTimeMs(backlog), backlog.stalledMs);
}
