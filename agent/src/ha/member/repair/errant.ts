/** What a replica does about executed transactions that are not in the cluster's history (I4). */

import { equalGtids, type GtidSet, isEmptyGtids, unionGtids } from '@radondb/api';
import { timeoutSignal } from '@radondb/runtime';
import { noOpsOf, type PrimaryTerm } from '../../core/cluster-log.ts';
import { beyond } from '../../core/content.ts';
import { isStandby } from '../../core/site.ts';
import { markUnsound } from '../../disk/unsound.ts';
import type { MemberContext, Needs } from '../context.ts';
import { recordNoOps, recordPeerNoOps } from '../replication/no-ops.ts';
import { ownGtids } from '../server-uuids.ts';

const CONFIRM_MS = 2_000;

/**
 * Records no-ops. A voter with real writes of its own is marked instead: it keeps acknowledging
 * until no commit depends on it, and is rebuilt then (I13). It cannot be elected meanwhile.
 *
 * @returns the primary term, extended by the transactions with which this member may follow it
 * @throws when the cluster log is unavailable
 */
export async function tolerate(
  context: MemberContext,
  primaryTerm: PrimaryTerm,
  held: { readonly executed: GtidSet; readonly serverUuid: string | null },
): Promise<PrimaryTerm> {
  const { cluster, file, log, repair, replicaState } = context;
  const extended = (...more: GtidSet[]): PrimaryTerm => ({
    ...primaryTerm,
    noOps: String(unionGtids(noOpsOf(cluster.state), ...more)),
  });
  const errant = (): GtidSet => beyond(held.executed, extended());
  // The tail of a former primary is rewound.
  if (isEmptyGtids(errant()) || file.record.inService !== null) return extended();
  if (repair.errant !== String(errant())) {
    // An empty transaction can arrive before the entry that announces it.
    await cluster.confirm({ timeoutMs: CONFIRM_MS, signal: timeoutSignal(CONFIRM_MS) });
    await recordPeerNoOps(context);
    await recordNoOps(context, errant());
  }
  const rest = errant();
  const isOwn = equalGtids(rest, ownGtids(context, rest, held.serverUuid ?? ''));
  const isCurrent = cluster.state.epoch === primaryTerm.epoch;
  if (isEmptyGtids(rest) || !isOwn || !isCurrent || !canBeSubstituted(context)) return extended();
  repair.recordErrant(String(rest));
  replicaState.stopServing();
  if (typeof file.record.unsound !== 'string') {
    log.warn({ void: String(rest) }, 'errant transactions require a rebuild');
    await file.update(markUnsound('errant', `has errant transactions ${rest}`));
  }
  return extended(rest);
}

/** Whether commits can depend on this member, and enough other voters exist to replace it. */
function canBeSubstituted({ cluster, config }: Needs<'cluster' | 'config'>): boolean {
  const { voters, w } = cluster.state.config;
  return voters.includes(config.member) && voters.length - 2 >= w && !isStandby(cluster.state);
}
