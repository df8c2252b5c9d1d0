/** Backups of format 1, which only earlier releases write. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { BACKUP_FILES, backupFolder } from '@radondb/api/backup';
import { pack } from 'tar-stream';
import { encodeObject, measure } from '../../src/backups/codec.ts';
import { listData } from '../../src/backups/data-archive.ts';
import { asJson } from '../../src/backups/marks.ts';
import { unpackBackup } from '../../src/backups/unpack-backup.ts';

/** A data directory as one tar stream. */
export async function* packData(folder: string) {
  const archive = pack();
  for (const { path: name, isFolder, bytes, diskBytes } of await listData(folder)) {
    const pax = diskBytes < bytes ? { comment: 'sparse' } : null;
    if (isFolder) archive.entry({ name, type: 'directory', mode: 0o750 });
    else archive.entry({ name, mode: 0o640, pax }, await readFile(join(folder, name)));
  }
  archive.finalize();
  yield* archive;
}

/** Stores `folder` as a backup with the ID and the facts of `draft`. @returns its manifest */
export async function storeInFormat1({ store, signal }, folder, draft, recipients = []) {
  const place = backupFolder(draft.timeline, draft.id);
  const file = recipients.length === 0 ? BACKUP_FILES.data : BACKUP_FILES.encryptedData;
  const stored = measure(encodeObject(packData(folder), { recipients }));
  await store.put(place + file, stored.chunks, { signal });
  const { bytes: storedBytes, sha256 } = stored.digest();
  const bytes = (await listData(folder)).reduce((sum, it) => sum + it.bytes, 0);
  const data = { file, bytes, diskBytes: bytes, storedBytes, sha256, recipients };
  const manifest = { ...draft, formatVersion: 1, data };
  await store.put(place + BACKUP_FILES.manifest, asJson(manifest), { signal });
  return manifest;
}

/** Stores the data of a backup again, under another ID. @param folder an empty one */
export async function inFormat1(job, manifest, folder, identities = []) {
  await unpackBackup(job.store, manifest, folder, { identities });
  const id = manifest.id.replace(/-.*/, '-00000001');
  return await storeInFormat1(job, folder, { ...manifest, id }, manifest.data.recipients);
}
