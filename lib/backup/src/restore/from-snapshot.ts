import { rm } from 'node:fs/promises';
import type { BackupManifest } from '@radondb/api/backup';
import type { Workplace } from '@radondb/mysql/server';
import { RestoreError } from './errors.ts';

interface Target {
  readonly place: Workplace;
  readonly folder: string;
  readonly signal: AbortSignal;
}

export interface SnapshotOptions {
  /** Creates the folder with the data of a snapshot. Only a volume that was made from one can. */
  readonly unpackSnapshot?: ((target: Target) => Promise<void>) | undefined;
}

/** Takes the place of the download. */
export async function fillFromSnapshot(
  { id }: BackupManifest,
  { unpackSnapshot, place, folder, signal }: SnapshotOptions & Target,
): Promise<void> {
  if (unpackSnapshot === undefined) {
    const problem = `Backup ${id} is a volume snapshot, which can be restored only into a new cluster`;
    throw new RestoreError('SnapshotUnavailable', problem);
  }
  await rm(folder, { recursive: true, force: true });
  await unpackSnapshot({ place, folder, signal });
}
