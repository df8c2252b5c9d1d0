/** Checks a complete copy, outside the member's turn, until it replaces the data or is discarded. */
import { parseGtidSet } from '@radondb/api';
import { anySignal, messageOf, pause } from '@radondb/runtime';
import { whyDiscardCopy } from '../../core/clone.ts';
import { currentPrimaryTerm, type PrimaryTerm } from '../../core/cluster-log.ts';
import type { ClonedData } from '../../ports.ts';
import type { MemberContext, Needs } from '../context.ts';
import { reportsOf } from '../peer-reports.ts';
import { recordPeerNoOps } from '../replication/no-ops.ts';
import type { Copy } from './copy.ts';
import { requirePreparedPrimary, requireSubstitutes, whyNotSound } from './preconditions.ts';
import { requireSettled } from './site-seed.ts';

const CHECK_MS = 500;

/**
 * Resolves when the member's loop has allowed the swap (clone.ts).
 * @throws if the copy must be deleted
 */
export async function awaitSwap(
  context: MemberContext,
  copy: Copy,
  data: ClonedData,
  onApproved: () => void,
): Promise<void> {
  copy.data = data;
  copy.stage = 'complete';
  const ended = anySignal(copy.signal, copy.swapping);
  while (!ended.aborted) {
    try {
      copy.approvedIn = await approve(context, copy, data, ended);
      copy.progress = 'the copy is complete';
      onApproved();
    } catch (error) {
      copy.approvedIn = null;
      copy.progress = `the copy is complete, but ${messageOf(error)}`;
    }
    await pause(CHECK_MS, ended);
  }
  copy.signal.throwIfAborted();
}

/** Returns the epoch in which the copy may replace the data. @throws why it may not */
async function approve(
  context: MemberContext,
  copy: Copy,
  { executed }: ClonedData,
  signal: AbortSignal,
): Promise<number> {
  const { cluster, config, file, health, repair } = context;
  if (copy.plan.from === 'site') await recordPeerNoOps(context);
  const current = currentPrimaryTerm(cluster.state);
  const isOpen = cluster.state.phase === 'open';
  if (current?.epoch !== file.record.promise) throw new Error('no primary is available');
  const { primary, epoch } = current;
  if (!isOpen) await requirePreparedPrimary(context, current);
  const heard = primary === config.member ? undefined : health?.of(primary)?.health;
  if (heard !== undefined && (heard.epoch !== epoch || heard.executed === ''))
    throw new Error(`${primary} has not yet reported which binlogs it has`);
  const flaw =
    whyDiscardCopy(executed, current, parseGtidSet(heard?.purged ?? '')) ??
    (await whyDistrustDonor(context, copy, current));
  if (copy.survivesEpochs) requireSettled(context, executed, flaw !== null);
  if (flaw !== null) copy.abort(flaw);
  signal.throwIfAborted();
  if (!needsSubstitutes(context, copy)) return epoch;
  try {
    if (!isOpen) throw new Error(`${primary} is being promoted`);
    await requireSubstitutes(context, primary, signal);
  } catch (error) {
    // If the old data then proves unusable, I13 no longer applies.
    if (!signal.aborted) repair.useOldData();
    throw error;
  }
  return epoch;
}

/** A replica can be found to differ from the primary while it is being copied. */
export async function whyDistrustDonor(
  context: Needs<'config' | 'otherSite' | 'peers'>,
  { plan: { donor, from }, siteDonor, signal }: Copy,
  { primary }: PrimaryTerm,
): Promise<string | null> {
  if (siteDonor !== null) {
    const distrusted = await context.otherSite.link?.seeds?.distrusted(signal);
    return distrusted?.includes(siteDonor) ? `the rows of ${siteDonor} may be wrong` : null;
  }
  if (from !== 'replica' || donor === primary) return null;
  if (context.config.election?.differing?.includes(donor))
    return `the rows of ${donor} differ from those of the primary`;
  const [report = null] = await reportsOf(context, [donor]);
  return whyNotSound(report);
}

/** Whether I13 applies: the old data can acknowledge, and enough voters exist to take its place. */
function needsSubstitutes(
  { cluster, repair, server, supervisor }: Needs<'cluster' | 'repair' | 'server' | 'supervisor'>,
  { plan, usesOldData }: Copy,
): boolean {
  const { voters, w } = cluster.state.config;
  if (voters.length - 2 < w || plan.from === 'site' || !supervisor.hasData) return false;
  if (!usesOldData) return plan.isVoluntary;
  const isUsable = repair.why === null && supervisor.startFailure === null;
  return isUsable && (plan.isVoluntary || server.state === 'up');
}
