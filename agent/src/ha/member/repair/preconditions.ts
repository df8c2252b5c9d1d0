/** The checks that must pass before this member gives up any data (I8, I13, X13). */

import { setTimeout as sleep } from 'node:timers/promises';
import {
  EMPTY_GTIDS,
  type GtidSet,
  intersectGtids,
  type MemberReport,
  parseGtidSet,
  unionGtids,
} from '@radondb/api';
import { diskFaultOf } from '@radondb/api/status';
import type { PrimaryTerm } from '../../core/cluster-log.ts';
import { type OtherReplica, whyNoSubstitute } from '../../core/repair.ts';
import { isStandby } from '../../core/site.ts';
import type { MemberContext, Needs } from '../context.ts';
import { reportsOf } from '../peer-reports.ts';
import { SupersededError } from '../superseded-error.ts';

const CONFIRM_MS = 2_000;
const STATUS_MS = 1_500;
const IN_SYNC_WITHIN_MS = 5_000;
const POLL_MS = 100;

/**
 * Confirms that no epoch after `epoch` is committed. Call it with the receiver stopped, before
 * discarding anything received (X13). While this agent was hung or partitioned, its receiver may
 * have reconnected to a re-elected primary, and acknowledged writes of a later epoch.
 * @throws SupersededError, or a raft error if no leader confirms the read
 */
export async function confirmNewestEpoch(
  { cluster, file }: Needs<'cluster' | 'file'>,
  epoch: number,
  signal: AbortSignal,
): Promise<void> {
  await cluster.confirm({ timeoutMs: CONFIRM_MS, signal });
  signal.throwIfAborted();
  if (cluster.state.epoch !== epoch || file.record.promise !== epoch)
    throw new SupersededError(`epoch ${epoch} has ended (now epoch ${cluster.state.epoch})`);
}

/**
 * Before `open`, only the elected member and this one may have base(e). This copy may be discarded
 * only once that member has durably executed base(e) as the primary, and so is a data quorum by
 * itself (I8).
 * @throws Error if it has not done so yet
 */
export async function requirePreparedPrimary(
  context: Needs<'config' | 'peers'>,
  primaryTerm: PrimaryTerm,
): Promise<void> {
  // A lead can fetch whatever it discards from the active site again.
  if (primaryTerm.primary === context.config.member) return;
  const donor = await context.peers.status(primaryTerm.primary, { timeoutMs: 1_000 });
  const prepared =
    donor.log.epoch === primaryTerm.epoch && donor.mysql !== null && !donor.mysql.readOnly;
  if (!prepared)
    throw new Error(
      `${primaryTerm.primary} does not yet have all transactions of epoch ${primaryTerm.epoch}, so it cannot be cloned yet`,
    );
}

/**
 * Before this member replaces its data (I8) or shuts down, W other whole voters must hold the
 * committed transactions that it holds, and acknowledge new ones (I13).
 */
export async function requireSubstitutes(
  context: Needs<'clock' | 'cluster' | 'config' | 'peers' | 'server' | 'switchoverState'>,
  primary: string,
  signal: AbortSignal,
): Promise<void> {
  const { cluster, config, clock, server, switchoverState } = context;
  const { member } = config;
  const { voters, w } = cluster.state.config;
  if (!voters.includes(member) || isStandby(cluster.state)) return;
  const others = voters.filter((name) => name !== member && name !== primary);
  if (others.length < w)
    throw new SupersededError(
      `${primary} and ${member} are the only voters, and commits wait for ${member}: add a member first (radondb scale)`,
    );
  const [primaryReport] = await reportsOf(context, [primary], STATUS_MS);
  const written = primaryReport?.mysql?.gtidExecuted;
  if (written === undefined)
    throw new SupersededError(`the primary ${primary} does not answer: wait, then try again`);
  // Transactions that this member never received do not depend on it.
  const all = intersectGtids(
    parseGtidSet(written),
    (await ownContent(server)) ?? parseGtidSet(written),
  );
  const untilMs = clock.monotonicMs() + IN_SYNC_WITHIN_MS;
  for (;;) {
    const reports = await reportsOf(context, others, STATUS_MS);
    const lacking = others.flatMap((name, index) =>
      whyNotInSync(name, {
        report: reports[index] ?? null,
        all,
        member,
        isTerminating: switchoverState.isTerminating,
      }),
    );
    if (others.length - lacking.length >= w) return;
    if (clock.monotonicMs() > untilMs)
      throw new SupersededError(
        `acknowledged writes would depend on ${member}: ${w} other voter(s) must be in sync, and ${lacking.join('; ')}. Bring it back first (radondb status)`,
      );
    signal.throwIfAborted();
    await sleep(POLL_MS);
  }
}

/** Returns null if the content is unknown. The member is then assumed to have everything. */
async function ownContent({ state, sql }: MemberContext['server']): Promise<GtidSet | null> {
  if (state !== 'up') return null;
  const held = await sql.content().catch(() => null);
  return held === null ? null : unionGtids(held.executed, held.retrieved);
}

function whyNotInSync(
  name: string,
  seen: {
    readonly report: MemberReport | null;
    readonly all: GtidSet;
    readonly member: string;
    /** This member is shutting down, rather than being rebuilt. */
    readonly isTerminating: boolean;
  },
): readonly string[] {
  const { report, all, member, isTerminating } = seen;
  if (report === null) return [`${name} does not answer`];
  // Names break the tie, so that two members never leave while each relies on the other.
  if (report.leaving === true && (!isTerminating || name < member)) return [`${name} is stopping`];
  if (whyNotSound(report) !== null && name < member) return [`${name} is being rebuilt`];
  const other = otherReplicaOf(name, report);
  const stays =
    isTerminating && report.mysql !== null && ['catching-up', 'fenced'].includes(report.state);
  const why = whyNoSubstitute({ ...other, receives: other.receives || stays }, all);
  return why === null ? [] : [why];
}

/** The member's own report of why its rows may not match its GTID set, or null. */
export function whyNotSound(report: MemberReport | null): string | null {
  return report?.findings.find(({ type }) => type === 'DataSound')?.message ?? null;
}

/** @param report null if the member does not answer */
export function otherReplicaOf(name: string, report: MemberReport | null): OtherReplica {
  const mysql = report?.mysql ?? null;
  const isUnsound = whyNotSound(report) !== null;
  const isStopped = report?.applierStopped !== undefined;
  const hasSpace = report?.findings.every(({ reason }) => reason !== 'NoRoomForClone') === true;
  // It reports "catching-up" for as long as it has not applied the base of the epoch.
  const followsStopped = isStopped && report.state === 'catching-up' && mysql?.ioRunning === true;
  return {
    name,
    doing: report === null ? 'unreachable' : [report.state, report.why].filter(Boolean).join(': '),
    receives:
      mysql !== null &&
      diskFaultOf(report) === null &&
      (report?.state === 'following' || followsStopped || isUnsound),
    acknowledges: mysql?.semiSyncReplica === true,
    amnesiac: report?.amnesiac === true,
    held:
      mysql === null
        ? EMPTY_GTIDS
        : unionGtids(parseGtidSet(mysql.gtidExecuted), parseGtidSet(mysql.gtidRetrieved)),
    rebuilds: report?.state === 'cloning' || (isStopped && isUnsound && hasSpace),
    awaitsRebuild: isStopped && hasSpace,
  };
}
