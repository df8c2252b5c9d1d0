/**
 * Decides how long the primary delays each group commit, so that a failover candidate can always
 * apply its relay log within a target time. Pure.
 *
 * Throttling starts when every candidate is above the target, and then steers towards half of it.
 * The delay changes by a factor, because the write rate of N clients is about N / (delay + their
 * own time), and neither N nor that time is known.
 */
import type { Backlog } from '@radondb/api/agent-protocol';

export interface FlowState {
  /** The backlog is being steered. The delay may still be zero at times. */
  readonly isActive: boolean;
  /** Zero: writes are not throttled. */
  readonly delayMs: number;
  /** How long the best candidate has been above the target. */
  readonly behindMs: number;
  /** How long the best candidate has had almost nothing to apply. */
  readonly idleMs: number;
}

export interface FlowInput {
  /** One for each voter that receives from the primary. Null: its agent reports no backlog. */
  readonly candidates: readonly (Backlog | null)[];
  readonly targetMs: number;
  /** The time since the previous step. */
  readonly elapsedMs: number;
}

export const NOT_THROTTLING: FlowState = Object.freeze({
  isActive: false,
  delayMs: 0,
  behindMs: 0,
  idleMs: 0,
});

/** The largest value of `binlog_group_commit_sync_delay`. */
export const MAX_DELAY_MS = 1_000;
const MIN_DELAY_MS = 0.2;
/** Stands for the clients' own time per transaction, and lets the delay grow from zero. */
const OFFSET_MS = 4;
/** In a second, the delay changes by the factor of the rate's error to this power. */
const GAIN = 1.25;
/** A step that comes late does not make up for lost time: its measurements are noisy. */
const MAX_STEP_MS = 600;
/** One high estimate can be a pause of the disk. */
const START_AFTER_MS = 400;
/** An excess backlog is removed over this multiple of the target, but at least `minMs`. */
const HORIZON = { targets: 2.5, minMs: 2_000 };
/** Bounds of the write rate that is aimed for, as a share of the apply rate. */
const SHARE = { min: 0.6, max: 1.4 };
/** An applier that commits nothing for this long is stopped, or busy with one long statement. */
const STALLED_MS = 2_000;
/** A shorter pause leaves the delay as it is. */
const PAUSED_MS = 500;
/** Once the best candidate has been idle for this long, the delay falls ever faster. */
const RELEASE_AFTER_MS = 10_000;
/** Candidates within this multiple of the target behind the best one are kept close to it. */
const CLOSE_TARGETS = 3;

export function nextFlowState(state: FlowState, input: FlowInput): FlowState {
  const { targetMs } = input;
  const known = input.candidates.filter((it) => it !== null);
  const applying = known.filter((it) => it.stalledMs < STALLED_MS);
  const elapsedMs = Math.min(input.elapsedMs, MAX_STEP_MS);
  // A candidate that reports no backlog may well be keeping up. The delay falls quickly rather than
  // at once, because on an overloaded machine reports are sometimes missing for a moment.
  if (applying.length === 0 || known.length < input.candidates.length) {
    const delayMs = changed(state.delayMs, -2, elapsedMs);
    return delayMs === 0 ? NOT_THROTTLING : { ...state, delayMs };
  }

  const bestMs = Math.min(...applying.map((it) => it.catchUpMs));
  // Slower writes do not shorten DDL, and the rate of its replay says nothing about their cost.
  const canHelp = applying.some((it) => it.catchUpMs === bestMs && it.replaysDdl !== true);
  const behindMs = canHelp && bestMs > targetMs ? state.behindMs + elapsedMs : 0;
  if (!state.isActive && behindMs < START_AFTER_MS) return { ...NOT_THROTTLING, behindMs };

  const idleMs = bestMs < targetMs / 5 ? state.idleMs + elapsedMs : 0;
  const error =
    idleMs > RELEASE_AFTER_MS
      ? Math.max(-2, -0.2 - (idleMs - RELEASE_AFTER_MS) / 4_000)
      : errorOf(pacesetter(applying, bestMs + CLOSE_TARGETS * targetMs), targetMs);
  const delayMs = changed(state.delayMs, error, elapsedMs);
  if (delayMs === 0 && idleMs > RELEASE_AFTER_MS) return NOT_THROTTLING;
  return { isActive: true, delayMs, behindMs, idleMs };
}

function changed(delayMs: number, error: number, elapsedMs: number): number {
  const nextMs = (delayMs + OFFSET_MS) * Math.exp((GAIN * error * elapsedMs) / 1_000) - OFFSET_MS;
  return nextMs < MIN_DELAY_MS ? 0 : Math.min(MAX_DELAY_MS, nextMs);
}

/**
 * The slowest candidate within `limitMs`. I4 elects whichever replica has received the most, so
 * replicas of about equal speed must not drift apart. A replica that is really slower soon passes
 * the limit, and throttling ends in any case when the best one stays idle.
 */
function pacesetter(candidates: readonly Backlog[], limitMs: number): Backlog {
  return candidates
    .filter((it) => it.catchUpMs <= limitMs)
    .reduce((slowest, it) => (it.catchUpMs > slowest.catchUpMs ? it : slowest));
}

/** The logarithm of the factor by which the write rate is too high, limited to −1 … 2. */
function errorOf(backlog: Backlog, targetMs: number): number {
  const { catchUpMs, applyRate, receiveRate, stalledMs } = backlog;
  if (receiveRate === 0) return -1;
  if (stalledMs >= PAUSED_MS) return 0;
  const horizonMs = Math.max(HORIZON.minMs, HORIZON.targets * targetMs);
  const share = 1 - (catchUpMs - targetMs / 2) / horizonMs;
  const wanted = applyRate * Math.min(SHARE.max, Math.max(SHARE.min, share));
  return Math.min(backlog.replaysDdl ? 0 : 2, Math.max(-1, Math.log(receiveRate / wanted)));
}
