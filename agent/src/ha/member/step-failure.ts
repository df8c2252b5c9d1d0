/** A step that keeps failing is reported as failed, also while it is being retried. Pure. */
import type { MemberStep } from '../core/member-step.ts';

/** What each step does, in the words of the log. */
export const ACTIONS: Readonly<Record<Exclude<MemberStep['do'], 'rest'>, string>> = {
  promise: 'stop replication for the election',
  fence: 'fence the primary',
  kill: 'kill mysqld',
  initialise: 'initialize the data directory',
  start: 'start mysqld',
  refuse: 'decline the promotion',
  promote: 'promote this member',
  lead: 'become the lead',
  'propose-open': 'record the promotion in the cluster log',
  'let-clients-in': 'accept clients on the primary',
  follow: 'start replication',
  'become-whole': 'recover the acknowledged transactions',
  'open-for-reads': 'accept read-only clients',
  rewind: 'rewind this member',
  reseed: 'rebuild this member',
};

/** Consecutive failures of one kind of step. */
export interface RepeatedFailure {
  readonly step: MemberStep['do'];
  readonly count: number;
  readonly code: unknown;
  readonly message: string;
}

/** About six seconds of retries: longer than a change of primary disturbs a step. */
const STATEMENT_FAILURES = 6;

export function afterFailure(
  before: RepeatedFailure | null,
  failure: Omit<RepeatedFailure, 'count'>,
): RepeatedFailure {
  return { ...failure, count: before?.step === failure.step ? before.count + 1 : 1 };
}

/** The error to report instead of the step's state, or null while it may be transient. */
export function whyFailing(failure: RepeatedFailure | null): string | null {
  if (failure === null || failure.count < 2) return null;
  const { step, count, code, message } = failure;
  if (step === 'reseed') return `clone failed: ${message}`;
  if (code === 'MYSQLD_START' || step === 'start' || step === 'initialise') return message;
  return code === 'MYSQL_STATEMENT' && count >= STATEMENT_FAILURES ? message : null;
}
