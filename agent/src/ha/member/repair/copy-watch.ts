/** Before each step, decides whether a copy continues, and whether the old data is needed. */
import type { MemberHealth } from '@radondb/api';
import { currentPrimaryTerm } from '../../core/cluster-log.ts';
import { isStandby, upstreamOf } from '../../core/site.ts';
import type { Needs } from '../context.ts';
import { otherVoters } from '../peer-reports.ts';
import type { Copy } from './copy.ts';

const FRESH_MS = 2_000;
/** A transfer ends after this time without data, depending on what its donor reports. */
const IDLE_MS = { exited: 2_000, silent: 30_000, running: 3_600_000 } as const;
/** How long commits wait for another voter before a copy is given up for them. */
const GIVE_UP_MS = 10_000;

type Context = Needs<
  'clock' | 'cluster' | 'config' | 'file' | 'findings' | 'health' | 'repair' | 'supervisor'
>;

export function watchCopy(context: Context): void {
  const { clock, repair, findings, supervisor, file } = context;
  const { copy } = repair;
  if (copy === null) return;
  const nowMs = clock.monotonicMs();
  const hasData = supervisor.hasData && file.record.outdated !== true;
  const canRunBoth = copy.plan.hasMemoryForTwoServers || copy.stage === 'complete';
  const isNeeded = doCommitsNeedMember(context, canRunBoth ? ['up'] : ['up', 'starting']);
  copy.neededSinceMs = isNeeded ? (copy.neededSinceMs ?? nowMs) : null;
  if (isNeeded && canRunBoth && hasData && copy.stage !== 'failed') repair.useOldData();
  const mustYield =
    !canRunBoth && copy.plan.isVoluntary && nowMs - (copy.neededSinceMs ?? nowMs) > GIVE_UP_MS;
  const obsolete = mustYield
    ? 'commits need this member, and its memory limit is too low to run mysqld beside the clone'
    : whyObsolete(context, copy);
  if (obsolete !== null) {
    repair.cancelCopy(obsolete);
    findings.clear('Redundant');
  } else if (copy.stage === 'transferring') {
    const idleMs = nowMs - copy.progressedAtMs;
    if (idleMs > IDLE_MS[donorState(context, copy)])
      copy.abort(`${copy.plan.donor} has sent no data for ${Math.round(idleMs / 1_000)} s`);
  }
}

function whyObsolete(
  { cluster, config }: Context,
  { plan, stage, survivesEpochs }: Copy,
): string | null {
  const { state } = cluster;
  if (state.epoch === plan.epoch) return null;
  const isForeign = plan.from === 'site';
  // A promise closes the tunnel (D3).
  if (isForeign && stage === 'transferring' && !survivesEpochs)
    return `epoch ${state.epoch} has begun`;
  const lead = currentPrimaryTerm(state)?.primary;
  if (lead !== config.member) return survivesEpochs && lead ? `${lead} was elected` : null;
  const staysLead = isForeign && isStandby(state) && upstreamOf(state) !== null;
  return staysLead ? null : 'this member was elected with its old data';
}

/** Whether fewer than W other replicas have a mysqld in one of `states`. */
function doCommitsNeedMember(context: Context, states: readonly string[]): boolean {
  const { state } = context.cluster;
  const primary = currentPrimaryTerm(state)?.primary;
  const isVoter = state.config.voters.includes(context.config.member);
  if (primary === undefined || !isVoter || isStandby(state) || !context.health) return false;
  const able = otherVoters(context).filter(
    (name) => name !== primary && states.includes(recentHealth(context, name)?.mysqld ?? ''),
  );
  return able.length < state.config.w;
}

/** MySQL itself would try for minutes to reconnect to a donor that has exited. */
function donorState(context: Context, { plan }: Copy): keyof typeof IDLE_MS {
  if (plan.from === 'site') return 'running';
  const mysqld = recentHealth(context, plan.donor)?.mysqld ?? 'hung';
  if (mysqld === 'hung') return 'silent';
  return mysqld === 'up' ? 'running' : 'exited';
}

function recentHealth({ clock, health }: Context, name: string): MemberHealth | undefined {
  const heard = health?.of(name);
  return heard && clock.monotonicMs() - heard.heardAtMs < FRESH_MS ? heard.health : undefined;
}
