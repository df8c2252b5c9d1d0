/** Sends and answers the control requests between the two sites. */

import { formatGtidSet, parseGtidSet } from '@radondb/api';
import type { SiteAnswer, SiteRequest, SiteStatus } from '@radondb/api/agent-protocol';
import { chooseCloneDonor } from '../../core/clone.ts';
import { currentPrimaryTerm, quorumOf } from '../../core/cluster-log.ts';
import { statusOf } from '../../core/site-status.ts';
import type { Needs } from '../context.ts';
import { reportsOf } from '../peer-reports.ts';
import { whyNotSound } from '../repair/preconditions.ts';
import { ownPolicyGaps } from './policy-gaps.ts';
import type { SiteContext } from './state.ts';

const ASK_MS = 1_500;
const CONFIRM_MS = 1_000;
const HEALTH_VALID_MS = 3_000;
const MAX_WAIT_MS = 30_000;

function ownStatus(context: Needs<'clock' | 'cluster' | 'config' | 'health'>): SiteStatus | null {
  const { cluster, config, health, clock } = context;
  if (!cluster.caughtUp || config.sites === undefined) return null;
  const last = health?.of(currentPrimaryTerm(cluster.state)?.primary ?? '');
  const isValid =
    last?.health.serving === cluster.state.epoch &&
    last.health.executed !== '' &&
    clock.monotonicMs() - last.heardAtMs < HEALTH_VALID_MS;
  const { unconfirmed, older, notAuditing } = ownPolicyGaps(context);
  return {
    ...statusOf(cluster.state, config.sites, isValid ? last.health.executed : null),
    ...(config.comparedSettings && { fixedSettings: config.comparedSettings.fixed }),
    protectsAccounts: cluster.lacking('protected-accounts-v1').length === 0,
    ...(older.length === 0 && { enforcesPolicies: unconfirmed.length === 0 }),
    auditsAccounts: notAuditing.length === 0,
    ...(last?.health.auditsAccounts && { hasAuditedAccounts: true }),
  };
}

/** Also tells the other site this one's status. @throws when it does not answer */
export async function askPeer(
  context: Pick<SiteContext, 'clock' | 'cluster' | 'config' | 'health' | 'otherSite'>,
  signal: AbortSignal,
  awaits?: SiteRequest['awaits'],
): Promise<SiteAnswer> {
  const { link } = context.otherSite;
  if (link === null) throw new Error('this pod has no link to the other site');
  const request = { status: ownStatus(context), ...(awaits && { awaits }) };
  const answer = await link.ask(request, { timeoutMs: ASK_MS + (awaits?.timeoutMs ?? 0), signal });
  context.otherSite.recordStatus(answer.status);
  return answer;
}

/** @throws when this member cannot confirm that its cluster log is current */
export async function answerPeer(
  context: Needs<'clock' | 'cluster' | 'config' | 'health' | 'peers' | 'server'>,
  { awaits, wantsDonor }: SiteRequest,
  signal: AbortSignal,
): Promise<SiteAnswer> {
  const [holds] = await Promise.all([
    awaits !== undefined && majorityExecutes(context, awaits, signal),
    context.cluster.confirm({ timeoutMs: CONFIRM_MS, signal }),
  ]);
  const status = ownStatus(context);
  if (status === null) throw new Error('this member has no cluster log or no spec.sites yet');
  return { status, holds, ...(wantsDonor && (await donorForStandby(context))) };
}

/** At the active site: the healthy replica that a standby may clone. */
async function donorForStandby(
  context: Needs<'cluster' | 'config' | 'peers'>,
): Promise<Pick<SiteAnswer, 'donor' | 'distrusted'>> {
  const { cluster, config } = context;
  const current = currentPrimaryTerm(cluster.state);
  if (current === null) return {};
  const replicas = cluster.state.config.voters.filter((it) => it !== current.primary);
  const reports = (await reportsOf(context, replicas)).filter((it) => it !== null);
  const own = { series: cluster.state.series, differing: config.election?.differing ?? [] };
  const donor = chooseCloneDonor(reports, current, own);
  const unsound = reports.filter((it) => whyNotSound(it) !== null).map((it) => it.member);
  const distrusted = replicas.filter((it) => unsound.includes(it) || own.differing.includes(it));
  return { distrusted, ...(donor !== current.primary && { donor }) };
}

export async function majorityExecutes(
  { cluster, config, peers, server }: Needs<'cluster' | 'config' | 'peers' | 'server'>,
  awaits: NonNullable<SiteRequest['awaits']>,
  signal: AbortSignal,
): Promise<boolean> {
  const { voters } = cluster.state.config;
  const set = parseGtidSet(awaits.gtids);
  const timeoutMs = Math.max(1, Math.round(Math.min(awaits.timeoutMs, MAX_WAIT_MS)));
  const executes = async (name: string): Promise<boolean> => {
    if (name === config.member)
      return await server.sql.waitExecuted(set, { deadlineMs: timeoutMs, signal });
    await peers.applied(name, { executed: formatGtidSet(set), timeoutMs }, { signal });
    return true;
  };
  let missing = quorumOf(voters.length);
  return await new Promise<boolean>((resolve) => {
    const all = voters.map(async (name) => {
      if (await executes(name).catch(() => false)) missing -= 1;
      if (missing === 0) resolve(true);
    });
    void Promise.all(all).then(() => resolve(false));
  });
}
