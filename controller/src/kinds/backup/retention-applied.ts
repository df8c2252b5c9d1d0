/** The condition RetentionApplied, which exists only while retention has a problem. Pure. */
import type { MysqlClusterStatus } from '@radondb/api';
import type { ConditionDraft } from '@radondb/api/status';
import type { StoredBackup } from '../stored-backups.ts';
import { sentence } from './conditions.ts';
import { BACKUP_EVENT_REASONS } from './reasons.ts';

/** @param current see `currentBackups` */
export function retentionProblems(
  current: readonly StoredBackup[],
  cluster: MysqlClusterStatus | undefined,
): readonly ConditionDraft[] {
  // A failed backup has its own alert.
  const last = current.findLast(({ status }) => status?.id && status.retention);
  const ofCopy = cluster?.backupCopy?.retentionProblem;
  const problem = last?.status?.retention?.problem ?? (ofCopy && `In the second store: ${ofCopy}`);
  if (problem === undefined) return [];
  const reason = BACKUP_EVENT_REASONS.retentionFailed;
  return [{ type: 'RetentionApplied', status: 'False', reason, message: sentence(problem) }];
}
