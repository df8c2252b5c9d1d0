/** Decisions about a clone, which belongs to no epoch (docs/design/clone.md). */
import {
  containsGtids,
  type GtidSet,
  isEmptyGtids,
  type MemberHealth,
  type MemberReport,
  seriesDiffer,
} from '@radondb/api';
import { matchesPrimary } from '@radondb/api/agent-protocol';
import { diskFaultOf } from '@radondb/api/status';
import { currentPrimaryTerm, type PrimaryTerm } from './cluster-log.ts';
import { beyond } from './content.ts';
import type { MemberStep, MemberView } from './member-step.ts';

const MAX_DONOR_LAG_MS = 60_000;
/** The types of the findings that rule out a donor. */
const IMPAIRMENTS: readonly string[] = ['DataSound', 'DiskSpace'];

/**
 * The healthy replica with the least lag, or else the primary.
 * @param voters the reports of the other voters. Readers can be delayed, and the agents do not learn
 * whether their rows differ.
 */
export function chooseCloneDonor(
  voters: readonly MemberReport[],
  { primary, epoch }: Pick<PrimaryTerm, 'primary' | 'epoch'>,
  own: { readonly series: string | undefined; readonly differing: readonly string[] },
): string {
  const lagOf = ({ mysql }: MemberReport): number => mysql?.lagMs ?? Number.POSITIVE_INFINITY;
  const healthy = voters.filter(
    (it) =>
      it.state === 'following' &&
      it.mysql?.ioRunning === true &&
      it.mysql.sqlRunning &&
      lagOf(it) <= MAX_DONOR_LAG_MS &&
      it.log.epoch === epoch &&
      it.errant === null &&
      diskFaultOf(it) === null &&
      it.applierStopped === undefined &&
      it.leaving !== true &&
      it.rebuild?.state !== 'asked' &&
      it.findings.every(({ type }) => !IMPAIRMENTS.includes(type)) &&
      !seriesDiffer(it.series, own.series) &&
      matchesPrimary(own.differing, primary, it.member),
  );
  return healthy.toSorted((a, b) => lagOf(a) - lagOf(b))[0]?.member ?? primary;
}

/**
 * Why a complete copy cannot follow this primary, or null if it can.
 * @param purged the primary's `gtid_purged`
 */
export function whyDiscardCopy(
  executed: GtidSet,
  primaryTerm: PrimaryTerm,
  purged: GtidSet,
): string | null {
  const void_ = beyond(executed, primaryTerm);
  if (!isEmptyGtids(void_)) return `the copy has errant transactions ${void_}`;
  if (containsGtids(executed, purged)) return null;
  return `${primaryTerm.primary} no longer has the binlogs that the copy needs`;
}

/** The transactions that a member needs no binlogs of. Its old data can be ahead of its copy. */
export function retainedAfter(health: MemberHealth | undefined): string {
  return health === undefined || health.donor !== undefined ? '' : health.executed;
}

export interface CopyView {
  /** Why the data is being replaced. */
  readonly why: string;
  readonly stage: 'transferring' | 'finishing' | 'complete' | 'failed';
  /** The epoch in which the complete copy has just passed its checks. */
  readonly approvedIn: number | null;
  /** Commits need this member, so it replicates with its old data until the swap. */
  readonly usesOldData: boolean;
}

/**
 * A member whose complete copy waits for other voters is an ordinary replica, which they may need.
 * @param reseed why its old data cannot replicate, or null
 */
export function countsAsCloning({ stage, usesOldData }: CopyView, reseed: string | null): boolean {
  return stage !== 'failed' && !(stage === 'complete' && usesOldData && reseed === null);
}

/** The step of a member that has a copy, given the step that it would otherwise take. */
export function stepDuringCopy(step: MemberStep, view: MemberView, copy: CopyView): MemberStep {
  if (['promise', 'fence', 'kill', 'refuse'].includes(step.do)) return step;
  const { why, stage } = copy;
  const current = currentPrimaryTerm(view.state);
  if (current?.epoch === view.promise && (stage === 'failed' || copy.approvedIn === current.epoch))
    return { do: 'reseed', primaryTerm: current, why };
  const wait = { do: 'rest', state: 'cloning', why } as const;
  // The old data has turned out to be unusable, and this step stops its mysqld.
  if (step.do === 'reseed') return view.server === 'down' ? wait : step;
  if (!countsAsCloning(copy, view.reseed)) return step;
  return copy.usesOldData && step.do !== 'rest' && step.do !== 'open-for-reads' ? step : wait;
}
