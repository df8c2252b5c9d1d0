/**
 * Starts replication from the primary of an epoch. No relay log is discarded early, and void
 * transactions are not applied (I5).
 */

import {
  EMPTY_GTIDS,
  formatGtidSet,
  type GtidSet,
  isEmptyGtids,
  subtractGtids,
  unionGtids,
} from '@radondb/api';
import { MysqlStatementError } from '@radondb/mysql/client';
import { pause } from '@radondb/runtime';
import { delayOf, type PrimaryTerm } from '../../core/cluster-log.ts';
import { type FollowPlan, lostIn, planFollow } from '../../core/content.ts';
import type { MemberContext, Needs } from '../context.ts';
import { tolerate } from '../repair/errant.ts';
import { confirmNewestEpoch, requirePreparedPrimary } from '../repair/preconditions.ts';
import { ownMemberSince } from '../replication/account.ts';
import { mayAcknowledge, sourceOf, upstreamSource } from '../replication/source.ts';
import { isElectedBehind } from '../roles.ts';
import { disconnectClients } from '../supervisor/disconnect-clients.ts';
import { reopenForReaders, verifyReaders } from './read-state.ts';
import { startOrRequestRepair } from './start.ts';

const RECEIVER_DEADLINE_MS = 2_500;
const TRIM_SLICES = 20;
const TRIM_SLICE_MS = 1_000;
/** The time within which the raft leader learns that a started member is ready. */
const OVERTAKE_MS = 1_500;
const DISCONNECT_MS = 1_000;
const STATUS_MS = 1_000;
const ER_REPLICA_AM_INIT_REPOSITORY = 1872;

type TrimPlan = Extract<FollowPlan, { kind: 'trim' }>;

export async function followPrimary(
  context: MemberContext,
  primaryTerm: PrimaryTerm,
  signal: AbortSignal,
): Promise<void> {
  try {
    await startReplication(context, primaryTerm, signal);
  } catch (error) {
    if (!(error instanceof MysqlStatementError) || error.errno !== ER_REPLICA_AM_INIT_REPOSITORY)
      throw error;
    await discardUnreadableRelayLog(context, primaryTerm, signal);
    await startReplication(context, primaryTerm, signal);
  }
}

/** Its content is unknown, so the member is amnesiac until the primary has sent it again (I8). */
async function discardUnreadableRelayLog(
  context: Needs<'cluster' | 'config' | 'file' | 'log' | 'peers' | 'server'>,
  primaryTerm: PrimaryTerm,
  signal: AbortSignal,
): Promise<void> {
  const { cluster, file, log, server } = context;
  await file.markAmnesiac(file.record.promise);
  if (cluster.state.phase !== 'open') await requirePreparedPrimary(context, primaryTerm);
  await confirmNewestEpoch(context, primaryTerm.epoch, signal);
  log.warn({}, 'mysqld cannot open its relay log; fetching the unapplied transactions again');
  await server.sql.resetReplica();
}

async function startReplication(
  context: MemberContext,
  primaryTerm: PrimaryTerm,
  signal: AbortSignal,
): Promise<void> {
  const { server, file, repair, replicaState, observed } = context;
  repair.recordErrant(null);
  if (server.state === 'down' && !(await startAndAwaitOvertake(context, primaryTerm, signal)))
    return;
  let { plan, superReadOnly } = await planNow(context, primaryTerm);
  if (plan.kind === 'trim') {
    if (!(await server.sql.stopReceiver(RECEIVER_DEADLINE_MS)))
      throw new Error('cannot drop diverged transactions: the receiver did not stop');
    await confirmNewestEpoch(context, primaryTerm.epoch, signal);
    ({ plan, superReadOnly } = await planNow(context, primaryTerm));
  }
  if (plan.kind === 'reseed') return await closeForRepair(context, plan.void_);
  if (plan.kind === 'trim') {
    const after = await trimRelayLog(context, { plan, primaryTerm }, signal);
    if (after.kind === 'reseed') return await closeForRepair(context, after.void_);
  }
  signal.throwIfAborted();
  if (file.record.promise !== primaryTerm.epoch) return;
  const acknowledging = mayAcknowledge(context);
  const { state } = context.cluster;
  const { version } = state.config;
  const delaySeconds = delayOf(state, context.config.member);
  const source = await upstreamSource(context, primaryTerm);
  const isLead = primaryTerm.primary === context.config.member;
  // The binlogs of the active site need not reach back to its first transaction.
  if (isLead && source !== null && isEmptyGtids((await server.sql.content()).executed)) {
    repair.request('NoData', 'it has no data yet');
    return;
  }
  const memberSince = ownMemberSince(context);
  // With a stopped applier, changing the source can discard the relay log. Before `open`, only the
  // elected member may have another copy.
  const isStuck = async (): Promise<boolean> =>
    (observed.observation ?? (await server.sql.observe(STATUS_MS))).applierError !== null;
  if (state.phase !== 'open' && (await isStuck()))
    await requirePreparedPrimary(context, primaryTerm);
  if (source === null) await server.sql.startApplier();
  else if (!superReadOnly && !(await server.sql.denyWrites(1_000)))
    throw new Error('a running statement blocks setting super_read_only');
  else
    await server.sql.follow(source, {
      acknowledge: acknowledging,
      delaySeconds,
      signal,
      onDrop: async (dropped, when) =>
        await recordDroppedRelayLog(context, { dropped, when, primaryTerm }, signal),
    });
  await file.update({
    configVersion: Math.max(version, file.record.configVersion),
  });
  await reopenForReaders(context);
  replicaState.markFollowing({
    epoch: primaryTerm.epoch,
    generation: server.generation,
    acknowledging,
    host: source?.host ?? '',
    memberSince,
    delaySeconds,
  });
  context.findings.clear('Redundant');
}

/**
 * A member that has just started may take over from an elected one with a backlog, and its promise
 * would have to wait for a change of source. Returns false if it requested a repair instead.
 */
async function startAndAwaitOvertake(
  context: MemberContext,
  primaryTerm: PrimaryTerm,
  signal: AbortSignal,
): Promise<boolean> {
  if (!(await startOrRequestRepair(context, primaryTerm, signal))) return false;
  if (isElectedBehind(context)) await pause(OVERTAKE_MS, signal);
  signal.throwIfAborted();
  return true;
}

/** The clone may have to wait for `open`, and no client may read void transactions meanwhile. */
async function closeForRepair(context: MemberContext, void_: GtidSet): Promise<void> {
  context.repair.requestForErrant(void_);
  context.replicaState.stopServing();
  await disconnectClients(context, 'Rebuild', DISCONNECT_MS);
}

async function planNow(
  context: MemberContext,
  primaryTerm: PrimaryTerm,
): Promise<{ readonly plan: FollowPlan; readonly superReadOnly: boolean }> {
  const held = await context.server.sql.content();
  const { executed: kept, retrieved: relayed, superReadOnly } = held;
  verifyReaders(context, unionGtids(kept, relayed), primaryTerm);
  const tolerant = await tolerate(context, primaryTerm, held);
  return { plan: planFollow({ kept, relayed }, tolerant), superReadOnly };
}

/**
 * During a switchover the next primary is known, so a replica that has promised sets its source
 * while the election finishes. The receiver stays stopped (I3). If another member is elected, the
 * source is changed again.
 */
export async function presetSource(
  context: Needs<
    'book' | 'cluster' | 'config' | 'credentials' | 'file' | 'replicaState' | 'server'
  >,
): Promise<void> {
  const { config, cluster, server, file, replicaState } = context;
  const { state } = cluster;
  const planned = state.phase === 'revoked' ? state.revoke?.planned : null;
  const isBystander = planned != null && ![planned.to, planned.from].includes(config.member);
  const isReady = server.state === 'up' && !replicaState.receiverUncertain;
  if (!isBystander || !isReady || file.record.promise !== state.epoch) return;
  await server.sql.aim(sourceOf(context, { primary: planned.to }), () =>
    file.markAmnesiac(file.record.promise),
  );
}

/**
 * Changing the source discards the relay log of an applier that has stopped at an error. The member
 * is amnesiac until the new source has sent it again (I8). The epoch is confirmed only if the relay
 * log has not been discarded yet.
 */
async function recordDroppedRelayLog(
  context: Needs<'cluster' | 'file' | 'log'>,
  drop: {
    readonly dropped: GtidSet;
    readonly when: 'next' | 'done';
    readonly primaryTerm: PrimaryTerm;
  },
  signal: AbortSignal,
): Promise<void> {
  const { file, log } = context;
  const { dropped, when, primaryTerm } = drop;
  if (when === 'next') await confirmNewestEpoch(context, primaryTerm.epoch, signal);
  const since = when === 'next' ? lostIn(dropped, primaryTerm) : file.record.promise;
  await file.markAmnesiac(since);
  const fields = { dropped: formatGtidSet(dropped), epoch: primaryTerm.epoch };
  log.warn(fields, 'the applier stopped with an error; fetching the unapplied transactions again');
}

/**
 * Applies the relay log up to the first void transaction, and drops the rest. If that drops valid
 * transactions, the member first becomes amnesiac (X12). A delayed reader applies nothing early: it
 * has acknowledged nothing, and receives the valid transactions again.
 * @returns a `reseed` plan if the applier had already executed a void transaction
 */
async function trimRelayLog(
  context: MemberContext,
  { plan, primaryTerm }: { readonly plan: TrimPlan; readonly primaryTerm: PrimaryTerm },
  signal: AbortSignal,
): Promise<FollowPlan> {
  const { server, file, log, cluster, config } = context;
  const slices = delayOf(cluster.state, config.member) > 0 ? 0 : TRIM_SLICES;
  const fields = { void: formatGtidSet(plan.void_), epoch: primaryTerm.epoch };
  log.warn(fields, 'dropping diverged transactions from the relay log');
  if (slices === 0) await server.sql.stopApplier();
  // In slices, so that a promise does not wait for a long relay log.
  for (let slice = 0; slice < slices; slice += 1) {
    signal.throwIfAborted();
    if (await server.sql.applyUpTo(plan.void_, TRIM_SLICE_MS, signal)) break;
  }
  signal.throwIfAborted();
  const after = await server.sql.content();
  const tolerant = await tolerate(context, primaryTerm, after);
  const applied = planFollow({ kept: after.executed, relayed: EMPTY_GTIDS }, tolerant);
  if (applied.kind === 'reseed') return applied;
  const forgotten = subtractGtids(plan.mustHold, after.executed);
  if (!isEmptyGtids(forgotten)) {
    // Before `open`, only the elected member may have another copy.
    if (cluster.state.phase !== 'open') await requirePreparedPrimary(context, primaryTerm);
    const since = lostIn(forgotten, primaryTerm);
    await file.markAmnesiac(since);
  }
  await server.sql.resetReplica();
  return applied;
}
