/** Decides when a replica accepts read clients. It replicates and acknowledges either way. */

import { containsGtids, parseGtidSet } from '@radondb/api';
import { delayOf, type PrimaryTerm } from '../../core/cluster-log.ts';
import type { MemberStep } from '../../core/member-step.ts';
import type { Needs } from '../context.ts';
import { liveEpoch } from '../epoch-mark.ts';
import { isManuallyFenced, MANUALLY_FENCED } from './manual-fence.ts';

/** After this time, the role label is assumed to be stuck, and the member is not ready. */
const USUAL_WAIT_MS = 30_000;

export function withReadAccess(
  step: MemberStep,
  context: Needs<'cluster' | 'config' | 'file' | 'replicaState' | 'server'>,
): MemberStep {
  if (step.do !== 'open-for-reads') return step;
  if (isManuallyFenced(context)) return { do: 'rest', state: 'fenced', why: MANUALLY_FENCED };
  if (writeServiceWait(context) === null) return step;
  const why =
    'refusing clients until its pod has left the write Service, which needs the Kubernetes API';
  return { do: 'rest', state: 'following', why };
}

/** Whether this former primary waits to leave `NAME-primary`. It can be promoted in either case. */
export function writeServiceWait(
  context: Needs<'cluster' | 'file' | 'replicaState' | 'server'>,
): 'usual' | 'overdue' | null {
  const { file, cluster, replicaState } = context;
  const follows = liveEpoch(replicaState.following, context.server) !== null;
  if (file.record.inWriteService !== true || !follows) return null;
  return cluster.phaseForMs < USUAL_WAIT_MS ? 'usual' : 'overdue';
}

/**
 * Accepts read clients once the epoch is open and, except on a delayed reader, its base is applied.
 * Returns false until then.
 */
export async function openForReads(
  context: Needs<'cluster' | 'config' | 'replicaState' | 'server'>,
  primaryTerm: PrimaryTerm,
): Promise<boolean> {
  const { server, cluster, config, replicaState } = context;
  const { executed } = await server.sql.content();
  const isDelayed = delayOf(cluster.state, config.member) > 0;
  if (!isDelayed && !containsGtids(executed, parseGtidSet(primaryTerm.base))) return false;
  if (cluster.state.phase !== 'open' || cluster.state.epoch !== primaryTerm.epoch) return false;
  await server.sql.allowReadOnlyClients();
  replicaState.startServing({ epoch: primaryTerm.epoch, generation: server.generation });
  return true;
}
