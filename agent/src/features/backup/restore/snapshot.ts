import type { BackupManifest } from '@radondb/api/backup';
import { unpackSnapshot, whyNotOf } from '@radondb/backup/job';
import { RestoreError, type RestoreOptions } from '@radondb/backup/restore';
import { readSnapshotData, removeSnapshotData } from '../../../ha/disk/snapshot-volume.ts';

/** A restore that was changed from a snapshot to a backup in the store needs the space. */
export async function removeUnusedSnapshot(
  directory: string,
  backup: BackupManifest,
): Promise<void> {
  if (backup.snapshot === undefined) await removeSnapshotData(directory);
}

/** Takes the data of a snapshot from the member's own volume, which was created from it. */
export function fromOwnVolume(
  directory: string,
  backup: BackupManifest,
): NonNullable<RestoreOptions['unpackSnapshot']> {
  return async (target) => {
    const data = await readSnapshotData(directory);
    const problem =
      data === null
        ? "the member's volume was not created from it, or an earlier attempt has used up its data"
        : whyNotOf(data, backup);
    if (data !== null && problem === null) return await unpackSnapshot(data, backup, target);
    throw new RestoreError(
      'SnapshotUnavailable',
      `Cannot restore the snapshot ${backup.snapshot}: ${problem}. Check that the VolumeSnapshot exists in this namespace, delete the new cluster and its claims, and create it again`,
    );
  };
}
