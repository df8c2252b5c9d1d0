/**
 * An account statement holds the ACL cache lock until its commit is acknowledged, and every login
 * needs that lock. If a replica must log in to acknowledge it, they wait for each other. KILL does
 * not end the wait, and disabling semi-sync would violate I1, so the agent kills mysqld. For the
 * protocol, that is an ordinary crash (I9).
 */

import type { MemberReport } from '@radondb/api';
import { timeoutSignal } from '@radondb/runtime';
import type { MemberContext } from '../context.ts';
import { otherVoters, reportsOf } from '../peer-reports.ts';
import { servingEpoch } from '../roles.ts';

const BLOCKED_MS = 2_000;
/** A connected replica that has acknowledged nothing for this long may have a full disk. */
const STUCK_MS = 10_000;
const ASK_MS = 1_000;
const WAITING_LOGIN = `SELECT 1 FROM performance_schema.processlist
  WHERE STATE = 'Waiting for acl cache lock' AND TIME > 1 LIMIT 1`;

/**
 * Whether commits depend on a voter that is ready to log in. Connected replicas may only be slow,
 * and while too few are running, a failover would end the reads without restoring the writes.
 *
 * @param others the reports of the other voters; null for one that does not answer
 */
export function commitsNeedLogin(
  others: readonly (MemberReport | null)[],
  w: number,
  blockedMs: number,
): boolean {
  const running = others.filter((it) => it?.mysql || it?.state === 'cloning');
  const connected = others.filter((it) => it?.mysql?.ioRunning && it.mysql.semiSyncReplica);
  return connected.length < (blockedMs < STUCK_MS ? w : running.length) && running.length >= w;
}

/** Kills the primary's mysqld if its commits and the logins of its replicas wait for each other. */
export async function endLoginDeadlock(context: MemberContext): Promise<void> {
  const { server, clock, supervisor, primaryState, observed } = context;
  const { blockedSinceMs } = observed;
  const epoch = servingEpoch(context);
  if (blockedSinceMs === null || clock.monotonicMs() - blockedSinceMs < BLOCKED_MS) return;
  const signal = timeoutSignal(ASK_MS);
  if ((await server.sql.rows('find blocked logins', WAITING_LOGIN, { signal })).length === 0)
    return;
  // The primary's own count of replicas includes connections whose other end has lost power.
  const others = await reportsOf(context, otherVoters(context));
  if (observed.blockedSinceMs !== blockedSinceMs || servingEpoch(context) !== epoch) return;
  if (!commitsNeedLogin(others, primaryState.waitsFor, clock.monotonicMs() - blockedSinceMs))
    return;
  await supervisor.kill('LoginsBlocked', { epoch });
}
