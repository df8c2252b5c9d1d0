/**
 * Finds replicas that are so far behind that commits would stall if they depended on them. Pure.
 */
import { containsGtids, type MysqlReport, parseGtidSet, unionGtids } from '@radondb/api';
import type { ClusterView } from '@radondb/api/status';

/** The same limit as for a joining member (agent/src/ha/core/membership.ts). */
const MAX_LAG_MS = 5_000;

/**
 * A voter is `following` as soon as it has the transactions that its epoch started with. It may
 * still be receiving later ones, and acknowledges no new commit until it has them. A joining member
 * is not counted, because no commit waits for it.
 */
export function isCatchingUp(view: ClusterView, name: string): boolean {
  if (name === view.log?.primary || !view.readyVoters.includes(name)) return false;
  const report = view.members.get(name) ?? null;
  // No commit waits for the members of a standby, and its link may be down for a long time.
  if (view.site?.role === 'standby') return report?.mysql?.ioRunning !== true;
  if (report === null || report.amnesiac || !isConnected(report.mysql)) return true;
  return (report.mysql.lagMs ?? Number.POSITIVE_INFINITY) > MAX_LAG_MS;
}

/** Whether the replica can acknowledge new commits at once, regardless of its applier lag. */
export function hasReceivedAll(view: ClusterView, name: string): boolean {
  const { log, members, receivingVoters } = view;
  const written = members.get(log?.primary ?? '')?.mysql?.gtidExecuted;
  const mysql = members.get(name)?.mysql ?? null;
  if (written === undefined || !receivingVoters.includes(name)) return false;
  if (mysql?.semiSyncReplica !== true || !mysql.ioRunning) return false;
  const held = unionGtids(parseGtidSet(mysql.gtidExecuted), parseGtidSet(mysql.gtidRetrieved));
  return containsGtids(held, parseGtidSet(written));
}

function isConnected(mysql: MysqlReport | null): mysql is MysqlReport {
  return mysql?.semiSyncReplica === true && mysql.ioRunning && mysql.sqlRunning;
}
