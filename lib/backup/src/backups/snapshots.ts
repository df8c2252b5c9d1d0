/** The records of volume snapshots in a store. */
import { createHash } from 'node:crypto';
import {
  BACKUP_FILES,
  BackupFormatError,
  type BackupManifest,
  isBackupId,
  parseBackupManifest,
  snapshotKey,
  snapshotsFolder,
  type Timeline,
} from '@radondb/api/backup';
import { BackupError } from '../errors.ts';
import { readObject, type Store, type StoreCall } from '../store/store.ts';

/** A record is a manifest of format 1 whose stored data is empty. */
export function snapshotManifest(
  facts: Omit<BackupManifest, 'formatVersion' | 'data'> & { readonly snapshot: string },
  { bytes, diskBytes }: { readonly bytes: number; readonly diskBytes: number },
): BackupManifest {
  const empty = { storedBytes: 0, sha256: createHash('sha256').digest('hex'), recipients: [] };
  const data = { file: BACKUP_FILES.data, bytes, diskBytes, ...empty };
  return { formatVersion: 1, ...facts, data };
}

/** Null if the timeline has no snapshot with this ID. @throws BackupError BackupDamaged */
export async function readSnapshot(
  store: Store,
  timeline: Timeline,
  id: string,
  call?: StoreCall,
): Promise<BackupManifest | null> {
  const bytes = isBackupId(id) ? await readObject(store, snapshotKey(timeline, id), call) : null;
  try {
    return bytes && { ...parseBackupManifest(new TextDecoder().decode(bytes)), timeline };
  } catch (error) {
    if (!(error instanceof BackupFormatError)) throw error;
    const problem = `Cannot read the record of snapshot ${id}: ${error.message}`;
    throw new BackupError('BackupDamaged', problem);
  }
}

export async function hasSnapshots(
  store: Store,
  timeline: Timeline,
  call?: StoreCall,
): Promise<boolean> {
  for await (const _ of store.list(snapshotsFolder(timeline), call)) return true;
  return false;
}
