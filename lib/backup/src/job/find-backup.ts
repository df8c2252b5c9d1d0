import type { JobResult, JobTask } from '@radondb/api/backup';
import { listBackups, type StoredBackup } from '../backups/catalog.ts';
import { BackupError } from '../errors.ts';
import type { Job } from './job.ts';

/**
 * The `find` task, which only reads.
 * @param result receives the answers for the other backups, even if this one is lost
 * @throws BackupError BackupNotFound or BackupDamaged; StoreError
 */
export async function findBackup(
  { store, timeline, signal }: Job,
  { uid, id, others = [] }: Extract<JobTask, { kind: 'find' }>,
  result: JobResult,
): Promise<StoredBackup> {
  const only = id === undefined ? undefined : [id, ...others.map((it) => it.id)];
  const { backups, unusable } = await listBackups(store, timeline, { signal, only });
  const answers: NonNullable<JobResult['others']> = {};
  for (const other of others) {
    const { manifest, failure } = backups.find((it) => it.manifest.id === other.id) ?? {};
    const isSame =
      manifest?.owner.uid === other.uid && manifest.consistentAt === other.consistentAt;
    if (isSame && failure === null)
      answers[other.key] = [manifest.data.storedBytes, manifest.data.recipients.length > 0];
    else if (!manifest && !unusable.some((it) => it.id === other.id)) answers[other.key] = null;
  }
  if (others.length > 0) result.others = answers;
  const found = backups.find(({ manifest }) => manifest.owner.uid === uid);
  if (found !== undefined) return found;
  const damaged = unusable.find((it) => it.id === id);
  if (damaged !== undefined) throw new BackupError('BackupDamaged', damaged.problem);
  const why = id === undefined ? 'it had not completed' : `${id} is no longer in the store`;
  throw new BackupError('BackupNotFound', `This Backup was created again, but ${why}`);
}
