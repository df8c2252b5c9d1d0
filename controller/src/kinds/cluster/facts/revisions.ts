/**
 * Compares what a member runs with to the ConfigMap. The agents of 0.4.0 and earlier apply fewer
 * variables online, so each member is judged by the revisions that its agent knows. Pure.
 */
import type { ClusterConfig, MemberReport } from '@radondb/api';

export type Revisions = Pick<ClusterConfig, 'restartRevision' | 'dynamicRevision' | 'online'>;
type Report = MemberReport | null | undefined;

/** The member reports that it has started with these settings. */
export function hasStartedWith(report: Report, wanted: Revisions): boolean {
  return report?.online && wanted.online
    ? report.online.restartRevision === wanted.online.restartRevision
    : report?.restartRevision === wanted.restartRevision;
}

/** The member reports that it has started with other settings. */
export function lacksRestart(report: Report, wanted: Revisions): boolean {
  return report?.restartRevision !== undefined && !hasStartedWith(report, wanted);
}

/** False while mysqld is starting, and for an agent that does not support dynamic settings. */
export function lacksSettings(report: Report, wanted: Revisions): boolean {
  if (report?.configRevision === undefined) return false;
  if (report.mysql === null && report.mysqldPid !== null) return false;
  return report.online && wanted.online
    ? report.online.configRevision !== wanted.online.dynamicRevision
    : report.configRevision !== wanted.dynamicRevision;
}
