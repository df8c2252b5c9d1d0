/** Compares Backup objects with what the primary has found in the store. */
import { parseTimeUs } from '../restore-point.ts';
import type { BackupStatus } from '../v1/backup.ts';
import { STORE_KINDS, storePathOf } from '../v1/backup-store.ts';
import type { MysqlClusterStatus } from '../v1/mysql-cluster.ts';

/** The times of a Backup and of a listing come from different clocks. */
const CLOCK_SKEW_MS = 30_000;

/**
 * Where the backups of a timeline are. Credentials and other ways of reaching a store do not
 * matter.
 */
export function locationOf({
  store = {},
  timeline,
}: Pick<BackupStatus, 'store' | 'timeline'> = {}): string {
  const { s3, azure, gcs, volume } = store;
  const kind = STORE_KINDS.find((it) => store[it] !== undefined);
  // Only in S3 does the meaning of a name depend on the endpoint.
  const names = [
    s3?.endpoint,
    (s3 ?? gcs)?.bucket,
    azure?.account,
    azure?.container,
    volume?.claimName,
  ];
  return [kind, ...names, storePathOf(store), timeline]
    .flatMap((part) => part?.replace(/\/$/, '') || [])
    .join('/');
}

/** Whether a later listing has found that the backup is gone, incomplete or marked as failed. */
export function isLostFromStore(
  backup: BackupStatus | undefined,
  cluster: MysqlClusterStatus | undefined,
): boolean {
  const found = cluster?.backupStore;
  if (backup?.id === undefined || backup.snapshot !== undefined) return false;
  if (found?.location !== locationOf(backup)) return false;
  const isLater = msOf(found.checkedAt) > msOf(backup.completedAt) + CLOCK_SKEW_MS;
  return isLater && !isListedInStore(backup, found);
}

/** Whether the backup is within the period of those that the listing has found. */
export function isListedInStore(
  backup: BackupStatus,
  found: MysqlClusterStatus['backupStore'],
): boolean {
  const atMs = msOf(backup.consistentAt);
  return atMs >= msOf(found?.oldestBackup) && atMs <= msOf(found?.newestBackup);
}

function msOf(time = ''): number {
  return (parseTimeUs(time) ?? Number.NaN) / 1_000;
}
