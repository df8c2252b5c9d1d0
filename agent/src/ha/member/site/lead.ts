/** What the lead of a standby does in place of a promotion. It is never made writable (D1). */

import { formatGtidSet, parseGtidSet, unionGtids } from '@radondb/api';
import type { PrimaryTerm } from '../../core/cluster-log.ts';
import { upstreamOf } from '../../core/site.ts';
import type { Needs } from '../context.ts';
import { admitMembers } from '../replication/admit.ts';
import { isLeading } from '../roles.ts';
import { proposeChange } from './change.ts';
import type { SiteContext } from './state.ts';

const SLICE_MS = 1_000;
const RECEIVER_DEADLINE_MS = 2_500;

/** Lets the other members replicate from this one. Returns false until it has applied enough. */
export async function prepareLead(
  context: Needs<
    'cluster' | 'config' | 'credentials' | 'file' | 'primaryState' | 'replicaState' | 'server'
  >,
  { epoch, base, writer }: PrimaryTerm,
  signal: AbortSignal,
): Promise<boolean> {
  const { server, file, cluster, primaryState } = context;
  // Without a writer, `open` makes the base the site's final history, so it must be durable.
  if (writer === undefined) {
    const within = { deadlineMs: SLICE_MS, signal };
    if (!(await server.sql.waitExecuted(parseGtidSet(base), within))) return false;
  }
  const { generation } = server;
  await admitMembers(context, cluster.state.config.voters);
  if (file.record.founds) await file.update({ founds: null });
  primaryState.recordWaitCount(cluster.state.config.w);
  primaryState.markPrepared({ epoch, generation, barrier: '', steps: [], unacknowledgedBefore: 0 });
  return true;
}

/** Runs in the member's turn, and returns its content. The next step restarts replication. */
export async function stopReceiving({
  server,
  replicaState,
  otherSite,
}: Pick<SiteContext, 'otherSite' | 'replicaState' | 'server'>): Promise<string> {
  replicaState.invalidateChannel();
  otherSite.link?.closeTunnel();
  if (!(await server.sql.stopReceiver(RECEIVER_DEADLINE_MS)))
    throw new Error('the receiver did not stop');
  const { executed, retrieved } = await server.sql.content();
  return formatGtidSet(unionGtids(executed, retrieved));
}

/** Runs in the member's turn. Returns whether the archive had anything that the lead lacked. */
export async function applyArchive(context: SiteContext, signal: AbortSignal): Promise<boolean> {
  const { link } = context.otherSite;
  const { epoch } = context.cluster.state;
  const writer = upstreamOf(context.cluster.state);
  if (link?.applyArchive === undefined || writer === null || !isLeading(context)) return false;
  await stopReceiving(context);
  try {
    const hasApplied = await link.applyArchive(writer, signal, context.server.sql);
    const later = link.archivedWriter?.(writer) ?? null;
    if (later === null) return hasApplied;
    // The next epoch's lead applies the rest, once the log names its writer (D3).
    const cause = `the archive continues with epoch ${later.epoch} of term ${later.term}`;
    const change = { kind: 'follow', writer: later } as const;
    return (await proposeChange(context, { epoch, change, cause })) || hasApplied;
  } catch (error) {
    signal.throwIfAborted();
    context.log.warn({ error: String(error) }, 'cannot apply the binlog archive');
    return false;
  }
}

/** Replaces the data of a lead by running `copy`, unless the archive has what it lacks. */
export async function rebuildLead(
  context: SiteContext,
  copy: () => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const { repair } = context;
  if (repair.takeArchiveAttempt() && (await applyArchive(context, signal)))
    return repair.withdraw();
  // This is set before mysqld exits, or the raft leader would take the exit for a failure.
  repair.markCloning(true);
  await copy().finally(() => repair.markCloning(false));
}
