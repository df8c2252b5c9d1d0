/** Compares what a member runs with to the ConfigMap. Pure. */
import type { ClusterConfig, MemberReport } from '@radondb/api';

export type Revisions = Pick<ClusterConfig, 'restartRevision' | 'dynamicRevision'>;
type Report = MemberReport | null | undefined;

/** An agent of 0.6.0 has the revisions that count in `online`. */
function reported(report: Report): Pick<MemberReport, 'restartRevision' | 'configRevision'> {
  return report?.online ?? report ?? {};
}

/** The member reports that it has started with these settings. */
export function hasStartedWith(report: Report, wanted: Revisions): boolean {
  return reported(report).restartRevision === wanted.restartRevision;
}

/** The member reports that it has started with other settings. */
export function lacksRestart(report: Report, wanted: Revisions): boolean {
  return reported(report).restartRevision !== undefined && !hasStartedWith(report, wanted);
}

/** False while mysqld is starting. */
export function lacksSettings(report: Report, wanted: Revisions): boolean {
  if (report?.mysql === null && report.mysqldPid !== null) return false;
  const { configRevision } = reported(report);
  return configRevision !== undefined && configRevision !== wanted.dynamicRevision;
}
