import { isMigrationOver, type MigrationProgress } from '../v1/migration-status.ts';
import type { MysqlCluster } from '../v1/mysql-cluster.ts';

/** Whether the cluster has not cut over yet. Before it has a status, the spec decides. */
export function isMigrating({ spec, status }: Partial<MysqlCluster>): boolean {
  const isKnown = spec?.bootstrap?.migrate !== undefined || status?.migration !== undefined;
  return isKnown && !isMigrationOver(status?.migration);
}

/** `42%, 3 of 10 tables, about 5 min left` */
export function describeMigrationProgress(progress: MigrationProgress): string {
  const { percent, tablesDone, tablesTotal, secondsLeft } = progress;
  const left = secondsLeft === undefined ? '' : `, about ${describeSeconds(secondsLeft)} left`;
  return `${percent}%, ${tablesDone} of ${tablesTotal} tables${left}`;
}

function describeSeconds(seconds: number): string {
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7_200 ? `${Math.round(seconds / 60)} min` : `${(seconds / 3_600).toFixed(1)} h`;
}
