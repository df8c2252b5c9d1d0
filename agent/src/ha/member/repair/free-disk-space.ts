/** Removes the old data if a clone does not fit beside it, provided that this is safe. */

import { messageOf } from '@radondb/runtime';
import type { PrimaryTerm } from '../../core/cluster-log.ts';
import { unsoundKindOf } from '../../disk/unsound.ts';
import type { MemberContext, Needs } from '../context.ts';
import { confirmNewestEpoch, requireSubstitutes } from './preconditions.ts';

/** Records that this disk no longer has the transactions that it acknowledged (I8). */
export async function recordDataLoss(
  context: Needs<'cluster' | 'file'>,
  { epoch }: PrimaryTerm,
  signal: AbortSignal,
): Promise<void> {
  const { file } = context;
  await confirmNewestEpoch(context, epoch, signal);
  await file.update({
    amnesiaSinceEpoch: Math.max(epoch, file.record.amnesiaSinceEpoch ?? 0),
    clonedSince: true,
    lastPrimaryEpoch: null,
  });
}

export function isOutOfSpace(error: unknown): boolean {
  return error instanceof Error && 'hasNoRoom' in error && error.hasNoRoom === true;
}

/** Whether the last clone ran out of disk space. */
export function lacksSpace({ findings }: Needs<'findings'>): boolean {
  return findings.has('RoomForClone');
}

/**
 * Until the next step has completed the clone, this member has no data, and a cluster of three
 * voters cannot fail over. The old data is therefore removed only if it is unusable and enough
 * other voters have all transactions.
 * @throws Error with the remedy, if the data is kept
 */
export async function freeDiskSpace(
  context: MemberContext,
  old: { readonly primaryTerm: PrimaryTerm; readonly isSaved: boolean },
  signal: AbortSignal,
): Promise<void> {
  const { server, cluster, config, file, log, supervisor, repair } = context;
  const isUsable =
    repair.requestId !== null ||
    repair.isTrial ||
    (typeof file.record.unsound === 'string' && unsoundKindOf(file.record) !== 'errant');
  try {
    if (isUsable) throw new Error('the old data is still usable');
    if (!old.isSaved) throw new Error('the transactions that only it holds could not be saved');
    if (cluster.state.phase !== 'open') throw new Error('no primary is available');
    await requireSubstitutes(context, old.primaryTerm.primary, signal);
  } catch (why) {
    signal.throwIfAborted();
    if (isUsable) repair.withdraw();
    const message = `there is not enough disk space for a clone in addition to the old data of ${config.member}, which is kept: ${messageOf(why)}. Increase the size of its volume`;
    context.findings.report({
      type: 'RoomForClone',
      status: 'False',
      reason: 'NoRoomForClone',
      message,
    });
    throw new Error(message);
  }
  await recordDataLoss(context, old.primaryTerm, signal);
  log.warn({}, 'not enough disk space for a clone; removing the old data first');
  await server.removeData();
  await supervisor.checkForData();
  context.findings.clear('RoomForClone');
}
