/**
 * Delays the shutdown of a voter, for a limited time, while too few others can acknowledge commits.
 * If several are terminating, the first by name leaves first. If all are, none waits.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf, timeoutSignal } from '@radondb/runtime';
import { currentPrimaryTerm } from '../../core/cluster-log.ts';
import { isStandby } from '../../core/site.ts';
import type { MemberContext, Needs } from '../context.ts';
import { otherVoters, reportsOf } from '../peer-reports.ts';
import { requireSubstitutes } from '../repair/preconditions.ts';

const POLL_MS = 250;
/** After this many consecutive polls, the other agents are assumed to be gone rather than slow. */
const MAX_UNANSWERED = 8;
const STILL_PRIMARY = 'no other member can take over yet';

/**
 * Resolves when no commit depends on this member, when waiting cannot help, or after `forMs`.
 * `switchoverState.isTerminating` must be set, so that the others no longer rely on this member.
 *
 * @param handOver retried while this member is the primary, because a replica may have caught up
 */
export async function stayWhileNeeded(
  context: MemberContext,
  {
    forMs,
    handOver,
    giveUp = new AbortController(),
  }: {
    readonly forMs: number;
    readonly handOver: () => Promise<void>;
    readonly giveUp?: AbortController;
  },
): Promise<void> {
  const { cluster, config, log } = context;
  const { voters, w } = cluster.state.config;
  const others = otherVoters(context);
  // With two voters, the remaining one cannot commit, however long this one waits.
  if (!voters.includes(config.member) || others.length <= w) return;
  const signal = timeoutSignal(forMs, giveUp.signal);
  let unanswered = 0;
  const poll = async (): Promise<void> => {
    const stays = await anyVoterRemains(context, others);
    unanswered = stays === null ? unanswered + 1 : 0;
    if (stays === false || unanswered === MAX_UNANSWERED) giveUp.abort();
  };
  using _timer = setInterval(() => void poll(), POLL_MS);
  let isLogged = false;
  while (!signal.aborted) {
    const why = await whyNeeded(context, signal);
    if (why === null) return;
    if (!isLogged && !signal.aborted)
      log.info({ why }, 'delaying shutdown until commits no longer depend on this member');
    isLogged = true;
    if (why === STILL_PRIMARY && !signal.aborted) await handOver();
    await sleep(POLL_MS);
  }
}

/** Returns null if this member is not needed. */
async function whyNeeded(context: MemberContext, signal: AbortSignal): Promise<string | null> {
  const { cluster, config, repair, observed } = context;
  // This member cannot acknowledge, and the cluster may be waiting for its restart.
  const cannotAcknowledge =
    context.findings.has('MysqldStarts') ||
    observed.hung ||
    (repair.isCloning && context.server.state !== 'up');
  if (cannotAcknowledge || cluster.state.phase === 'none' || isStandby(cluster.state)) return null;
  const primary = currentPrimaryTerm(cluster.state)?.primary;
  if (cluster.state.phase !== 'open' || primary === undefined) return 'no primary is available';
  if (primary === config.member) return STILL_PRIMARY;
  try {
    await requireSubstitutes(context, primary, signal);
    return null;
  } catch (error) {
    return messageOf(error);
  }
}

/** Whether any other voter is not terminating, or null if missing answers leave that unknown. */
async function anyVoterRemains(
  context: Needs<'peers'>,
  others: readonly string[],
): Promise<boolean | null> {
  const reports = await reportsOf(context, others);
  if (reports.some((report) => report !== null && report.leaving !== true)) return true;
  return reports.includes(null) ? null : false;
}
