/**
 * Decides whether an elected member that is still preparing makes way for one that is ready
 * now. The next election decides by I4 like any other, so a wrong estimate costs only time. Pure.
 */
import { type MemberHealth, seriesDiffer } from '@radondb/api';
import { failedPromotions, type PrimaryTerm, quorumOf } from './cluster-log.ts';
import { hasCrashedTwice } from './crash-delay.ts';
import type { LeaderView } from './leader-view.ts';
import { isKnownToDiffer } from './roles.ts';
import { stuckPromotion } from './stalled-primary.ts';
import { cautiousDrainMs, holdsAll, RESTART_MS, SIGNIFICANT_MS } from './time-to-open.ts';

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
  { primary, base }: PrimaryTerm,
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
  const candidates = running.filter(({ candidate }) => candidate);
  // Every applier runs during a promotion, so waiting until a member is ready costs no time.
  const ready = candidates.filter(({ backlog }) => backlog?.transactions === 0);
  // A start is expected to take as long again as it has taken so far.
  const isStarting = elected.mysqld === 'starting';
  const remainingMs = isStarting ? phaseForMs : cautiousDrainMs(elected.backlog);
  const faster = ready.find(
    (it) => holdsAll(it, base) && isWorthElecting(it, { elected, remainingMs }, view),
  )?.member;
  if (!isStarting) {
    if (faster === undefined) return null;
    const cause = `${primary} needs about ${Math.round(remainingMs / 1_000)} s to apply its relay log, and ${faster} can take over sooner`;
    return { cause, faster };
  }
  if (running.length < quorumOf(state.config.voters.length)) return null;
  const cause = `${primary} is still starting mysqld, and the other voters can elect a primary without it`;
  if (faster !== undefined) return { cause, faster };
  // A member must have all that the running ones have. It may still lack transactions of the
  // elected one, which would then need a clone.
  const complete = ready.find((it) =>
    candidates.every(
      ({ executed, retrieved }) => holdsAll(it, executed) && holdsAll(it, retrieved),
    ),
  );
  return complete && remainingMs >= RESTART_MS ? { cause, faster: complete.member } : null;
}

function isWorthElecting(
  { member, priority, series }: MemberHealth,
  { elected, remainingMs }: { readonly elected: MemberHealth; readonly remainingMs: number },
  view: LeaderView,
): boolean {
  const { state, election } = view;
  // The election after an overtake is final. Otherwise slow members could take turns.
  if (state.revoke?.faster !== undefined) return false;
  if ((priority ?? 0) < 0 || hasCrashedTwice(member, view)) return false;
  // A stopped member may have been elected because the running ones are unsuitable.
  const isDoubtful = priority === undefined || failedPromotions(state, member) > 0;
  const isSecondChoice =
    election?.nonPromotable.includes(member) === true ||
    seriesDiffer(series, state.series ?? elected.series) ||
    (isDoubtful && elected.mysqld === 'starting');
  return remainingMs > (isSecondChoice ? RESTART_MS : SIGNIFICANT_MS);
}
