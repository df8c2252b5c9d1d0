import { mkdir, statfs } from 'node:fs/promises';
import { formatBytes } from '@radondb/api';
import { type BackupManifest, backupFolder } from '@radondb/api/backup';
import { BackupError } from '../errors.ts';
import { type Chunks, isNotFound, type Store, type StoreCall } from '../store/store.ts';
import { checked, decodeObject } from './codec.ts';
import { unpackData } from './data-archive.ts';

export interface DownloadCall extends StoreCall {
  /** Counts stored bytes. */
  readonly onProgress?: ((progress: { bytesDone: number; bytesTotal: number }) => void) | undefined;
}

/**
 * Downloads a backup into a folder that is empty or does not exist, and checks its digest. The
 * files are not synced. After a failure, the caller must remove the folder.
 * @throws BackupError BackupDamaged, KeyInvalid or VolumeTooSmall; StoreError
 */
export async function unpackBackup(
  store: Store,
  manifest: BackupManifest,
  folder: string,
  call: DownloadCall & { readonly identities?: readonly string[] | undefined } = {},
): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o750 });
  const { bavail, bsize } = await statfs(folder);
  if (bavail * bsize < manifest.data.diskBytes) {
    throw new BackupError(
      'VolumeTooSmall',
      `Backup ${manifest.id} needs ${formatBytes(manifest.data.diskBytes)}, and the volume has only ${formatBytes(bavail * bsize)} free`,
    );
  }
  const options = { name: nameOf(manifest), identities: call.identities };
  await unpackData(decodeObject(downloadData(store, manifest, call), options), folder);
}

/** The stored bytes of a backup's data. The iteration fails at the end if their digest is wrong. */
export async function* downloadData(
  store: Store,
  manifest: BackupManifest,
  { signal, onProgress }: DownloadCall,
): Chunks {
  const { file, storedBytes, sha256 } = manifest.data;
  const key = backupFolder(manifest.timeline, manifest.id) + file;
  const stored = store.get(key, { signal });
  let bytesDone = 0;
  try {
    for await (const chunk of checked(stored, { bytes: storedBytes, sha256 }, nameOf(manifest))) {
      bytesDone += chunk.length;
      onProgress?.({ bytesDone, bytesTotal: storedBytes });
      yield chunk;
    }
  } catch (error) {
    if (!isNotFound(error)) throw error;
    const problem = `${nameOf(manifest)} is damaged: ${store.description}/${key} is missing`;
    throw new BackupError('BackupDamaged', problem);
  }
}

function nameOf(manifest: BackupManifest): string {
  return `Backup ${manifest.id}`;
}
