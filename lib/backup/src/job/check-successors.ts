/** B8: no backup is given up for one whose stored bytes have never been read. */
import { dataObjectsOf } from '@radondb/api/backup';
import { codeOf, messageOf } from '@radondb/runtime';
import type { StoredBackup } from '../backups/catalog.ts';
import { markFailed } from '../backups/marks.ts';
import { checkDigests } from '../backups/unpack-backup.ts';
import { shortened } from './failure.ts';
import type { Job } from './job.ts';

/**
 * Checks the oldest readable one, because the whole window can be restored from it.
 * @returns false if that needs more than `maxReadBytes`
 * @throws BackupError BackupDamaged, after it has marked that backup as failed; StoreError
 */
export async function checkSuccessors(
  job: Job,
  [backup, ...later]: readonly StoredBackup[],
  maxReadBytes: number,
): Promise<boolean> {
  if (backup === undefined || backup.verified !== null) return true;
  const { store, signal, report } = job;
  const { manifest, checkedObjects } = backup;
  const unread = dataObjectsOf(manifest).slice(checkedObjects);
  if (unread.length === 0) return true;
  if (unread.reduce((sum, it) => sum + it.storedBytes, 0) > maxReadBytes) return false;
  const message = `Checking backup ${manifest.id} before older data is deleted`;
  const onProgress = (bytes: object): void => report({ phase: 'Downloading', message, ...bytes });
  try {
    await checkDigests(store, manifest, { signal, onProgress }, checkedObjects);
    return true;
  } catch (error) {
    // It may be in a cold storage class.
    if (codeOf(error) === 'STORE_DENIED' && later.length > 0)
      return await checkSuccessors(job, later, maxReadBytes);
    if (codeOf(error) === 'BackupDamaged')
      await markFailed(store, manifest, shortened(messageOf(error)), { signal }).catch(() => {});
    throw error;
  }
}
