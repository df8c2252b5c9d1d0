import { listBackups, type StoredBackup } from '../backups/catalog.ts';
import { BackupError } from '../errors.ts';
import type { Job } from './job.ts';

/**
 * The `find` task, which only reads.
 * @throws BackupError BackupNotFound or BackupDamaged; StoreError
 */
export async function findBackup(
  { store, timeline, signal }: Job,
  { uid, id }: { readonly uid: string; readonly id?: string },
): Promise<StoredBackup> {
  const { backups, unusable } = await listBackups(store, timeline, { signal });
  const found = backups.find(({ manifest }) => manifest.owner.uid === uid);
  if (found !== undefined) return found;
  const damaged = unusable.find((it) => it.id === id);
  if (damaged !== undefined) throw new BackupError('BackupDamaged', damaged.problem);
  const why = id === undefined ? 'it had not completed' : `${id} is no longer in the store`;
  throw new BackupError('BackupNotFound', `This Backup was created again, but ${why}`);
}
