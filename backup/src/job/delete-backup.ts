import { BACKUP_FILES, backupFolder, timelineFolder } from '@radondb/api/backup';
import { listBackups } from '../backups/catalog.ts';
import { heldUntilMs } from '../backups/hold.ts';
import { BackupError } from '../errors.ts';
import type { Job } from './job.ts';

/** The `delete` task. It succeeds if the backup is already gone. */
export async function deleteBackup(job: Job, id: string, timelineEnded: boolean): Promise<void> {
  const { store, timeline, signal } = job;
  job.report({ phase: 'Deleting', message: `Deleting backup ${id}` });
  await removeBackup(job, id);
  if (!timelineEnded) return;
  const { backups, unusable } = await listBackups(store, timeline, { signal });
  if (backups.length + unusable.length === 0) await removeTimeline(job);
}

/** @throws StoreError */
export async function removeTimeline({ store, timeline, signal, report }: Job): Promise<void> {
  report({ phase: 'Deleting', message: `Deleting the archive of timeline ${timeline.clusterId}` });
  for await (const { key } of store.list(timelineFolder(timeline), { signal })) {
    await store.delete(key, { signal });
  }
}

/** @throws BackupError BackupInUse; StoreError */
export async function removeBackup({ store, timeline, signal }: Job, id: string): Promise<void> {
  const folder = backupFolder(timeline, id);
  const names: string[] = [];
  for await (const { key } of store.list(folder, { signal })) names.push(key.slice(folder.length));
  const { manifest, started, data, encryptedData } = BACKUP_FILES;
  if (heldUntilMs(names) > Date.now()) {
    throw new BackupError('BackupInUse', `Cannot delete backup ${id}: a restore is reading it`);
  }
  // B2: a backup must not exist without its data, even if this is interrupted.
  if (names.includes(manifest)) await store.delete(folder + manifest, { signal });
  else {
    for (const name of [data, encryptedData]) {
      // Listing uploads needs a permission of its own. A lifecycle rule can do the same.
      await store.discardUnfinished(folder + name, { signal }).catch(() => {});
    }
  }
  for (const name of names) {
    if (name !== manifest && name !== started) await store.delete(folder + name, { signal });
  }
  await store.delete(folder + started, { signal });
}
