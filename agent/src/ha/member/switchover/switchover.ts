/**
 * A switchover, run by the old primary's agent. The target catches up while clients still write.
 * The agent then disconnects them, waits until no commit is in doubt and the target has applied
 * everything, and proposes `revoke`.
 */

import { PeerUnreachableError } from '@radondb/agent-client';
import {
  type AppliedRequest,
  formatGtidSet,
  type GtidSet,
  type MemberReport,
  parseGtidSet,
  type SwitchoverAnswer,
  type SwitchoverRequest,
} from '@radondb/api';
import {
  coldnessOf,
  LONG_TRANSACTION_SECONDS,
  matchesPrimary,
  rankOf,
} from '@radondb/api/agent-protocol';
import { everyOne } from '@radondb/runtime';
import { currentPrimaryTerm, type RevokeEntry } from '../../core/cluster-log.ts';
import type { MemberContext, Needs } from '../context.ts';
import { rotateBinlog } from '../election/promote.ts';
import { otherVoters, reportsOf } from '../peer-reports.ts';
import { recordLastWatermark } from '../primary/watermark.ts';
import { isElected, servingEpoch, staysReadOnly } from '../roles.ts';
import { longDdl } from '../running-ddl.ts';
import { seriesObjections } from '../series.ts';
import type { Stopwatch } from '../stopwatch.ts';
import { drainIdleSessions } from './drain-idle.ts';
import { loginObjections } from './target-logins.ts';
import {
  ATTEMPT_MS,
  disconnectPatiently,
  STALLED_MS,
  waitForProgress,
} from './wait-for-progress.ts';

/** A target that stays behind is accepted with this much lag, for which writes then pause. */
const STEADY_LAG_MS = 5_000;
/** The target's read sessions get half of this time to leave. */
const LAST_ROUND_MS = 10_000;
const WAIT_SLICE_MS = 200;
/** The target has caught up if it applies the primary's current set within this time. */
const CAUGHT_UP_MS = 40;
const ROLE_LAG_MS = 2_000;
const LAGGING_RANK = 3;

/** Why the agent switches over on its own. It has then decided about long transactions too. */
export type Move = Pick<RevokeEntry, 'cause' | 'reason'>;

/** The switchover did not start, was canceled, or did not promote its target. */
export class SwitchoverRefusedError extends Error {
  override readonly name = 'SwitchoverRefusedError';
  readonly code = 'REFUSED';
  readonly details: readonly string[];

  constructor(message: string, details: readonly string[] = []) {
    super(message);
    this.details = details;
  }
}

/**
 * Chooses the target and waits until it has caught up.
 * @param announce publishes this member's health to the proxies
 * @throws SwitchoverRefusedError with all reasons
 */
export async function planSwitchover(
  context: MemberContext,
  request: SwitchoverRequest,
  announce: () => void = () => {},
  move?: Move,
): Promise<string> {
  const { cluster, config } = context;
  if (cluster.state.phase !== 'open' || !isElected(context) || servingEpoch(context) === null)
    throw new SwitchoverRefusedError('this member is not the writable primary');
  const { voters } = cluster.state.config;
  if (request.to !== null && !voters.includes(request.to)) {
    throw new SwitchoverRefusedError(
      `${request.to} is not a voter of this cluster; voters are ${voters.join(', ')}`,
    );
  }
  if (request.to === config.member)
    throw new SwitchoverRefusedError(`${request.to} is already the primary`);
  const others = otherVoters(context);
  if (others.length === 0)
    throw new SwitchoverRefusedError('there is no other voter to switch over to');
  const [problems, reports] = await Promise.all([
    move ? ([] as string[]) : longStatements(context),
    reportsOf(context, others),
  ]);
  const objections = new Map([
    ...seriesObjections(context, reports, request.allowsNewerSeries === true),
    ...(await loginObjections(context, reports, request.to)),
  ]);
  const eligible = reports.filter(
    (r): r is MemberReport =>
      r !== null &&
      !objections.has(r.member) &&
      r.leaving !== true &&
      r.state === 'following' &&
      r.applierStopped === undefined &&
      r.mysql?.ioRunning === true &&
      r.mysql.sqlRunning,
  );
  const names = eligible.map((r) => r.member);
  const objected = [...objections].filter(([name]) => name === (request.to ?? name));
  if (objected.length > 0 && (request.to !== null || names.length === 0))
    problems.push(...objected.map(([name, why]) => `${name} cannot become the primary: ${why}`));
  else if (request.to !== null && !names.includes(request.to)) {
    const seen = reports.find((r) => r?.member === request.to);
    const why = seen?.leaving ? 'it is shutting down' : (seen?.why ?? 'its agent does not answer');
    problems.push(`${request.to} is not in sync: ${why}`);
  } else if (names.length === 0) problems.push('no other voter is in sync: see `radondb status`');
  if (problems.length > 0) throw new SwitchoverRefusedError(problems.join('; '), problems);
  // A role counts only if the member's lag is small enough for it to take over in time.
  const rank = (report: MemberReport): number =>
    lagOf(report) > ROLE_LAG_MS ? LAGGING_RANK : rankOf(config.election, report.member);
  const byLag = (request.to === null ? withSameRows(context, eligible) : eligible).toSorted(
    (a, b) =>
      has(a, 'TablesEmptied') - has(b, 'TablesEmptied') ||
      has(a, 'DiskSlow') - has(b, 'DiskSlow') ||
      rank(a) - rank(b) ||
      coldnessOf(a.warmth) - coldnessOf(b.warmth) ||
      lagOf(a) - lagOf(b),
  );
  const to = request.to ?? byLag[0]?.member ?? others[0] ?? '';
  await drainAndCatchUp(context, to, announce, request.timeoutMs / 2);
  return to;
}

async function drainAndCatchUp(
  context: MemberContext,
  to: string,
  announce: () => void,
  deadlineMs: number,
): Promise<void> {
  let usedMs = 0;
  await drainIdleSessions(context, announce, deadlineMs, async () => {
    usedMs = await catchUpOnce(context, to, context.clock.monotonicMs() + deadlineMs);
  });
  await prepareWhileOpen(context, to, deadlineMs - usedMs);
}

/**
 * Waits until the target has applied the transactions committed so far.
 * @returns the milliseconds that it took
 * @throws SwitchoverRefusedError
 */
async function catchUpOnce(
  context: Needs<'clock' | 'peers' | 'server'>,
  to: string,
  untilMs: number,
): Promise<number> {
  const askedAtMs = context.clock.monotonicMs();
  const { executed } = await context.server.sql.content();
  const hasAll = await appliesAll(context, { to, executed }, untilMs);
  const lagMs = context.clock.monotonicMs() - askedAtMs;
  if (hasAll) return lagMs;
  throw new SwitchoverRefusedError(
    `${to} lags: it has not applied the transactions committed ${Math.round(lagMs)} ms ago; wait until it has caught up (radondb status)`,
  );
}

/** Shorter transactions are rolled back instead, because a few seconds are normal under load. */
export async function longStatements(
  context: Needs<'config' | 'observed' | 'server'>,
): Promise<string[]> {
  const long = [...(await context.server.sql.longTransactions(LONG_TRANSACTION_SECONDS))];
  const ddl = context.config.waitForDDL ? longDdl(context) : null;
  if (ddl !== null && long.every(({ id }) => id !== ddl.connection))
    long.push({ id: ddl.connection, ageSeconds: ddl.seconds, what: 'DDL' });
  return long.map(
    (t) =>
      `connection ${t.id} has been in a ${t.what} for ${Math.round(t.ageSeconds)} s: end it, or wait`,
  );
}

/**
 * If no member matches, a terminating primary accepts any, as a failover would.
 * @throws SwitchoverRefusedError
 */
function withSameRows(
  { config, switchoverState }: Needs<'config' | 'switchoverState'>,
  eligible: readonly MemberReport[],
): readonly MemberReport[] {
  const { differing = [] } = config.election ?? {};
  const matching = eligible.filter((it) => matchesPrimary(differing, config.member, it.member));
  if (matching.length > 0) return matching;
  if (switchoverState.isTerminating) return eligible;
  throw new SwitchoverRefusedError(
    `no available replica is known to have the same rows as ${config.member}: see the condition DataConsistent, or name a member with --to`,
  );
}

/** A sort key: 1 for a member with such a finding. */
function has(report: MemberReport, finding: string): number {
  return report.findings?.some(({ type }) => type === finding) ? 1 : 0;
}

/** A replica that has not caught up once has an unknown lag, and sorts last. */
function lagOf(report: MemberReport): number {
  return report.mysql?.lagMs ?? Number.MAX_SAFE_INTEGER;
}

/**
 * Shortens the outage by working ahead while clients still write: the target applies most of its
 * relay log, and this agent reads the binlog up to its current end.
 * @throws SwitchoverRefusedError
 */
async function prepareWhileOpen(
  context: Needs<'clock' | 'peers' | 'server'>,
  to: string,
  deadlineMs: number,
): Promise<void> {
  const { server, clock } = context;
  const beganAtMs = clock.monotonicMs();
  const untilMs = beganAtMs + deadlineMs;
  await server.sql.isQuiet();
  for (let previousMs = Infinity; ;) {
    const lagMs = await catchUpOnce(context, to, untilMs);
    // Relax the limit over time, because on a busy machine the request alone can exceed it.
    const waitedMs = clock.monotonicMs() - beganAtMs;
    if (lagMs < Math.min(STEADY_LAG_MS, CAUGHT_UP_MS + waitedMs / 20)) break;
    // On a busy disk, the target gets no closer while clients write.
    const isSteady = waitedMs > deadlineMs / 2 && lagMs >= previousMs;
    if (lagMs < STEADY_LAG_MS && (isSteady || waitedMs + 2 * lagMs > deadlineMs)) break;
    previousMs = lagMs;
  }
  const { executed } = await server.sql.content();
  await Promise.all([
    appliesAll(
      context,
      { to, executed, isNext: true },
      Math.min(untilMs, clock.monotonicMs() + LAST_ROUND_MS),
    ),
    server.sql.isQuiet(),
  ]);
}

/**
 * Stops writes, waits for the target, and proposes `revoke`. After a failure, writes resume unless
 * this member has promised the next epoch (X3).
 * @returns the next epoch
 */
export async function handOver(
  context: MemberContext,
  to: string,
  took: Stopwatch,
  move?: Move,
): Promise<number> {
  const { server, cluster, clock, config, switchoverState } = context;
  const { epoch } = cluster.state;
  // The plan was made outside the member's turn, so the epoch may have changed since.
  if (servingEpoch(context) !== epoch)
    throw new SwitchoverRefusedError('this member is no longer the primary');
  try {
    await stopWrites(context, took);
    // If the whole cluster is stopping, the target may never open.
    if (switchoverState.isTerminating) await recordLastWatermark(context);
    await waitForTarget(context, { to, epoch }, (await server.sql.content()).executed);
    took.done('targetHasAll');
    context.log.info({ to, epoch, tookMs: took.tookMs }, 'writes stopped; switching over');
    requireEpoch(context, epoch);
    switchoverState.markQuiesced({ epoch, generation: server.generation });
    const entry = {
      kind: 'revoke' as const,
      epoch: epoch + 1,
      cause: `switchover from ${config.member} to ${to}`,
      ...move,
      planned: { from: config.member, to },
      noticedAtMs: took.beganAtMs,
      atMs: clock.unixMs(),
      steps: took.steps,
    };
    await cluster.propose(entry, { timeoutMs: STALLED_MS });
  } catch (error) {
    await revert(context, epoch);
    throw error;
  }
  return epoch + 1;
}

/** Afterwards no client is connected, no commit is in doubt and nobody can write. */
export async function stopWrites(
  context: Needs<'clock' | 'cluster' | 'file' | 'lease' | 'observed' | 'primaryState' | 'server'>,
  took: Stopwatch,
): Promise<void> {
  const { cluster, primaryState } = context;
  const { epoch } = cluster.state;
  primaryState.stopServing();
  await disconnectPatiently(context, 'Switchover');
  took.done('shut');
  // Both wait for running commits, so they run concurrently. Both must end before any revert.
  await everyOne([
    waitForCommits(context, epoch).then(() => took.done('quiet')),
    setSuperReadOnly(context).then(() => took.done('readOnly')),
  ]);
}

/** A promise needs the member's turn, so every wait here must end with the epoch. */
function requireEpoch(context: Needs<'cluster' | 'file'>, epoch: number): void {
  if (context.file.record.promise !== epoch || context.cluster.state.epoch !== epoch)
    throw new SwitchoverRefusedError('another election has begun');
}

async function setSuperReadOnly(context: Needs<'clock' | 'cluster' | 'server'>): Promise<void> {
  const isDone = (): Promise<boolean> => context.server.sql.denyWrites(ATTEMPT_MS);
  if (!(await waitForProgress(context, { isDone })))
    throw new SwitchoverRefusedError('a statement blocked super_read_only');
}

async function waitForCommits(
  context: Needs<'clock' | 'cluster' | 'file' | 'server'>,
  epoch: number,
): Promise<void> {
  const isDone = async (): Promise<boolean> => {
    if (await context.server.sql.isQuiet()) return true;
    requireEpoch(context, epoch);
    return false;
  };
  if (!(await waitForProgress(context, { isDone })))
    throw new SwitchoverRefusedError(
      'commits stayed in doubt: a replica does not acknowledge, or the disk is too slow',
    );
}

/** @throws SwitchoverRefusedError unless the target applies all that this member has */
export async function waitForTarget(
  context: Needs<'clock' | 'cluster' | 'file' | 'peers' | 'server'>,
  { to, epoch }: { readonly to: string; readonly epoch: number },
  executed: GtidSet,
): Promise<void> {
  const { clock, peers } = context;
  const hasAll = await waitForProgress(context, {
    // In slices, so that a promise does not wait for all of it.
    isDone: () => appliesAll(context, { to, executed }, clock.monotonicMs() + WAIT_SLICE_MS),
    position: async () =>
      (await peers.status(to, { timeoutMs: WAIT_SLICE_MS })).mysql?.gtidExecuted,
  });
  requireEpoch(context, epoch);
  if (!hasAll)
    throw new SwitchoverRefusedError(`${to} did not apply ${formatGtidSet(executed)} in time`);
}

/**
 * Whether the target applies the set in time. Rejects if it is unreachable. The wait runs in the
 * target's mysqld, which is much faster than polling its status.
 */
async function appliesAll(
  context: Needs<'clock' | 'peers'>,
  request: { readonly to: string; readonly executed: GtidSet; readonly isNext?: boolean },
  untilMs: number,
): Promise<boolean> {
  const { to, executed, isNext } = request;
  const { peers, clock } = context;
  const timeoutMs = Math.max(1, untilMs - clock.monotonicMs());
  try {
    await peers.applied(to, {
      executed: formatGtidSet(executed),
      timeoutMs,
      ...(isNext ? { isNext } : {}),
    });
    return true;
  } catch (error) {
    if (hasHttpStatus(error, 409)) return false;
    if (error instanceof PeerUnreachableError && error.reason === 'TIMEOUT') return false;
    throw error;
  }
}

function hasHttpStatus(error: unknown, status: number): boolean {
  return error instanceof Error && 'status' in error && error.status === status;
}

/** The target's side of `appliesAll`. @throws SwitchoverRefusedError on a timeout */
export async function waitUntilApplied(
  context: Needs<'clock' | 'config' | 'log' | 'primaryState' | 'server'>,
  { executed, timeoutMs, isNext = false }: AppliedRequest,
  signal: AbortSignal,
): Promise<void> {
  const { server, config } = context;
  const set = parseGtidSet(executed);
  if (!(await server.sql.waitExecuted(set, { deadlineMs: timeoutMs, signal })))
    throw new SwitchoverRefusedError(`${config.member} did not apply all transactions in time`);
  if (isNext) await rotateBinlog(context);
}

/** Makes the primary writable again, unless the epoch has ended or it has promised another (X3). */
export async function revert(
  context: Needs<
    'cluster' | 'config' | 'file' | 'log' | 'primaryState' | 'server' | 'switchoverState'
  >,
  epoch: number,
): Promise<void> {
  const { server, cluster, file, log, primaryState, switchoverState } = context;
  if (file.record.promise !== epoch || cluster.state.epoch !== epoch) return;
  switchoverState.markQuiesced(null);
  switchoverState.recordAbort();
  primaryState.recordWatermark(null);
  log.warn({ epoch }, 'switchover aborted; this member remains the primary');
  await server.sql.allowWrites(staysReadOnly(context));
}

/** @throws SwitchoverRefusedError if the target was not elected, because it was late or failed */
export function answerSwitchover(
  { cluster, config }: Needs<'cluster' | 'config'>,
  to: string,
  took: Stopwatch,
): SwitchoverAnswer {
  const { epoch } = cluster.state;
  const primary = currentPrimaryTerm(cluster.state)?.primary ?? '';
  if (primary !== to)
    throw new SwitchoverRefusedError(
      `${to} was not ready to take over in time: ${primary} is the primary (epoch ${epoch}); nothing is lost, and you can try again`,
    );
  return { from: config.member, to, epoch, writesShutMs: took.done('opened') };
}
