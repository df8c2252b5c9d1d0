/**
 * A statement such as FLUSH gets a GTID on a replica, but changes no data. The replica records it
 * in the cluster log, and the primary commits an empty transaction with that GTID (ADR 106).
 */
import {
  containsGtids,
  EMPTY_GTIDS,
  type GtidSet,
  gtidsOfUuid,
  intersectGtids,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
} from '@radondb/api';
import { firstGtids } from '@radondb/api/gtid';
import { noOpsOf } from '../../core/cluster-log.ts';
import type { ServerContent } from '../../ports.ts';
import type { Needs } from '../context.ts';
import { servingEpoch } from '../roles.ts';
import { ownGtids } from '../server-uuids.ts';

const PROPOSE_MS = 2_000;
/** The primary commits at most this many in each round of the observer. */
const BATCH = 25;
const BATCH_MS = 1_000;

/**
 * Records `gtids` if all of them are no-ops and every member can read the entry.
 * @throws when the cluster log cannot be written
 */
export async function recordNoOps(
  context: Needs<'cluster' | 'server'>,
  gtids: GtidSet,
): Promise<void> {
  const { server, cluster } = context;
  if (isEmptyGtids(gtids) || !canRecord(context)) return;
  // While the link is down, the active site's empty transactions arrive through its archive.
  if (!(await server.areNoOps(gtids, { acceptsEmpty: Boolean(cluster.state.site?.writer) })))
    return;
  await cluster.propose({ kind: 'no-ops', gtids: String(gtids) }, { timeoutMs: PROPOSE_MS });
}

/** The history of a migration admits every server, so a member looks for its own UUID instead. */
export async function recordOwnNoOps(
  context: Needs<'cluster' | 'file' | 'server'>,
  { executed, serverUuid }: Pick<ServerContent, 'executed' | 'serverUuid'>,
): Promise<void> {
  const own = ownGtids(context, executed, serverUuid);
  await recordNoOps(context, subtractGtids(own, noOpsOf(context.cluster.state)));
}

/** Both sites record the same no-ops, because each can become the source of the other. */
export async function recordPeerNoOps(context: Needs<'cluster' | 'otherSite'>): Promise<void> {
  const { cluster } = context;
  const reported = peerNoOps(context);
  if (containsGtids(noOpsOf(cluster.state), reported) || !canRecord(context)) return;
  await cluster.propose({ kind: 'no-ops', gtids: String(reported) }, { timeoutMs: PROPOSE_MS });
}

function canRecord({ cluster }: Needs<'cluster'>): boolean {
  return cluster.state.lineage.length > 0 && cluster.unableToRead('no-ops').length === 0;
}

function peerNoOps({ otherSite }: Needs<'otherSite'>): GtidSet {
  return parseGtidSet(otherSite.heard?.status.noOps ?? '');
}

/** Returns the no-ops that this member, as the writable primary, has to commit now. */
export function noOpsDue(
  context: Needs<'cluster' | 'observed' | 'otherSite' | 'primaryState' | 'server'>,
): GtidSet {
  const { cluster, observed } = context;
  const seen = observed.observation;
  if (seen === null || seen.superReadOnly || observed.blockedSinceMs !== null) return EMPTY_GTIDS;
  if (servingEpoch(context) !== cluster.state.epoch) return EMPTY_GTIDS;
  const lacked = subtractGtids(noOpsOf(cluster.state), seen.executed);
  const due = subtractGtids(lacked, gtidsOfUuid(lacked, seen.serverUuid));
  // A standby would treat a transaction that it has not recorded as errant.
  return context.otherSite.isLinkUp() ? intersectGtids(due, peerNoOps(context)) : due;
}

/** Call it in the member's turn, because `super_read_only` does not stop an empty transaction. */
export async function commitNoOps(
  context: Needs<'cluster' | 'observed' | 'otherSite' | 'primaryState' | 'server'>,
  signal: AbortSignal,
): Promise<void> {
  const batch = firstGtids(noOpsDue(context), BATCH);
  if (batch.length === 0) return;
  const use = { what: 'commit empty transactions', deadlineMs: BATCH_MS, signal };
  await context.server.sql.write(use, async (session) => {
    for (const gtid of batch)
      for (const sql of [`SET gtid_next='${gtid}'`, 'BEGIN', 'COMMIT']) await session.execute(sql);
  });
}
