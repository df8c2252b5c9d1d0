/** What users are told when a store has a history that their cluster does not continue. */
import type { Timeline } from './backup/layout.ts';
import { separateCommand } from './copies.ts';
import type { MysqlCluster } from './v1/mysql-cluster.ts';

export const FOREIGN_HISTORY = 'ForeignHistory';
/** With a suffix, it is still a valid name of a cluster. */
const NAME_LENGTH = 24;

export function hasForeignHistory(status: MysqlCluster['status']): boolean {
  return status?.conditions?.some(({ reason }) => reason === FOREIGN_HISTORY) === true;
}

export function describeForeignHistory(timeline: Timeline): string {
  return `Nothing is archived, backed up or deleted, because the store has transactions that this cluster never executed. It runs on older copies of its volumes, or another cluster has the same ID. To keep the stored history and back up this cluster in a new timeline, run "${separateCommand(timeline, 'new-timeline')}"`;
}

/** Restores the timeline into a new cluster, and changes nothing that exists. */
export function restoreCommand(
  { namespace, name, clusterId }: Timeline,
  branch = 0,
  backup?: string,
): string {
  const [root = '', ...incarnation] = clusterId.split('.');
  const parts = [name.slice(0, NAME_LENGTH), root.slice(0, 4), ...incarnation];
  const into = [...parts, ...(branch === 0 ? [] : [`h${branch}`])].join('-');
  // The two options exclude each other.
  const from = backup === undefined ? `--timeline ${clusterId}` : `--backup ${backup}`;
  return `kubectl radondb restore ${name} -n ${namespace} --into ${into} ${from}`;
}
