/** Turns the primary's response into a verdict and a retry delay. Pure. */
import { type AccountProblem, type AccountsAnswer, describeProblems } from '@radondb/api';
import { ACCOUNT_REASONS as R } from './reasons.ts';
import type { Verdict } from './verdict.ts';

/** The result of a request. With `unreachable`, it may still have been executed. */
export type Outcome =
  | { readonly kind: 'answer'; readonly answer: AccountsAnswer }
  | { readonly kind: 'unreachable'; readonly why: string };

/** Milliseconds until the next try. */
export const RETRY_MS = Object.freeze({ unreachable: 5_000, waiting: 15_000, failed: 60_000 });

const STALLING: Readonly<Record<Exclude<AccountProblem['code'], 'WAITING'>, Verdict['reason']>> = {
  REFUSED: R.refused,
  CONFLICT: R.conflict,
  FAILED: R.statementFailed,
};

/** @param inForce the message for success */
export function verdictOf(outcome: Outcome, inForce: string): Verdict {
  if (outcome.kind === 'unreachable') {
    return {
      state: 'waiting',
      reason: R.primaryNotReachable,
      keepsReady: true,
      message: `${outcome.why}. Retrying; check the cluster with kubectl get mysqlclusters.`,
    };
  }
  const { done, problems } = outcome.answer;
  if (done) return { state: 'ready', reason: R.inForce, message: inForce };
  const message = `${describeProblems(problems)}.`;
  const worst = problems.find(({ code }) => code !== 'WAITING')?.code;
  const unenforced = problems.find((it) => isUnenforced(it) || it.field === 'replication');
  if (unenforced !== undefined)
    return {
      state: 'waiting',
      reason: R.policyNotEnforced,
      message: `This account ${unenforced.message}.`,
    };
  if (problems.some(isUnprotected))
    return {
      state: 'waiting',
      reason: R.accountsNotProtected,
      message: `${message} Other changes of this account wait too.`,
    };
  if (worst === undefined && problems.some(({ field }) => field === 'schema'))
    return { state: 'waiting', reason: R.clusterReadOnly, message };
  if (worst === undefined || worst === 'WAITING') {
    return {
      state: 'waiting',
      reason: R.waitingForTable,
      message: `${message} The other grants are in effect, and this one is retried until the object exists.`,
    };
  }
  return { state: 'stalled', reason: STALLING[worst], message };
}

/** The primary is available, and will drop the schema when a session or `spec.readOnly` allows it. */
export function isDropWaiting(outcome: Outcome): boolean {
  if (outcome.kind === 'unreachable') return false;
  return outcome.answer.problems.some((it) => it.code === 'WAITING' && it.field === 'schema');
}

/** Whether the request is in effect, except for grants on tables that do not exist yet. */
export function isApplied(outcome: Outcome): boolean {
  if (outcome.kind === 'unreachable') return false;
  const { done, problems } = outcome.answer;
  if (problems.some((it) => isUnprotected(it) || isUnenforced(it))) return false;
  return done || (problems.length > 0 && problems.every(({ code }) => code === 'WAITING'));
}

function isUnprotected({ field }: AccountProblem): boolean {
  return field === 'administrator';
}

function isUnenforced({ field }: AccountProblem): boolean {
  return field === 'policy';
}

/** Returns null if no retry is needed until an object changes. */
export function retryAfterMs(outcome: Outcome, nowMs: number): number | null {
  if (outcome.kind === 'unreachable') return RETRY_MS.unreachable;
  const { done, problems, oldPasswordUntilMs } = outcome.answer;
  if (!done) {
    const isWaiting = problems.every(({ code }) => code === 'WAITING');
    return isWaiting ? RETRY_MS.waiting : RETRY_MS.failed;
  }
  return oldPasswordUntilMs === null ? null : Math.max(1_000, oldPasswordUntilMs - nowMs + 1_000);
}

export function describeLock(outcome: Outcome): string {
  const { state, message } = verdictOf(outcome, 'The account is locked.');
  return state === 'ready' ? message : `The account is not locked yet: ${message}`;
}
