/**
 * The raft leader's next action: bootstrap the cluster, revoke a failed primary's epoch, elect a
 * primary, or transfer raft leadership to it. The coordinator gathers the view and acts.
 */

import { type MemberHealth, seriesDiffer } from '@radondb/api';
import { assertNever } from '@radondb/runtime';
import { type Choice, choosePrimary, copierOf, type Promised } from './choose.ts';
import { currentPrimaryTerm, lastOpened, quorumOf, wantedVoters } from './cluster-log.ts';
import { crashDelayMs } from './crash-delay.ts';
import { withEstimates } from './estimates.ts';
import { timeoutExtensionMs } from './lateness.ts';
import type { LeaderDecision, LeaderView, MemberObservation } from './leader-view.ts';
import { overtake } from './overtake.ts';
import { isKnownToDiffer, NON_PROMOTABLE_PATIENCE_MS } from './roles.ts';
import { isMigrating, isStandby } from './site.ts';
import { hasSlowDisk, judgeCommits, spareHungPrimary } from './stalled-primary.ts';
import { SIGNIFICANT_MS, timeToOpenMs } from './time-to-open.ts';

export type { LeaderDecision, LeaderView, MemberObservation };

export interface CoordinationTimes {
  /** An agent is considered dead when its connection has been down for this long. */
  readonly brokenMs: number;
  /** A member is considered lost when it has been silent for this long. */
  readonly silenceMs: number;
  /** After an outage of the whole network, members reconnect within this time of each other. */
  readonly reconnectMs: number;
  /** How long an open primary may block clients, as in a canceled switchover or a lease gap. */
  readonly openingMs: number;
  /** How long a serving primary's health reports may be missing while raft still reaches it. */
  readonly reportMs: number;
  /** The base deadline for a promotion. It doubles with each epoch that has not opened. */
  readonly prepareMs: number;
  /** How much longer to wait for a voter that is alive, once a choice is possible. */
  readonly patienceMs: number;
  /** The same for a switchover's target. Any other member is slower, above all the old primary. */
  readonly targetPatienceMs: number;
  /** At bootstrap: how long to wait for all voters before a quorum is enough. */
  readonly foundingMs: number;
}

export const COORDINATION_TIMES: CoordinationTimes = Object.freeze({
  brokenMs: 80,
  silenceMs: 950,
  reconnectMs: 2_000,
  openingMs: 5_000,
  reportMs: 5_000,
  prepareMs: 30_000,
  patienceMs: 15,
  targetPatienceMs: 1_000,
  foundingMs: 20_000,
});

/** The longest wait for a better candidate: a former primary may have to stop mysqld to answer. */
const SLOW_PATIENCE_MS = 5_000;
/** Long enough for a pod to move to another node. The cluster serves nothing yet. */
const COPIER_PATIENCE_MS = 600_000;
/** How long a voter that is down or unreachable is expected back from a restart. */
const POD_RESTART_MS = 60_000;
/** The longest wait for the member in whose favor a promotion was revoked. */
const FASTER_PATIENCE_MS = 30_000;

const PRIMARY_IS_UP: LeaderDecision = { do: 'wait', reason: 'Open', message: 'the primary is up' };

export function coordinate(
  view: LeaderView,
  times: CoordinationTimes = COORDINATION_TIMES,
): LeaderDecision {
  const { state } = view;
  switch (state.phase) {
    case 'none':
      return state.clusterId === null ? { do: 'found' } : firstEpoch(view, times);
    case 'revoked':
      return chooseNow(view, times);
    case 'elected':
      return watchElected(view, times);
    case 'open':
      return watchOpen(view, times);
    default:
      return assertNever(state.phase, 'phase');
  }
}

function firstEpoch(view: LeaderView, times: CoordinationTimes): LeaderDecision {
  if (isMigrating(view.state))
    return { do: 'revoke', cause: 'first start of the cluster', noticedAgoMs: 0 };
  if (isStandby(view.state)) {
    const message = `waiting for the primary of site ${view.state.site?.peer}, to copy its data`;
    return { do: 'wait', reason: 'WaitingForActiveSite', message };
  }
  const { voters } = view.state.config;
  const ready = voters.filter((v) => view.members.get(v)?.health?.mysqld === 'up');
  const enough =
    ready.length === voters.length ||
    (ready.length >= quorumOf(voters.length) && view.phaseForMs > times.foundingMs);
  if (enough) return { do: 'revoke', cause: 'first start of the cluster', noticedAgoMs: 0 };
  return {
    do: 'wait',
    reason: 'Initialising',
    message: `${ready.length} of ${voters.length} voters have initialized mysqld`,
  };
}

function chooseNow(view: LeaderView, times: CoordinationTimes): LeaderDecision {
  const { state } = view;
  const planned = state.revoke?.planned ?? null;
  const sticky =
    view.failover.enabled || planned !== null ? null : (lastOpened(state)?.primary ?? null);
  const promises = view.promises.map((p) => withEstimates(p, view));
  const choice = choosePrimary(state, promises, {
    prefer: planned?.to ?? sticky,
    only: sticky,
    election: view.election,
  });
  if (choice.kind !== 'elect') return explainWait(view, choice, times);
  // The switchover's target is ready. Voters that have not promised yet will follow it anyway.
  if (choice.member === planned?.to) return { do: 'elect', choice };
  const chosen = promises.find((p) => p.member === choice.member) as Promised;
  return awaitBetterCandidate(view, chosen, times) ?? { do: 'elect', choice };
}

function awaitBetterCandidate(
  view: LeaderView,
  chosen: Promised,
  times: CoordinationTimes,
): LeaderDecision | null {
  const { state } = view;
  const planned = state.revoke?.planned ?? null;
  const waited = view.choosableForMs ?? 0;
  const copier = absentCopier(view);
  if (copier !== null && waited < COPIER_PATIENCE_MS) {
    const message = `waiting up to ${COPIER_PATIENCE_MS / 60_000} minutes for ${copier}, which can continue its copy of the source`;
    return { do: 'wait', reason: 'MoreAnswers', message };
  }
  const faster = lateFasterMember(view);
  // The appliers keep running meanwhile, so this wait costs no time until one has finished.
  if (faster !== null && timeToOpenMs(chosen) !== 0 && waited < FASTER_PATIENCE_MS)
    return waitFor([faster], FASTER_PATIENCE_MS);
  // A crash recovery takes longer than a late promise, and would commit the unacknowledged tail.
  const running = !chosen.live && view.failover.enabled ? lateRunningVoters(view, times) : [];
  if (running.length > 0 && waited < SLOW_PATIENCE_MS) return waitFor(running, SLOW_PATIENCE_MS);
  const drainMs = (chosen.live ? timeToOpenMs(chosen) : null) ?? 0;
  // Its applier keeps running meanwhile, so waiting for a faster candidate costs nothing.
  const isSlow = drainMs > SIGNIFICANT_MS;
  const differs = isKnownToDiffer(chosen.member, state, view.election);
  const awaited = expectedSoon(view, planned !== null || isSlow || differs);
  const isTargetComing = planned !== null && awaited.includes(planned.to);
  const briefMs = briefPatienceMs(view, chosen.member, times);
  const usualMs = isSlow ? Math.min(SLOW_PATIENCE_MS, Math.round(drainMs / 4)) : briefMs;
  // U3: a primary of another series makes an upgrade irreversible, which is worth a short wait.
  const changesSeries = seriesDiffer(chosen.series, state.series);
  const matchingMs = isTargetComing || changesSeries ? times.targetPatienceMs : usualMs;
  const patience = differs ? SLOW_PATIENCE_MS : matchingMs;
  return awaited.length > 0 && waited < patience ? waitFor(awaited, patience) : null;
}

function waitFor(voters: readonly string[], ms: number): LeaderDecision {
  return {
    do: 'wait',
    reason: 'MoreAnswers',
    message: `waiting ${ms} ms for ${voters.join(', ')}`,
  };
}

/** An overloaded member is often silent for a moment, so only a long silence ends the wait. */
function lateFasterMember({ state, members, promises }: LeaderView): string | null {
  const faster = state.revoke?.faster;
  if (faster === undefined || promises.some(({ member }) => member === faster)) return null;
  const sight = members.get(faster);
  return sight !== undefined && sight.gone !== true && sight.silentMs < SLOW_PATIENCE_MS
    ? faster
    : null;
}

function lateRunningVoters(view: LeaderView, times: CoordinationTimes): readonly string[] {
  return reachableVoters(view, times)
    .filter(({ mysqld, disk }) => mysqld === 'up' && disk !== 'failed')
    .map(({ member }) => member)
    .filter((name) => view.promises.every(({ member }) => member !== name));
}

function briefPatienceMs(
  { election }: LeaderView,
  chosen: string,
  times: CoordinationTimes,
): number {
  return election?.nonPromotable.includes(chosen) ? NON_PROMOTABLE_PATIENCE_MS : times.patienceMs;
}

/** A voter that is recovering or stopping its receiver answers when it has finished. */
function explainWait(
  view: LeaderView,
  choice: Exclude<Choice, { kind: 'elect' }>,
  times: CoordinationTimes,
): LeaderDecision {
  const late = reachableVoters(view, times).filter(
    ({ member, working, mysqld, candidate }) =>
      (working || (mysqld === 'starting' && candidate)) &&
      view.promises.every((it) => it.member !== member),
  );
  if (late.length === 0)
    return {
      do: 'wait',
      reason: choice.reason,
      message: choice.message + adviceFor(view, choice.reason),
    };
  const message = late.map(({ member, why }) => `waiting for ${member}: ${why}`).join('; ');
  return { do: 'wait', reason: 'MoreAnswers', message };
}

/** A voter whose agent is connected is running, however late it answers. */
function adviceFor({ state, members, promises }: LeaderView, reason: string): string {
  if (!['NoFenceQuorum', 'NoDataQuorum', 'Incomparable'].includes(reason)) return '';
  const missing = state.config.voters.filter((name) => promises.every((it) => it.member !== name));
  const running = missing.filter((name) => members.get(name)?.disconnectedMs === null);
  const absent = missing.filter((name) => !running.includes(name));
  const waiting =
    running.length > 0 ? ` Connected, but without an answer yet: ${running.join(', ')}.` : '';
  const isEnough =
    reason === 'NoFenceQuorum' &&
    state.config.voters.length - absent.length >= quorumOf(state.config.voters.length);
  if (absent.length === 0 || isEnough) return waiting;
  return `${waiting} Start ${absent.join(' or ')} with its volume, or restore its network.`;
}

function absentCopier({ state, promises }: LeaderView): string | null {
  const copier = state.config.voters.find((voter) => voter === copierOf(state));
  return promises.some(({ member }) => member === copier) ? null : (copier ?? null);
}

/** Voters that are alive and have not answered. The old primary counts only with `withOld`. */
function expectedSoon(view: LeaderView, withOld: boolean): readonly string[] {
  const answered = new Set(view.promises.map((p) => p.member));
  const old = lastOpened(view.state)?.primary;
  return view.state.config.voters.filter((v) => {
    const sight = view.members.get(v);
    const alive = sight !== undefined && sight.disconnectedMs === null && sight.silentMs < 300;
    return !answered.has(v) && alive && (withOld || v !== old);
  });
}

function watchElected(view: LeaderView, times: CoordinationTimes): LeaderDecision {
  const current = currentPrimaryTerm(view.state);
  if (current === null) return PRIMARY_IS_UP;
  const name = current.primary;
  const sight = view.members.get(name);
  const limitMs = times.prepareMs * 2 ** Math.min(view.unopenedEpochs, 5);
  const lost = lossOf(view, name, times);
  // A report from before the election is superseded by the promise, which made it a candidate.
  const isReportCurrent = (sight?.reportAgeMs ?? 0) <= view.phaseForMs;
  const refusal =
    isReportCurrent && sight?.health?.epoch === view.state.epoch && !sight.health.candidate
      ? sight.health.why
      : null;
  const idleMs = Math.min(
    view.phaseForMs,
    view.noCloneForMs,
    view.noProgressForMs ?? view.phaseForMs,
  );
  const failure =
    lost?.cause ?? (refusal !== null ? `${name} cannot be promoted: ${refusal}` : null);
  const overtaken = failure === null ? overtake(view, current, reachableVoters(view, times)) : null;
  const cause =
    failure ??
    overtaken?.cause ??
    (whileLeader(view, idleMs) > limitMs
      ? `${name} was not promoted in epoch ${view.state.epoch} within ${limitMs} ms`
      : null);
  if (cause === null)
    return {
      do: 'wait',
      reason: 'Preparing',
      message: `${name} is being promoted for epoch ${view.state.epoch}`,
    };
  const backOffMs = view.unopenedEpochs <= 2 ? 0 : Math.min(100 * 2 ** view.unopenedEpochs, 5_000);
  if (view.phaseForMs < backOffMs) return { do: 'wait', reason: 'BackOff', message: cause };
  return { do: 'revoke', cause, ...overtaken, noticedAgoMs: lost?.agoMs ?? 0 };
}

function watchOpen(view: LeaderView, times: CoordinationTimes): LeaderDecision {
  const current = currentPrimaryTerm(view.state);
  if (current === null) return PRIMARY_IS_UP;
  const name = current.primary;
  const sight = view.members.get(name);
  const loss = lossOf(view, name, times);
  const failure = loss ?? mysqldFailure(view, name, sight, times);
  if (failure === null)
    return (
      deadlock(view, name, times) ??
      judgeCommits(view, name) ??
      leadershipToPrimary(view, name, sight)
    );
  const spared = loss === null && sight?.health?.mysqld === 'hung' && spareHungPrimary(view, name);
  if (spared) return spared;
  if (!view.failover.enabled && !canReopen(sight, times)) {
    return {
      do: 'wait',
      reason: 'FailoverDisabled',
      message: `${failure.cause}; automatic failover is off (spec.ha.failover.enabled): start ${name}, or set it to true to promote another member`,
    };
  }
  const hasExited = sight?.health?.mysqld === 'exited' && sight.health.epoch >= view.state.epoch;
  if (failure.agoMs < (hasExited ? crashDelayMs(view.failover, view) : view.failover.delayMs)) {
    return {
      do: 'wait',
      reason: 'FailoverDelay',
      message: `${failure.cause}; waiting ${view.failover.delayMs} ms (spec.ha.failover.delay)`,
    };
  }
  return {
    do: 'revoke',
    cause: failure.cause,
    ...(failure.isSlowDisk && { reason: 'SlowDisk' }),
    noticedAgoMs: Math.max(failure.noticedAgoMs ?? failure.agoMs, sight?.outageMs ?? 0),
  };
}

function reachableVoters(view: LeaderView, times: CoordinationTimes): readonly MemberHealth[] {
  return view.state.config.voters.flatMap((name) => {
    const sight = view.members.get(name);
    const isReachable = sight?.disconnectedMs === null && sight.silentMs < times.silenceMs;
    return isReachable && sight.health !== null ? [sight.health] : [];
  });
}

/**
 * A clone waits for its donor's pending commits. If too few other voters acknowledge, those commits
 * wait for the cloning member. Only a new epoch breaks this deadlock, because a new primary writes
 * nothing until a replica can acknowledge it.
 */
function deadlock(
  view: LeaderView,
  primary: string,
  times: CoordinationTimes,
): LeaderDecision | null {
  if (view.members.get(primary)?.health?.hangs !== true) return null;
  const others = reachableVoters(view, times).filter(({ member }) => member !== primary);
  const clones = others.find(({ clones, donor = primary }) => clones && donor === primary);
  const acknowledging = view.state.config.voters.filter(
    (name) => name !== primary && acknowledgesSoon(view.members.get(name), times),
  );
  if (clones === undefined || acknowledging.length >= view.state.config.w) return null;
  const cause = `deadlock: commits on ${primary} wait for ${clones.member}, whose clone waits for those commits`;
  return { do: 'revoke', cause, noticedAgoMs: 0 };
}

function acknowledgesSoon(sight: MemberObservation | undefined, times: CoordinationTimes): boolean {
  if (!sight?.health) return false;
  const { mysqld, clones, candidate, working } = sight.health;
  if (!canReopen(sight, times))
    return !clones && Math.max(sight.silentMs, sight.disconnectedMs ?? 0) < POD_RESTART_MS;
  // The mysqld of a cloning member runs on its old data.
  if (clones) return mysqld === 'up' || mysqld === 'starting';
  const isRestarting = mysqld === 'starting' || sight.unchangedMs < POD_RESTART_MS;
  return mysqld === 'up' || working === true || (candidate && isRestarting);
}

/** With failover off, a reachable primary can be reelected. A silent one resumes by itself. */
function canReopen(sight: MemberObservation | undefined, times: CoordinationTimes): boolean {
  if (sight === undefined || sight.health === null) return false;
  return sight.disconnectedMs === null && sight.silentMs < times.silenceMs;
}

/**
 * Limits a duration to this leader's time in office. Without a leader a primary has no lease and
 * cannot open or serve, so that time must not count against it.
 */
function whileLeader(view: LeaderView, forMs: number): number {
  return Math.min(forMs, view.leaderForMs);
}

interface Failure {
  readonly cause: string;
  readonly isSlowDisk?: true;
  /** The upper bound on the time since it began. */
  readonly agoMs: number;
  /** The time since it was detected, if that differs from `agoMs`. */
  readonly noticedAgoMs?: number;
}

function lossOf(view: LeaderView, name: string, times: CoordinationTimes): Failure | null {
  const sight = view.members.get(name);
  if (sight === undefined) return { cause: `${name} is not a known member`, agoMs: 0 };
  const mayReconnect = sight.gone !== true && Number.isFinite(sight.silentMs);
  if (mayReconnect && (view.reconnectedForMs ?? times.reconnectMs) < times.reconnectMs) return null;
  if (sight.disconnectedMs !== null && (sight.gone || sight.disconnectedMs >= times.brokenMs)) {
    // A member can hang for a long time before its connection breaks.
    const wasHung =
      Number.isFinite(sight.silentMs) &&
      sight.silentMs - sight.disconnectedMs > times.silenceMs / 2;
    const noticed = wasHung && { noticedAgoMs: sight.silentMs };
    return { cause: `the connection to ${name} was lost`, agoMs: sight.disconnectedMs, ...noticed };
  }
  // If this agent never heard from the member, it may be new itself: count from its raft election.
  const silentMs = Number.isFinite(sight.silentMs) ? sight.silentMs : view.leaderForMs;
  if (silentMs >= times.silenceMs + timeoutExtensionMs(sight.lateMs ?? 0))
    return { cause: `${name} stopped responding`, agoMs: silentMs };
  return null;
}

function mysqldFailure(
  view: LeaderView,
  name: string,
  sight: MemberObservation | undefined,
  times: CoordinationTimes,
): Failure | null {
  const health = sight?.health ?? null;
  if (health === null || sight === undefined) return null;
  // Any other lead would have to clone the active site as well.
  if (health.clones === true && isStandby(view.state)) return null;
  const dead = health.mysqld !== 'up' && health.mysqld !== 'starting';
  const agoMs = Math.min(sight.notServingMs, view.phaseForMs);
  // Checked before `serving`, because a hung mysqld keeps its clients (failover.md, "Notice", d).
  if (dead && health.epoch >= view.state.epoch) {
    const cause = `mysqld of ${name} ${mysqldVerb(health.mysqld)}`;
    // The agent reports an exit immediately, but needs some time to detect a hang.
    return health.mysqld === 'hung'
      ? { cause, agoMs }
      : { cause, agoMs, noticedAgoMs: sight.silentMs };
  }
  if (health.serving === view.state.epoch) {
    const what = health.paused ? 'cannot renew its lease' : 'stopped reporting its health';
    return whileLeader(view, agoMs) > times.reportMs ? { cause: `${name} ${what}`, agoMs } : null;
  }
  if (whileLeader(view, agoMs) <= times.openingMs) return null;
  const cause = `${name} is not accepting clients: ${health.why}`;
  if (!hasSlowDisk(health)) return { cause, agoMs };
  return { cause: `${cause}, and its disk is slow`, agoMs, isSlowDisk: true };
}

function mysqldVerb(mysqld: MemberHealth['mysqld']): string {
  return mysqld === 'exited' ? 'exited' : mysqld === 'hung' ? 'is not responding' : 'is down';
}

/** When the primary is the raft leader, losing one other member does not interrupt its lease. */
function leadershipToPrimary(
  view: LeaderView,
  name: string,
  sight: MemberObservation | undefined,
): LeaderDecision {
  const isHealthy =
    sight?.health?.serving === view.state.epoch &&
    sight.disconnectedMs === null &&
    sight.silentMs < 500 &&
    // A leader change interrupts the lease briefly, but for much longer on an overloaded machine.
    (timeoutExtensionMs(sight.lateMs ?? 0) === 0 || blocksVoterChange(view));
  if (name === view.self || !isHealthy || view.leaderForMs < 1_000 || view.phaseForMs < 500)
    return PRIMARY_IS_UP;
  return { do: 'transfer-leadership', to: name };
}

/** Only a primary that leads raft adds a voter, and a leader never removes itself (membership.ts). */
function blocksVoterChange({ state, self }: LeaderView): boolean {
  const wanted = wantedVoters(state);
  return !wanted.includes(self) || wanted.some((name) => !state.config.voters.includes(name));
}
