/** Decides what a replica offers to read clients while it lags, and during an election. */

import { type GtidSet, isEmptyGtids } from '@radondb/api';
import { delayOf, lastOpened, type PrimaryTerm } from '../../core/cluster-log.ts';
import { beyond } from '../../core/content.ts';
import { PAUSE_LIMITS } from '../../core/pause.ts';
import type { MemberContext, Needs } from '../context.ts';
import { liveEpoch } from '../epoch-mark.ts';
import { hasDiskFault, isElected, refusesLogins } from '../roles.ts';
import { isFreshEnough, isLagMeasured } from './lag.ts';
import type { KeptReaders } from './state.ts';

/** How long sessions are kept after a promise if no member is elected. */
const UNVERIFIED_MS = 5_000;

/** See "Reads on a replica" in docs/design/states.md. */
export type ReadState = 'serving' | 'lagging' | 'awaiting-election' | 'closed';

export function readStateOf(context: MemberContext): ReadState {
  const { config, cluster, clock, replicaState, observed, otherSite } = context;
  const kept = replicaState.keptReaders;
  if (!hasReaders(context) || observed.hung || context.repair.errant !== null) return 'closed';
  if (refusesLogins(context) || hasDiskFault(context)) return 'closed';
  const restricted = kept && restrictionOf(context, kept);
  if (restricted !== null) return restricted;
  if (delayOf(cluster.state, config.member) > 0) return 'serving';
  // An isolated member may have missed an election that made its transactions void.
  const isIsolated = clock.monotonicMs() - replicaState.epochConfirmedAtMs > PAUSE_LIMITS.keepMs;
  // With fewer voters, every election includes the last primary.
  if (isIsolated && cluster.state.config.voters.length > 2) return 'closed';
  if (isFreshEnough(context)) return 'serving';
  if (isIsolated || otherSite.isTooFarBehind() || !isLagMeasured(context)) return 'closed';
  const isExempt = kept?.wasFresh === true && cluster.state.phase !== 'open';
  return isExempt && config.readFallback !== undefined ? 'serving' : 'lagging';
}

function restrictionOf(context: MemberContext, kept: KeptReaders): ReadState | null {
  if (kept.isClosed || isElected(context) || context.file.record.unsound) return 'closed';
  if (kept.isVerified) return null;
  if (context.clock.monotonicMs() - kept.promisedAtMs > UNVERIFIED_MS) return 'closed';
  return kept.isSwitchover ? null : 'awaiting-election';
}

/** Whether the running mysqld was opened for read clients, in this epoch or an earlier one. */
export function hasReaders({ replicaState, server }: Needs<'replicaState' | 'server'>): boolean {
  return liveEpoch(replicaState.readable ?? replicaState.keptReaders, server) !== null;
}

/** Part of a promise. It runs no statement, so no reader can delay the election. */
export function keepReaders(context: MemberContext, epoch: number): void {
  const { cluster, clock, config, replicaState, server } = context;
  const { revoke } = cluster.state;
  const { readable, keptReaders: earlier } = replicaState;
  const takesPart = revoke?.planned?.to === config.member || revoke?.site !== undefined;
  if (revoke === null || takesPart || !hasReaders(context) || context.repair.errant !== null) {
    replicaState.stopServing();
    return;
  }
  const isNextEpoch = (readable ?? earlier)?.epoch === epoch - 1;
  const isSameElection =
    earlier !== null && (lastOpened(cluster.state)?.epoch ?? 0) < earlier.epoch;
  const detectionMs = Math.max(0, revoke.atMs - revoke.noticedAtMs);
  const isUnverified = earlier?.isVerified === false;
  replicaState.keepReaders({
    epoch,
    generation: server.generation,
    promisedAtMs: isUnverified ? earlier.promisedAtMs : clock.monotonicMs(),
    wasFresh: isSameElection ? earlier.wasFresh : isFreshEnough(context, detectionMs),
    isSwitchover: revoke.planned !== null && isNextEpoch && !isUnverified,
    isVerified: false,
    isClosed: earlier?.isClosed === true,
  });
}

/** @param content includes the relay log, which the applier is still working through */
export function verifyReaders(
  { replicaState }: Needs<'replicaState'>,
  content: GtidSet,
  primaryTerm: PrimaryTerm,
): void {
  const kept = replicaState.keptReaders;
  if (kept?.epoch !== primaryTerm.epoch) return;
  const isValid = isEmptyGtids(beyond(content, primaryTerm));
  replicaState.keepReaders(isValid ? { ...kept, isVerified: true } : null);
}

/** Accepts read clients again after a revoked promotion, once nothing here can be void. */
export async function reopenForReaders(
  context: Needs<'cluster' | 'config' | 'file' | 'replicaState' | 'server'>,
): Promise<void> {
  const { file, replicaState, server } = context;
  const kept = replicaState.keptReaders;
  if (!kept?.isClosed || !kept.isVerified || !hasReaders(context) || isElected(context)) return;
  if (file.record.unsound || file.record.inWriteService === true) return;
  await server.sql.allowReadOnlyClients();
  if (replicaState.keptReaders === kept) replicaState.keepReaders({ ...kept, isClosed: false });
}

/** Every election needs a majority, so none has happened while a majority knows of none. */
export function confirmEpoch(
  context: Needs<'clock' | 'cluster' | 'health' | 'replicaState'>,
): void {
  const { cluster, clock, health, replicaState } = context;
  const { epoch, config } = cluster.state;
  const agreeing = config.voters.filter((it) => (health?.current(it)?.epoch ?? Infinity) <= epoch);
  if (2 * agreeing.length > config.voters.length) replicaState.confirmEpoch(clock.monotonicMs());
}
