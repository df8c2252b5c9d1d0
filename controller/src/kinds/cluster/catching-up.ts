/** Which replicas follow, and would hold up commits if these depended on them now. Pure. */
import { containsGtids, type MysqlReport, parseGtidSet, unionGtids } from '@radondb/api';
import type { ClusterView } from '@radondb/api/status';

/** As much as whoever joins may lag (agent/src/core/membership.ts). */
const NEAR_MS = 5_000;

/**
 * A voter follows as soon as it has the base of its epoch: all that was written while it was away may still be on its way, and it acknowledges nothing new
 * before it has that. Whoever joins has no vote yet, so no commit waits for it.
 */
export function isCatchingUp(view: ClusterView, name: string): boolean {
  if (name === view.log?.primary || !view.readyVoters.includes(name)) return false;
  const report = view.members.get(name) ?? null;
  // No commit waits for the members of a standby, and its link may be down for a long time.
  if (view.site?.role === 'standby') return report?.mysql?.ioRunning !== true;
  if (report === null || report.amnesiac || !isConnected(report.mysql)) return true;
  return (report.mysql.lagMs ?? Number.POSITIVE_INFINITY) > NEAR_MS;
}

/** It acknowledges what is written now, however long it takes to apply that. */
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
