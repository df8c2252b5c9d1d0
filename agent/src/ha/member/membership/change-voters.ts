/** How the primary adds or removes one voter (docs/design/failover.md, "Membership"). */
import { isStandby } from '../../core/site.ts';
import type { VoterChange } from '../../core/voter-change.ts';
import type { MemberContext, Needs } from '../context.ts';
import { areReceiving } from '../election/wait-for-replicas.ts';
import { admitMembers } from '../replication/admit.ts';
import { isLeading, servingEpoch } from '../roles.ts';

const SILENCE_MS = 4_000;
export const BARRIER_MS = 10_000;
const PROPOSE_MS = 2_000;
/** Allows for several observations of mysqld on each replica. */
const RECEIVED_MS = 4_000;

/**
 * Performs those of these steps that the plan needs:
 * 1. Raise W to the larger of its old and new values.
 * 2. Make the departing voter stop acknowledging, or lock its replication account.
 * 3. Write a barrier.
 * 4. Wait until W of the remaining voters have acknowledged it (X6).
 * 5. Commit the `members` entry.
 *
 * Step 6 follows from that entry: W is lowered, and the new voter starts to acknowledge.
 */
export async function changeVoters(
  context: MemberContext,
  plan: VoterChange,
  unreachable: boolean,
  signal: AbortSignal,
): Promise<void> {
  const { cluster, server, primaryState } = context;
  const { epoch } = cluster.state;
  const requireUnchanged = (): void => requireSameVoters(context, epoch, plan.version, signal);
  const { joiner, leaver } = plan;
  if (joiner !== null) reportMembership(context, 'Joining', `${joiner} is becoming a voter`);
  requireUnchanged();
  if (plan.waitBefore > primaryState.waitsFor) await setWaitCount(context, plan.waitBefore);
  if (plan.silence !== null) {
    requireUnchanged();
    await requireReceivers(context, plan, signal);
  }
  if (leaver !== null)
    reportMembership(context, 'Leaving', `${leaver} is being removed from the voters`);
  if (plan.silence !== null) {
    requireUnchanged();
    await silenceVoter(context, plan.silence, { epoch, version: plan.version }, unreachable);
  }
  if (plan.barrier) {
    requireUnchanged();
    await server.sql.barrier(epoch, BARRIER_MS);
  }
  requireUnchanged();
  const { version, voters, w } = plan;
  const entry = { kind: 'members' as const, epoch, version, voters, w };
  primaryState.recordProposal(version);
  await cluster.propose(entry, { timeoutMs: PROPOSE_MS, signal });
}

/**
 * `primaryState.waitsFor` must never exceed the server's setting, or PrimaryChecks kills mysqld. It
 * is therefore lowered before the server's setting, and raised after it.
 */
export async function setWaitCount(
  context: Needs<'cluster' | 'primaryState' | 'server'>,
  w: number,
): Promise<void> {
  const { server, cluster, primaryState } = context;
  if (w < primaryState.waitsFor || isStandby(cluster.state)) primaryState.recordWaitCount(w);
  if (isStandby(cluster.state)) return;
  await server.sql.setWaitCount(w);
  if (primaryState.waitsFor === 0 && w > 0) {
    // Commits that began without semi-sync count as unacknowledged, which would get mysqld killed.
    // They finish before this barrier, so take a new baseline after it.
    await server.sql.barrier(cluster.state.epoch, BARRIER_MS);
    const { semiSync } = await server.sql.observe();
    const before = semiSync.unacknowledgedCommits;
    if (primaryState.prepared !== null)
      primaryState.markPrepared({ ...primaryState.prepared, unacknowledgedBefore: before });
  }
  primaryState.recordWaitCount(w);
}

/** Runs while the departing voter still acknowledges, so that a failure blocks no commit. */
async function requireReceivers(
  context: Needs<'clock' | 'cluster' | 'config' | 'findings' | 'peers' | 'server'>,
  { voters, waitBefore, leaver }: VoterChange,
  signal: AbortSignal,
) {
  const { cluster, server, config } = context;
  const set = await server.sql.barrier(cluster.state.epoch, BARRIER_MS);
  const names = voters.filter((name) => name !== config.member);
  const within = { forMs: RECEIVED_MS, signal };
  if (await areReceiving(context, { set, names, count: waitBefore }, within)) return;
  const message = `${leaver} will be removed when ${waitBefore} of ${names.join(', ')} receive new transactions: see radondb status`;
  reportMembership(context, 'AwaitingVoters', message);
  throw new Error(message);
}

async function silenceVoter(
  context: MemberContext,
  leaver: string,
  request: { readonly epoch: number; readonly version: number },
  unreachable: boolean,
): Promise<void> {
  const { peers, log } = context;
  if (!unreachable) {
    try {
      await peers.silence(leaver, request, { timeoutMs: SILENCE_MS });
      return;
    } catch (error) {
      const fields = { leaver, error: String(error) };
      log.warn(fields, 'the departing member did not respond; locking its replication account');
    }
  }
  await admitMembers(context, admittedWithout(context, leaver));
}

function requireSameVoters(
  context: Needs<'cluster' | 'config' | 'file' | 'primaryState' | 'server'>,
  epoch: number,
  version: number,
  signal: AbortSignal,
): void {
  signal.throwIfAborted();
  const { cluster, file } = context;
  const { state } = cluster;
  const isUnchanged =
    isOpenPrimary(context) &&
    state.epoch === epoch &&
    file.record.promise === epoch &&
    state.config.version === version - 1;
  if (!isUnchanged) throw new Error(`epoch ${epoch} has ended, or its voters have changed`);
}

export function admittedWithout(
  context: Needs<'primaryState'>,
  removed: string,
): readonly string[] {
  return [...context.primaryState.admitted.keys()].filter((name) => name !== removed);
}

export function isOpenPrimary(
  context: Needs<'cluster' | 'config' | 'primaryState' | 'server'>,
): boolean {
  const { state } = context.cluster;
  if (isStandby(state)) return isLeading(context);
  return state.phase === 'open' && servingEpoch(context) === state.epoch;
}

export function reportMembership(
  context: Needs<'findings'>,
  reason: string,
  message: string,
): void {
  context.findings.report(
    { type: 'MembersAsWanted', status: 'False', reason, message },
    { updatesMessage: true },
  );
}
