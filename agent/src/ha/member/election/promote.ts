/**
 * The promotion of the elected member (I4, I5, I6): apply the relay log, verify the GTID set,
 * enable semi-sync (I1), become writable behind offline_mode, and write the barrier.
 */

import {
  containsGtids,
  countGtids,
  formatGtidSet,
  type GtidSet,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
} from '@radondb/api';
import { everyOne, MAX_TIMER_MS, whileProgressing } from '@radondb/runtime';
import { lastOpened, type PrimaryTerm } from '../../core/cluster-log.ts';
import { isWholeAgain } from '../../core/content.ts';
import type { ServerContent } from '../../ports.ts';
import type { MemberContext, Needs } from '../context.ts';
import { otherVoters } from '../peer-reports.ts';
import { stopThrottling } from '../primary/flow-control.ts';
import { withForceApply } from '../repair/force-apply.ts';
import { cancelRepair } from '../repair/stopped-applier.ts';
import { admitMembers } from '../replication/admit.ts';
import { hasDiskFault, staysReadOnly } from '../roles.ts';
import { seriesField } from '../series.ts';
import type { TimedStep } from '../stopwatch.ts';
import { disconnectClients } from '../supervisor/disconnect-clients.ts';
import { declineForXa } from './lost-xa.ts';
import { awaitAcknowledgers, awaitOtherCandidate, commitBarrier } from './wait-for-replicas.ts';

/** This member cannot open the epoch that it was elected for, so a new election is needed. */
export class EpochRefusedError extends Error {
  override readonly name = 'EpochRefusedError';
  readonly code = 'EPOCH_REFUSED';
}

/**
 * @param afterBarrier runs while mysqld is writable and still closed to clients
 * @throws EpochRefusedError
 */
export async function prepareEpoch(
  context: MemberContext,
  primaryTerm: PrimaryTerm,
  afterBarrier: () => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const { server, file, cluster, clock, primaryState } = context;
  const { epoch } = primaryTerm;
  const steps: TimedStep[] = [];
  const done = (name: string): void => void steps.push({ name, atMs: clock.unixMs() });

  const held = await applyBase(context, primaryTerm, signal);
  await cancelRepair(context);
  done('drained');
  requireElected(context, epoch, signal);
  context.replicaState.stopServing();
  const lost = file.record.amnesiaSinceEpoch;
  // These run concurrently, because each waits for its own disk I/O. All must finish before mysqld
  // becomes writable: its binlog may then have unacknowledged transactions (I8, I9), and a commit
  // that began before semi-sync was enabled would not wait (fact 2).
  await everyOne([
    server.sql.stopApplier().then(() => done('applierStopped')),
    file
      .update({
        inService: epoch,
        lastPrimaryEpoch: epoch,
        // Other members can join from now on, so the raft log must never be bootstrapped again.
        founds: null,
        amnesiaSinceEpoch:
          lost !== null && isWholeAgain(lost, held.executed, primaryTerm) ? null : lost,
        configVersion: Math.max(cluster.state.config.version, file.record.configVersion),
      })
      .then(() => done('recorded')),
    server.sql.configureSource(cluster.state.config.w).then(() => done('semiSync')),
    rotateBinlog(context).then(() => done('binlogBegun')),
  ]);
  primaryState.recordWaitCount(cluster.state.config.w);
  requireElected(context, epoch, signal);
  // This mysqld may have been the primary before, so only an increase of its counter of
  // unacknowledged commits matters (fact 7). Nothing writes yet.
  const before = server.sql.waits();
  // A removed member may still try to connect, if this server was its source.
  const admitted = server.sql
    .allowWrites(staysReadOnly(context))
    .then(async () => await admitMembers(context, cluster.state.config.voters));
  await everyOne([before, admitted]);
  const { unacknowledgedCommits: unacknowledgedBefore } = await before;
  const dropShadows = await server.sql.secureAccounts();
  done('prepared');
  await requireAcknowledgers(context, signal);
  requireElected(context, epoch, signal);
  const barrier = await commitBarrier(context, epoch, barrierDeadlineMs(context), signal);
  if (dropShadows !== null) await commitDrop(context, dropShadows, signal);
  await afterBarrier();
  const { application } = context.credentials;
  const previous = lastOpened(cluster.state);
  if (previous === null) await server.sql.ensureApplicationAccount(application);
  // Restored data has another password. A failure must not block `open`: PrimaryChecks retries.
  else if (previous.barrier === '')
    await server.sql.ensureApplicationAccount(application).catch(() => {});
  const settled = await server.sql.waits();
  if (
    cluster.state.config.w > 0 &&
    (!settled.sourceActive || settled.unacknowledgedCommits > unacknowledgedBefore)
  ) {
    throw new EpochRefusedError('its first transaction was not acknowledged: semi-sync is off');
  }
  done('barrier');
  primaryState.markPrepared({
    epoch,
    generation: server.generation,
    barrier: formatGtidSet(barrier),
    steps,
    unacknowledgedBefore,
  });
}

/**
 * Blocks clients, starts mysqld if necessary, and verifies that it has executed exactly the base (I4).
 * @throws EpochRefusedError
 */
async function applyBase(
  context: MemberContext,
  primaryTerm: PrimaryTerm,
  signal: AbortSignal,
): Promise<ServerContent> {
  const { server } = context;
  const base = parseGtidSet(primaryTerm.base);
  context.replicaState.closeForPromotion();
  if (server.state === 'down') await startAndCheckData(context, base, signal);
  const first = server.sql.content();
  await everyOne([first, disconnectClients(context, 'Promotion', 1_000), stopThrottling(context)]);
  let held = await first;
  if (!containsGtids(held.executed, base)) {
    const { executed } = held;
    const applyAll = (): Promise<void> => drain(context, { base, executed }, signal);
    const unapplied = subtractGtids(base, executed);
    await withForceApply(context, { unapplied, drain: applyAll }, signal);
    held = await server.sql.content();
  }
  if (held.serverUuid !== primaryTerm.uuid) {
    throw new EpochRefusedError(
      `its server_uuid changed from ${primaryTerm.uuid} to ${held.serverUuid} after the election`,
    );
  }
  if (!containsGtids(held.executed, base)) {
    throw new EpochRefusedError(
      `lacks the required transactions ${formatGtidSet(subtractGtids(base, held.executed))}`,
    );
  }
  const unapplied = subtractGtids(held.retrieved, held.executed);
  if (!isEmptyGtids(unapplied)) {
    throw new EpochRefusedError(
      `its relay log has ${formatGtidSet(unapplied)}, which the election did not include`,
    );
  }
  const lacking = await declineForXa(context, { base, epoch: primaryTerm.epoch }, signal);
  if (lacking !== null) throw new EpochRefusedError(lacking);
  return held;
}

/**
 * Waits until `base` is applied, for as long as the applier makes progress. The leader ends the
 * epoch if another member would open sooner.
 * @throws EpochRefusedError
 */
async function drain(
  context: MemberContext,
  { base, executed }: { readonly base: GtidSet; readonly executed: GtidSet },
  signal: AbortSignal,
): Promise<void> {
  const { server, config, work } = context;
  const stallMs = withBackoff(config.times.drainDeadlineMs, context);
  await server.sql.startApplier();
  let remaining = countGtids(subtractGtids(base, executed));
  const isDrained = await work.track('applying the relay log', async (report) => {
    const isProgressing = async (): Promise<boolean> => {
      const before = remaining;
      const seen = await server.sql.observe().catch(() => null);
      if (seen !== null) remaining = countGtids(subtractGtids(base, seen.executed));
      report(`transactions left: ${remaining}`);
      if (hasDiskFault(context)) return false;
      // One ALTER TABLE or one large transaction commits nothing until it ends.
      return remaining < before || (await server.isDiskBusy()) || (await server.sql.isApplying());
    };
    return await whileProgressing({ stallMs, isProgressing, signal }, (limit) =>
      server.sql
        .waitExecuted(base, { deadlineMs: MAX_TIMER_MS, signal: limit })
        .catch((error: unknown) => (limit.aborted ? false : Promise.reject(error))),
    );
  });
  signal.throwIfAborted();
  if (isDrained) return;
  const { applierError } = await server.sql.observe();
  if (applierError !== null) throw new EpochRefusedError(`its applier stopped: ${applierError}`);
  throw new EpochRefusedError(`applied nothing from its relay log for ${stallMs} ms`);
}

async function commitDrop(context: MemberContext, sql: string, signal: AbortSignal): Promise<void> {
  const { server, log } = context;
  log.warn({ statement: sql }, 'dropping accounts with reserved names');
  const deadlineMs = barrierDeadlineMs(context);
  const use = { what: 'drop accounts with reserved names', deadlineMs, signal };
  await server.sql.write(use, (session) => session.execute(sql));
}

/** The target of a switchover has already rotated its binlog within this time. */
const RECENT_ROTATION_MS = 3_000;

/**
 * Speeds up the first acknowledgement, because mysqld reads the newest binlog from its start for
 * each replica that connects. A failure only costs time.
 */
export async function rotateBinlog(
  context: Needs<'clock' | 'log' | 'primaryState' | 'server'>,
): Promise<void> {
  const { server, clock, log, primaryState } = context;
  const nowMs = clock.monotonicMs();
  const { lastRotation } = primaryState;
  if (
    lastRotation?.generation === server.generation &&
    nowMs - lastRotation.atMs < RECENT_ROTATION_MS
  )
    return;
  try {
    await server.sql.rotateBinlog();
    primaryState.recordRotation({ generation: server.generation, atMs: nowMs });
  } catch (error) {
    log.warn({ error: String(error) }, 'cannot rotate the binlog');
  }
}

/**
 * Waits for replicas only if too few are running, one is cloning, or an epoch has failed to open.
 * Otherwise it would only add delay.
 */
async function requireAcknowledgers(context: MemberContext, signal: AbortSignal): Promise<void> {
  const { cluster, health } = context;
  const running = otherVoters(context).filter(
    (it) => !health || health.current(it)?.mysqld === 'up',
  );
  // A failed primary still seems to be running, and a waiting barrier would block the end of a clone.
  const isCloned = otherVoters(context).some((it) => health?.of(it)?.health.clones);
  if (cluster.unopenedEpochs < 2 && running.length >= cluster.state.config.w && !isCloned) return;
  const forMs = barrierDeadlineMs(context);
  if (!(await awaitAcknowledgers(context, forMs, signal)))
    throw new EpochRefusedError('no replica connected to acknowledge its first transaction');
}

async function startAndCheckData(
  context: Needs<'clock' | 'cluster' | 'config' | 'file' | 'peers' | 'supervisor'>,
  base: GtidSet,
  signal: AbortSignal,
): Promise<void> {
  const { file } = context;
  const known = file.record.unsound ?? null;
  await context.supervisor.start('Promotion', signal);
  if ((file.record.unsound ?? null) === known) return;
  // Decline once, in favor of another voter with the base. Without one, this member is re-elected.
  await awaitOtherCandidate(context, { base, forMs: context.config.times.drainDeadlineMs }, signal);
  throw new EpochRefusedError(`its data may be inconsistent: ${file.record.unsound}`);
}

/**
 * Doubles a deadline for each epoch that did not open, in case the agent cannot see the progress.
 * Each abandoned barrier also leaves a void transaction, and so one more member to repair.
 */
function withBackoff(deadlineMs: number, context: Needs<'cluster'>): number {
  return deadlineMs * 2 ** Math.min(Math.max(0, context.cluster.unopenedEpochs - 1), 5);
}

function barrierDeadlineMs(context: Needs<'cluster' | 'config'>): number {
  return withBackoff(context.config.times.barrierDeadlineMs, context);
}

/** Aborts the promotion if its epoch has ended or this member has promised a later one (I3). */
function requireElected(
  context: Needs<'cluster' | 'file'>,
  epoch: number,
  signal: AbortSignal,
): void {
  signal.throwIfAborted();
  const { state } = context.cluster;
  if (context.file.record.promise !== epoch || state.epoch !== epoch || state.phase !== 'elected') {
    throw new EpochRefusedError(`epoch ${epoch} has ended`);
  }
}

/** The member's loop repeats this until `open` is committed or the epoch ends. */
export async function proposeOpen(
  context: Needs<'clock' | 'cluster' | 'primaryState' | 'series'>,
  signal: AbortSignal,
): Promise<void> {
  const { cluster, clock, primaryState } = context;
  const { prepared } = primaryState;
  if (prepared === null) return;
  const entry = {
    kind: 'open' as const,
    epoch: prepared.epoch,
    barrier: prepared.barrier,
    atMs: clock.unixMs(),
    steps: prepared.steps,
    ...(cluster.lacking('no-ops-v1').length === 0 && { readsNoOps: true as const }),
    ...seriesField(context),
  };
  await cluster.propose(entry, { timeoutMs: 1_000, signal });
}

/**
 * Accepts clients only if `open` is committed, the lease is valid, and neither the mysqld process
 * nor the promise has changed since the promotion (I6, I7).
 */
export async function acceptClients(
  context: Needs<'cluster' | 'config' | 'file' | 'findings' | 'lease' | 'primaryState' | 'server'>,
  epoch: number,
): Promise<void> {
  const { server, file, cluster, lease, primaryState } = context;
  const { state } = cluster;
  const isOpen = state.phase === 'open' && state.epoch === epoch && file.record.promise === epoch;
  if (!isOpen || !lease.valid || primaryState.prepared?.generation !== server.generation) return;
  primaryState.expectClients({ epoch, generation: server.generation });
  const isReadOnly = staysReadOnly(context);
  await server.sql.open(isReadOnly);
  primaryState.startServing({ epoch, generation: server.generation }, isReadOnly);
  context.findings.clear('Available');
}
