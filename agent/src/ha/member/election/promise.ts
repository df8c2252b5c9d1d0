/**
 * The promise of an epoch (I3), in this order:
 *
 * 1. Fence: stop serving, and kill mysqld if it was the primary and did not switch over.
 * 2. Sync the promise to disk and, at the same time, stop the receiver and verify that it stopped.
 *    Either may finish first. Storing the promise early is safe, because it only restricts this
 *    member. A slow receiver only delays the answer. If mysqld is unresponsive or the statement is
 *    stuck, kill mysqld, which keeps the relay log.
 * 3. When both are done, read the content and answer. Each answer reads the content again (X2).
 *
 * A start of mysqld finishes first. Until then, the member has no receiver and does not count.
 */

import {
  EMPTY_GTIDS,
  formatGtidSet,
  type GtidSet,
  type PromiseAnswer,
  type PromiseRequest,
  unionGtids,
} from '@radondb/api';
import { lastOpened } from '../../core/cluster-log.ts';
import { beyond } from '../../core/content.ts';
import { isStandby } from '../../core/site.ts';
import { isAmnesiac } from '../../disk/member-file.ts';
import type { MemberContext, Needs } from '../context.ts';
import { liveEpoch } from '../epoch-mark.ts';
import { whyCannotApply } from '../repair/stopped-applier.ts';
import { isManuallyFenced, MANUALLY_FENCED } from '../replica/manual-fence.ts';
import { keepReaders } from '../replica/read-state.ts';
import { ownMemberSince } from '../replication/account.ts';
import { recordNoOps } from '../replication/no-ops.ts';
import { hasDiskFault, refusesLogins } from '../roles.ts';
import { seriesField } from '../series.ts';
import { ownGtids } from '../server-uuids.ts';
import { stopwatch } from '../stopwatch.ts';
import { disconnectClients } from '../supervisor/disconnect-clients.ts';
import { whyLacksXa } from './lost-xa.ts';

const RECEIVER_DEADLINE_MS = 2_500;
/** The election priority of an impaired member. All others have 0 or more. */
const LAST_RESORT = -1;

/** Performs steps 1 and 2. */
export async function makePromise(context: MemberContext, epoch: number): Promise<void> {
  const { server, file, log, supervisor, replicaState, switchoverState, otherSite } = context;
  const took = stopwatch(context.clock);
  keepReaders(context, epoch);
  await fence(context);
  took.done('fenced');
  const switchedOver = liveEpoch(switchoverState.quiesced, server) !== null;
  // If this function fails, the stored promise must not be answered until it has run again.
  replicaState.markReceiverUncertain();
  const durable = file.update(
    switchedOver ? { promise: epoch, inService: null } : { promise: epoch },
  );
  durable.catch(() => undefined);
  // A receiver that waits for an unreachable site would take seconds to stop (fact 9).
  otherSite.link?.closeTunnel();
  const early = disconnectClientsEarly(context);
  if (server.state === 'up' && !(await tryStopReceiver(context)))
    await supervisor.kill('ReceiverDidNotStop', { epoch });
  await supervisor.dropMigrationChannel();
  took.done('receiverStopped');
  await Promise.all([durable, early]);
  enterEpoch(context);
  context.findings.clear('Available');
  took.done('durable');
  log.info({ epoch, tookMs: took.tookMs }, 'stopped replication for the election');
}

function enterEpoch(
  context: Needs<'primaryState' | 'repair' | 'replicaState' | 'supervisor' | 'switchoverState'>,
): void {
  context.replicaState.enterEpoch();
  context.primaryState.enterEpoch();
  context.switchoverState.markQuiesced(null);
  // The cause may be gone, and a former primary starts again only when it is elected (I9).
  context.supervisor.forgetStartFailure();
  // Errant transactions may be valid again if the last elected member wrote nothing (I4).
  context.repair.reset();
}

/**
 * Kills a primary that did not switch over, even if it looks healthy, because its prepared
 * transactions are in no GTID set (X1).
 */
async function fence(
  context: Needs<'file' | 'primaryState' | 'server' | 'supervisor' | 'switchoverState'>,
): Promise<void> {
  const { server, file, supervisor, primaryState, switchoverState } = context;
  primaryState.stopServing();
  const switchedOver = liveEpoch(switchoverState.quiesced, server) !== null;
  if (server.state === 'down') return;
  if (file.record.inService !== null && !switchedOver) await supervisor.kill('FormerPrimary');
}

/**
 * The target of a switchover disconnects its read clients while its receiver stops. Doing so after
 * the election would lengthen the outage, and could disconnect replicas that are logging in. If
 * this fails, the promotion does it.
 */
async function disconnectClientsEarly(
  context: Needs<'cluster' | 'config' | 'log' | 'observed' | 'primaryState' | 'server'>,
): Promise<void> {
  const { server, config, cluster, log } = context;
  if (server.state !== 'up' || cluster.state.revoke?.planned?.to !== config.member) return;
  if (isStandby(cluster.state)) return;
  await disconnectClients(context, 'Promotion', 1_000).catch((error: unknown) =>
    log.debug({ error: String(error) }, 'cannot disconnect clients yet'),
  );
}

async function tryStopReceiver(context: Needs<'log' | 'server'>): Promise<boolean> {
  try {
    return await context.server.sql.stopReceiver(RECEIVER_DEADLINE_MS);
  } catch (error) {
    context.log.warn({ error: String(error) }, 'cannot stop the receiver');
    return false;
  }
}

/** Performs step 3. The caller holds the member's turn, and the promise is on disk. */
export async function answerPromise(
  context: MemberContext,
  request: PromiseRequest,
): Promise<PromiseAnswer> {
  const { file, config, supervisor } = context;
  const held = await readContent(context).catch((error: unknown): never => {
    // The raft leader only sees a missing voter and keeps retrying, so report the cause (I10). A
    // successful answer or a clone clears the finding.
    const message = `${config.member} cannot report its GTID set, so it does not count in the election of epoch ${request.epoch}: ${String(error)}`;
    context.findings.report({
      type: 'Redundant',
      status: 'False',
      reason: 'CannotPromise',
      message,
    });
    throw error;
  });
  context.findings.clear('Redundant');
  await recordLateNoOps(context, held);
  const unable = whyNoCandidate(context);
  const neverOpened = lastOpened(context.cluster.state) === null;
  const memberSince = ownMemberSince(context);
  // If the member has rejoined raft, another disk may have acknowledged writes in its name.
  const isRejoinChecked = memberSince === (file.record.memberSince ?? 0);
  const hasAll = !isAmnesiac(file.record) && (supervisor.hasData || neverOpened);
  const whole = hasAll && isRejoinChecked;
  return {
    member: config.member,
    epoch: request.epoch,
    content: formatGtidSet(held.content),
    executed: formatGtidSet(held.executed),
    purged: formatGtidSet(held.purged),
    serverUuid: held.uuid,
    amnesiac: !whole,
    whole,
    clonedSince: file.record.clonedSince,
    // An emptied disk no longer counts as that of the last primary (I8).
    lastPrimaryEpoch: supervisor.hasData ? file.record.lastPrimaryEpoch : null,
    source: held.source,
    candidate: unable === null,
    reason: unable,
    priority: electionPriority(context),
    memberSince,
    ...seriesField(context),
  };
}

export function electionPriority(context: MemberContext): number {
  const { config, repair } = context;
  if (isLastResort(context) || refusesLogins(context) || hasDiskFault(context) || repair.copy)
    return LAST_RESORT;
  return config.peers.find((p) => p.name === config.member)?.priority ?? 0;
}

/** Records no-ops that the observer has not seen yet. After a failure, the next answer retries. */
async function recordLateNoOps(
  context: Needs<'cluster' | 'file' | 'log' | 'server'>,
  held: HeldContent,
): Promise<void> {
  const last = lastOpened(context.cluster.state);
  if (last === null || context.file.record.inService !== null) return;
  // On a standby, no-ops of the lead and of the active site also arrive by replication.
  const suspect = last.writer ? held.executed : ownGtids(context, held.executed, held.uuid);
  await recordNoOps(context, beyond(suspect, last)).catch((error: unknown) =>
    context.log.warn({ error: String(error) }, 'cannot record no-ops'),
  );
}

/**
 * Whether this member, as the primary, would reject writes, lack rows or exit at once. It remains a
 * candidate, because the others may lack transactions.
 */
function isLastResort({
  file,
  supervisor,
  replicaState,
  switchoverState,
  observed,
}: Needs<'file' | 'observed' | 'replicaState' | 'supervisor' | 'switchoverState'>): boolean {
  const { hasEmptiedTables } = supervisor;
  const isImpaired = Boolean(file.record.unsound) || replicaState.stoppedApplier !== null;
  return (
    observed.space === 'none' || switchoverState.isTerminating || isImpaired || hasEmptiedTables
  );
}

interface HeldContent {
  readonly content: GtidSet;
  readonly executed: GtidSet;
  readonly purged: GtidSet;
  readonly uuid: string;
  readonly source: 'live' | 'files';
}

async function readContent(context: Needs<'server' | 'supervisor' | 'work'>): Promise<HeldContent> {
  const { server, supervisor } = context;
  if (server.state === 'up') {
    try {
      const { executed, retrieved, purged, serverUuid: uuid } = await server.sql.content();
      return { content: unionGtids(executed, retrieved), executed, purged, uuid, source: 'live' };
    } catch (error) {
      // Every retry could hang too, and the election would lack this voter. Use the files instead.
      await supervisor.kill('GtidSetUnreadable', { error: String(error) });
    }
  }
  if (!supervisor.hasData) {
    const none = EMPTY_GTIDS;
    return { content: none, executed: none, purged: none, uuid: '', source: 'files' };
  }
  const disk = await context.work.track('reading the binlog and relay logs', () => server.scan());
  return {
    content: unionGtids(disk.binlog, disk.relayLog),
    executed: disk.binlog,
    purged: disk.purged,
    uuid: disk.serverUuid ?? '',
    source: 'files',
  };
}

export function whyNoCandidate(context: MemberContext): string | null {
  const { cluster, supervisor, repair, primaryState } = context;
  if (isManuallyFenced(context)) return MANUALLY_FENCED;
  // A lead can clone the active site.
  if (!isStandby(cluster.state) || !(cluster.state.site?.writer ?? cluster.state.site?.offered)) {
    if (!supervisor.hasData) return 'no data on this disk';
    if (repair.why !== null) return repair.why;
    if (repair.errant !== null) return `has errant transactions ${repair.errant}`;
  }
  const unstartable = context.series?.whyUnreadable ?? supervisor.startFailure;
  if (unstartable !== null) return unstartable;
  if (primaryState.refused !== null && primaryState.refused.epoch === cluster.state.epoch)
    return primaryState.refused.why;
  return whyLacksXa(context) ?? whyCannotApply(context);
}
