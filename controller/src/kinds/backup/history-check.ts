/** B3: no Job changes a timeline until the archiver has found that it is the cluster's own. Pure. */
import { FOREIGN_HISTORY } from '@radondb/api';
import type { BackupTask } from '@radondb/api/v1';
import type { Verdict } from '../accounts/verdict.ts';
import type { StoredBackup } from '../stored-backups.ts';
import { inCurrentTimeline } from './protection.ts';
import { BACKUP_REASONS as R } from './reasons.ts';
import { conditionOf, type SourceCluster } from './source-cluster.ts';

/** Null if the Job may start. A cluster without an archiver has no Archiving condition. */
export function whyHistoryUnknown(
  cluster: SourceCluster | null,
  backup: StoredBackup,
  task: BackupTask,
): Verdict<string> | null {
  const status = cluster?.object.status;
  const archiving = conditionOf(status, 'Archiving');
  if (cluster === null || archiving === undefined || task === 'verify' || task === 'find')
    return null;
  if (task === 'delete' && inCurrentTimeline(cluster, [backup]).length === 0) return null;
  const { reason, message } = archiving;
  if (reason === FOREIGN_HISTORY) return { state: 'stalled', reason, message };
  if (archiving.status === 'True') return null;
  // A backup Job compares the store itself, and reports what is wrong with it. A store that can be
  // read but is full needs the deletions.
  const available = conditionOf(status, 'Available');
  const isSurveyed =
    Date.parse(status?.backupStore?.checkedAt ?? '') >=
    Date.parse(available?.lastTransitionTime ?? '');
  if (archiving.status === 'False' && (task === 'backup' || isSurveyed)) return null;
  const advice =
    task === 'delete' ? ' To delete only this object, set spec.reclaimPolicy to Retain.' : '';
  return {
    state: 'waiting',
    reason: R.waitingForCluster,
    message: `Waiting until the primary of ${cluster.object.metadata.name} has read the store.${advice} ${message}`,
  };
}
