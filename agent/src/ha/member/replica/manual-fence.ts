/**
 * A manually fenced replica refuses clients and cannot be elected. It keeps replicating and
 * acknowledging, so I1 to I5 are unaffected, and the cluster only loses a candidate.
 */

import type { MemberContext, Needs } from '../context.ts';
import { isElected } from '../roles.ts';
import { disconnectClients } from '../supervisor/disconnect-clients.ts';

const DISCONNECT_MS = 5_000;
export const MANUALLY_FENCED = 'fenced by hand: radondb unfence allows clients again';

/** The primary cannot be fenced manually, because that would stop all writes. */
export class FenceRefusedError extends Error {
  override readonly name = 'FenceRefusedError';
  readonly code = 'REFUSED';
  readonly details: readonly string[] = [];
}

/**
 * Must run in the member's turn. The fence is stored first, so that it survives an agent crash.
 * @throws FenceRefusedError
 */
export async function setManualFence(context: MemberContext, fenced: boolean): Promise<void> {
  const { config, file, server, log, replicaState } = context;
  if (fenced && isElected(context)) {
    throw new FenceRefusedError(
      `${config.member} is the primary: switch over to another member first`,
    );
  }
  if (isManuallyFenced(context) !== fenced) {
    await file.update({ fencedByHand: fenced });
    log.warn({ fenced }, fenced ? 'member fenced manually' : 'manual fence removed');
    replicaState.stopServing();
  }
  // Also on a repeated request, because the previous one may have been interrupted.
  if (fenced && server.state === 'up') await disconnectClients(context, 'Fenced', DISCONNECT_MS);
}

/** A member that promised before it was fenced may still be elected, and then accepts writes. */
export function isManuallyFenced(context: Needs<'cluster' | 'config' | 'file'>): boolean {
  return context.file.record.fencedByHand === true && !isElected(context);
}
