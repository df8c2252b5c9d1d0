/** B1: the transactions that no failover can undo. Only these may leave the cluster. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { GtidSet } from '@radondb/api/gtid';
import { canBeReplaced } from '../../core/pause.ts';
import type { MemberContext, Needs } from '../context.ts';
import { liveEpoch } from '../epoch-mark.ts';
import { servingEpoch } from '../roles.ts';
import { disconnectClients } from '../supervisor/disconnect-clients.ts';

const SECOND_ATTEMPT_MS = 4_000;
const POLL_MS = 5;

/**
 * Reads `gtid_executed` on the open primary. A commit that waits for its acknowledgement is not in
 * that set, but it enters the set when mysqld restarts or semi-sync is switched off. The set
 * therefore counts only if neither has happened by the time that it has been read.
 *
 * @returns null when this member cannot vouch for the set now
 * @throws MysqlUnreachableError
 */
export async function readWatermark(
  context: Needs<'cluster' | 'lease' | 'primaryState' | 'server'>,
): Promise<GtidSet | null> {
  const { server, lease, cluster, primaryState } = context;
  const { serving, waitsFor } = primaryState;
  if (servingEpoch(context) === null) return null;
  const { executed } = await server.sql.content();
  if (waitsFor > 0 && !(await hasAlwaysWaited(context))) return null;
  // Without the lease, another primary may have accepted writes that this set lacks.
  const isSame = primaryState.serving === serving && servingEpoch(context) === cluster.state.epoch;
  return isSame && lease.valid ? executed : null;
}

/**
 * Records the last watermark of a stopping primary. Once its clients are disconnected, that has
 * every write that a client saw succeed. Never rejects.
 * @param isFinal false if clients may still be connected
 */
export async function recordLastWatermark(
  context: Needs<'clock' | 'cluster' | 'config' | 'lease' | 'log' | 'primaryState' | 'server'>,
  isFinal = true,
): Promise<void> {
  const { server, cluster, clock, config, primaryState } = context;
  const { epoch, phase } = cluster.state;
  const { waitsFor } = primaryState;
  const isSame = (): boolean => liveEpoch(primaryState.prepared, server) === epoch;
  if (config.backup?.archive.enabled !== true || phase !== 'open' || !isSame()) return;
  // The set is settled without the lease too, but another primary may then have later writes.
  const atMs = isLatest(context) ? clock.unixMs() : 0;
  try {
    const { executed, purged } = await server.sql.content();
    if ((waitsFor === 0 || (await hasAlwaysWaited(context))) && isSame())
      primaryState.recordWatermark({ epoch, gtids: executed, purged, atMs, isFinal });
  } catch (error) {
    context.log.warn({ error: String(error) }, 'cannot read the last committed transactions');
  }
}

/**
 * For a stopping primary that could not disconnect its clients, before mysqld is killed. Clients
 * may still read, so the wait ends with the lease or the epoch (I7). Never rejects.
 */
export async function retryLastWatermark(context: MemberContext): Promise<void> {
  const { cluster, clock, config, primaryState } = context;
  const untilMs = clock.monotonicMs() + SECOND_ATTEMPT_MS;
  const mayWait = (): boolean =>
    liveEpoch(primaryState.prepared, context.server) === cluster.state.epoch &&
    isLatest(context) &&
    clock.monotonicMs() < untilMs;
  const isRecorded = primaryState.lastWatermark?.epoch === cluster.state.epoch;
  if (config.backup?.archive.enabled !== true || isRecorded || !mayWait()) return;
  const attempt = async (): Promise<boolean> => {
    await recordLastWatermark(context, false);
    await disconnectClients(context, 'Shutdown', SECOND_ATTEMPT_MS);
    await recordLastWatermark(context);
    return true;
  };
  const hasEnded = attempt().catch(() => true);
  while (mayWait()) if (await Promise.race([hasEnded, sleep(POLL_MS, false)])) return;
}

function isLatest({
  lease,
  cluster,
  primaryState,
}: Needs<'cluster' | 'lease' | 'primaryState'>): boolean {
  const { proposedVersion } = primaryState;
  return lease.valid || !canBeReplaced({ state: cluster.state, proposedVersion });
}

async function hasAlwaysWaited({
  server,
  primaryState,
}: Needs<'primaryState' | 'server'>): Promise<boolean> {
  const { sourceActive, unacknowledgedCommits } = await server.sql.waits();
  const allowed = primaryState.prepared?.unacknowledgedBefore ?? 0;
  return sourceActive && unacknowledgedCommits <= allowed;
}
