/**
 * Replaces this member's data with a clone, after saving any errant transactions. Only the start
 * and the swap take the member's turn (docs/design/clone.md).
 */

import { containsGtids, EMPTY_GTIDS, formatGtidSet, type GtidSet, unionGtids } from '@radondb/api';
import { isNumberingRepair } from '@radondb/api/agent-protocol';
import { aborted, codeOf, messageOf } from '@radondb/runtime';
import { chooseCloneDonor } from '../../core/clone.ts';
import type { PrimaryTerm } from '../../core/cluster-log.ts';
import { beyond } from '../../core/content.ts';
import { mayRewind } from '../../core/site.ts';
import { markUnsound } from '../../disk/unsound.ts';
import { hasMemoryForTwoServers } from '../../mysqld/process/temporary-server.ts';
import type { ReplicationSource } from '../../ports.ts';
import type { MemberContext, Needs } from '../context.ts';
import { otherVoters, reportsOf } from '../peer-reports.ts';
import { sourceOf, upstreamSource } from '../replication/source.ts';
import { whyCannotClone } from '../series.ts';
import { Copy, type CopyPlan } from './copy.ts';
import { awaitSwap } from './copy-checks.ts';
import { freeDiskSpace, isOutOfSpace, recordDataLoss } from './free-disk-space.ts';
import { requirePreparedPrimary } from './preconditions.ts';
import { seedSources } from './site-seed.ts';

interface ReseedReason {
  readonly primaryTerm: PrimaryTerm;
  readonly why: string;
}

/**
 * Starts a copy, swaps in one that has passed its checks, or handles its failure.
 * @param wake called when the copy needs this step again
 */
export async function cloneData(
  context: MemberContext,
  reason: ReseedReason,
  wake: () => void,
  signal: AbortSignal,
): Promise<void> {
  const { cluster, supervisor, repair, replicaState } = context;
  const { copy } = repair;
  const { primaryTerm } = reason;
  if (copy?.stage === 'failed') return await handleFailure(context, copy, primaryTerm, signal);
  if (copy === null && cluster.state.phase !== 'open')
    await requirePreparedPrimary(context, primaryTerm);
  replicaState.stopServing();
  if (copy === null && repair.isVoluntary && !context.observed.hung)
    await supervisor.stopForRebuild();
  else await supervisor.kill('DataReplacement');
  if (copy === null) await startCopy(context, reason, wake, signal);
  else if (copy.approvedIn === primaryTerm.epoch) await swap(context, copy, reason, signal);
}

async function startCopy(
  context: MemberContext,
  reason: ReseedReason,
  wake: () => void,
  signal: AbortSignal,
): Promise<void> {
  const { log, config, clock, repair } = context;
  const { primaryTerm, why } = reason;
  const obstacle = whyCannotClone(context, primaryTerm.primary);
  if (obstacle !== null) throw new Error(obstacle);
  const saved = await keepEvidence(context, reason, signal);
  const { donor, from } = await findDonor(context, primaryTerm);
  const plan = {
    why,
    epoch: primaryTerm.epoch,
    donor,
    from,
    saved,
    isVoluntary: repair.isVoluntary,
    hasMemoryForTwoServers: await hasMemoryForTwoServers(config),
  };
  const primary = await upstreamSource(context, primaryTerm);
  if (primary === null) throw new Error(`this pod has no link to ${donor}`);
  signal.throwIfAborted();
  log.info({ donor, why }, 'clone started');
  const message = `${config.member} is cloning from ${donor} (${why}); no action is required`;
  context.findings.report({ type: 'Redundant', status: 'False', reason: 'Cloning', message });
  const copy = new Copy(plan, clock.monotonicMs());
  repair.beginCopy(copy);
  copy.follow(runCopy(context, copy, primary, wake), wake);
}

async function findDonor(
  context: Needs<'cluster' | 'config' | 'peers' | 'repair' | 'series'>,
  primaryTerm: PrimaryTerm,
): Promise<Pick<CopyPlan, 'donor' | 'from'>> {
  const { cluster, config, repair, series } = context;
  const { primary } = primaryTerm;
  if (primary === config.member) return { donor: `site ${cluster.state.site?.peer}`, from: 'site' };
  // This agent may not have learned yet that the other replicas differ too.
  if (isNumberingRepair(repair.requestId)) return { donor: primary, from: 'primary' };
  const names = otherVoters(context).filter((it) => it !== primary && !repair.failedDonors.has(it));
  const reports = (await reportsOf(context, names)).filter((it) => it !== null);
  const own = { series: series?.program, differing: config.election?.differing ?? [] };
  const donor = chooseCloneDonor(reports, primaryTerm, own);
  return { donor, from: donor === primary ? 'primary' : 'replica' };
}

async function runCopy(
  context: MemberContext,
  copy: Copy,
  primary: ReplicationSource,
  wake: () => void,
): Promise<void> {
  const { server, clock, credentials, work } = context;
  const { donor, from } = copy.plan;
  // Only a primary keeps the members' own accounts up to date, and a promotion disconnects those of
  // readers and joiners. The shared account exists everywhere, and no receiver uses it (X14).
  const source =
    from === 'replica'
      ? { ...sourceOf(context, { primary: donor }), ...credentials.replication }
      : primary;
  const copied = new AbortController();
  // The wait for the swap is no work, or an election would wait for it.
  void work.track(`cloning ${donor}`, () => aborted(copied.signal));
  const cloning = server.clone(source, {
    signal: copy.signal,
    primary,
    isForeign: from === 'site',
    ...seedSources(context, copy),
    beforeSwap: (data) => {
      copied.abort();
      return awaitSwap(context, copy, data, wake);
    },
    onProgress: (progress) => {
      copy.recordProgress(progress, clock.monotonicMs());
      if (progress.isDonorBusy && from === 'replica')
        copy.abort('it is serving another clone or a backup');
    },
  });
  await cloning.finally(() => copied.abort());
}

/** Returns normally if the next attempt can begin at once. */
async function handleFailure(
  context: MemberContext,
  { plan, error, usesOldData, siteDonor }: Copy,
  primaryTerm: PrimaryTerm,
  signal: AbortSignal,
): Promise<void> {
  const { server, supervisor, repair, log } = context;
  const isDonorAtFault = plan.from === 'replica' && !isOutOfSpace(error);
  repair.endCopy(isDonorAtFault ? plan.donor : siteDonor);
  // In these cases the member first finds out again whether its data must be replaced.
  const isOutdated = usesOldData || plan.epoch !== primaryTerm.epoch;
  if (isDonorAtFault || (isOutdated && repair.why === null && supervisor.hasData))
    return log.warn({ donor: plan.donor, error: messageOf(error) }, 'the clone has failed');
  if (!isOutOfSpace(error) || isOutdated) throw error;
  if (supervisor.hasData)
    return await freeDiskSpace(context, { primaryTerm, isSaved: plan.saved !== null }, signal);
  // An interrupted removal may have left files behind.
  await server.removeData();
  throw error;
}

/** mysqld is down. If this fails before `copy.swap`, the copy is kept and the step is repeated. */
async function swap(
  context: MemberContext,
  copy: Copy,
  reason: ReseedReason,
  signal: AbortSignal,
): Promise<void> {
  const { file, log, supervisor, repair } = context;
  const { donor, epoch, saved } = copy.plan;
  const unsound = copy.data?.unsound ?? null;
  if (epoch !== reason.primaryTerm.epoch || copy.usesOldData)
    await keepEvidence(context, reason, signal, saved ?? EMPTY_GTIDS);
  // The checks have continued, and saving the evidence can take long.
  if (copy.approvedIn !== reason.primaryTerm.epoch) return;
  // The member becomes amnesiac only now (I8), unless `freeDiskSpace` has run: an interrupted clone
  // leaves the old data, which may be the only complete copy.
  await recordDataLoss(context, reason.primaryTerm, signal);
  if (unsound !== null) await file.update(markUnsound('clone', unsound));
  try {
    await copy.swap();
    repair.recordClone(context.clock.monotonicMs());
    await supervisor.checkForData();
    await context.series?.refresh();
    // Clear `inService` only now: mysqld must not start on the old files of a former primary (I9).
    const rebuilt = repair.requestId;
    await file.update({
      hadData: true,
      inService: null,
      stoppedAndSynced: true,
      unsound,
      ...(rebuilt === null ? {} : { rebuilt }),
      ...(file.record.outdated === true && { outdated: false }),
    });
  } finally {
    repair.endCopy(null);
  }
  repair.reset();
  supervisor.forgetStartFailure();
  context.findings.clear('Redundant');
  context.findings.clear('RoomForClone');
  log.info({ donor }, 'clone completed');
}

/** Returns the errant transactions that are saved, or null if the disk has no space for them. */
async function keepEvidence(
  context: Needs<'cluster' | 'file' | 'log' | 'server' | 'supervisor'>,
  reason: ReseedReason,
  signal: AbortSignal,
  saved: GtidSet = EMPTY_GTIDS,
): Promise<GtidSet | null> {
  const { server, log, supervisor, file } = context;
  // After a restore, the undo copy has what this member held.
  if (!supervisor.hasData || file.record.outdated === true) return saved;
  try {
    const disk = await server.scan();
    const content = beyond(unionGtids(disk.binlog, disk.relayLog), reason.primaryTerm);
    if (containsGtids(saved, content)) return saved;
    const folder = await server.saveEvidence({
      content,
      // A recovery or a discarded site history rules out a rewind, because it gives up acknowledged writes.
      unacknowledged: mayRewind(context.cluster.state, file.record.inService),
      reason: reason.why,
      epoch: reason.primaryTerm.epoch,
      signal,
    });
    log.warn({ folder, content: formatGtidSet(content) }, 'saved the errant transactions');
    return content;
  } catch (error) {
    signal.throwIfAborted();
    // Unreadable files must not block the clone. If space allows, they are kept until it serves.
    log.warn({ error: String(error) }, 'cannot save the errant transactions as evidence');
    return codeOf(error) === 'ENOSPC' ? null : saved;
  }
}
