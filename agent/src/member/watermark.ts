/** B1: the transactions that no failover can undo. Only these may leave the cluster. */
import type { GtidSet } from '@radondb/api/gtid';
import { type MemberContext, servingEpoch } from './context.ts';

/**
 * Reads `gtid_executed` on the open primary. A commit that waits for its acknowledgement is not in
 * that set, but it enters the set when mysqld restarts or semi-sync is switched off. The set
 * therefore counts only if neither has happened by the time that it has been read.
 *
 * @returns null when this member cannot vouch for the set now
 * @throws MysqlUnreachableError
 */
export async function readWatermark(context: MemberContext): Promise<GtidSet | null> {
  const { server, memory, lease, cluster } = context;
  const { serving, waitsFor } = memory.primary;
  if (servingEpoch(context) === null) return null;
  const { executed } = await server.sql.content();
  if (waitsFor > 0) {
    const { sourceActive, unacknowledgedCommits } = await server.sql.waits();
    const allowed = memory.primary.prepared?.unacknowledgedBefore ?? 0;
    if (!sourceActive || unacknowledgedCommits > allowed) return null;
  }
  // Without the lease, another primary may have accepted writes that this set lacks.
  const isSame =
    memory.primary.serving === serving && servingEpoch(context) === cluster.state.epoch;
  return isSame && lease.valid ? executed : null;
}
