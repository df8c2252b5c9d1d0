/** Requests a rebuild, for the user or because of inconsistent data, if I13 allows it. */

import type { RebuildRequest } from '@radondb/api/agent-protocol';
import { currentPrimaryTerm, type PrimaryTerm } from '../../core/cluster-log.ts';
import type { MemberContext, Needs } from '../context.ts';
import { whyCannotClone } from '../series.ts';
import { SupersededError } from '../superseded-error.ts';
import { requireSubstitutes, whyNotSound } from './preconditions.ts';

const STATUS_MS = 1_500;

/**
 * Records the user's request. The member's next step performs it (clone.ts). Until the copy has
 * begun, a new epoch cancels the request, and the caller must then repeat it with the same ID.
 * @throws SupersededError if no clone is possible, or if past or new writes depend on this member
 */
export async function requestRebuild(
  context: MemberContext,
  { id }: RebuildRequest,
  signal: AbortSignal,
): Promise<void> {
  const { file, repair } = context;
  if (file.record.rebuilt === id || repair.requestId === id) return;
  await requireReplaceable(context, signal);
  // A clone may have fulfilled the request meanwhile.
  if (file.record.rebuilt === id) return;
  repair.requestByUser(id);
}

/**
 * Requests the rebuild of a member whose rows do not match its GTID set. Until this succeeds, the
 * member keeps receiving and acknowledging.
 * @throws SupersededError if the data must be kept for now
 */
export async function replaceUnsound(context: MemberContext, signal: AbortSignal): Promise<void> {
  const { file, peers, repair } = context;
  const { epoch, primary } = requireDonor(context);
  if (whyNotSound(await peers.status(primary, { timeoutMs: STATUS_MS })) !== null) {
    repair.defer(epoch);
    throw new SupersededError('the primary has lost rows too, which this copy may have');
  }
  await requireReplaceable(context, signal);
  const why = file.record.unsound ?? null;
  if (why === null || repair.why !== null) return;
  repair.request('InconsistentData', why);
}

/** @throws SupersededError */
async function requireReplaceable(context: MemberContext, signal: AbortSignal): Promise<void> {
  const { epoch, primary } = requireDonor(context);
  const obstacle = whyCannotClone(context, primary);
  if (obstacle !== null) throw new SupersededError(obstacle);
  await requireSubstitutes(context, primary, signal);
  // The primary may have changed during those queries, even to this member.
  if (requireDonor(context).epoch !== epoch)
    throw new SupersededError('the primary has changed: try again');
}

function requireDonor({ cluster, config }: Needs<'cluster' | 'config'>): PrimaryTerm {
  const current = currentPrimaryTerm(cluster.state);
  if (!cluster.caughtUp || cluster.state.phase !== 'open' || current === null)
    throw new SupersededError('no primary is available to clone from');
  if (current.primary === config.member)
    throw new SupersededError(`${config.member} is the primary: switch over first`);
  return current;
}
