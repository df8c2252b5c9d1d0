/** Restores a backup and the archive after it into a folder. */

import { mkdir } from 'node:fs/promises';
import { formatBytes } from '@radondb/api';
import type { BackupManifest } from '@radondb/api/backup';
import { codeOf } from '@radondb/runtime';
import { spaceOf } from '@radondb/runtime/files';
import { prepareDownload, unpackBackup } from '../backups/unpack-backup.ts';
import { BackupError } from '../errors.ts';
import type { Store } from '../store/store.ts';
import { Checkpoint } from './checkpoint.ts';
import { fillFromSnapshot, type SnapshotOptions } from './from-snapshot.ts';
import {
  CurableError,
  type Planned,
  type Remedy,
  type ReplayServerOptions,
  type RestoredServer,
  replay,
} from './replay-server.ts';
import { memberMyCnf } from './replay-settings.ts';
import { readSpec } from './source.ts';

/** The redo log, the temporary files of the server and two relay log files. */
const WORKING_BYTES = 256 * 1024 ** 2;
/** After these, what an interrupted replay has left may be the cause. */
const STARTS_AGAIN = ['ReplayFailed', 'BackupDamaged', 'MYSQLD_START', 'MYSQL_STATEMENT'];

export interface RestoreOptions extends SnapshotOptions, ReplayServerOptions {
  /** A member's my.cnf, for a timeline that has not recorded its spec. */
  readonly myCnf?: string | undefined;
  /** Reads the backup before the replay, and must leave it as a cleanly stopped server does. */
  readonly onUnpacked?: (() => Promise<void>) | undefined;
}

/**
 * Runs `work` on a private server that has exactly the planned transactions (B7), and then shuts
 * it down cleanly. The files are not synced.
 * @throws RestoreError, BackupError, ArchiveDamagedError, StoreError, MysqldStartError
 */
export async function withRestoredData<T>(
  store: Store,
  plan: Planned,
  options: RestoreOptions,
  work: (server: RestoredServer) => Promise<T>,
): Promise<T> {
  const { backup } = plan;
  const { folder, identities, signal, report } = options;
  const checkpoint = new Checkpoint(folder, plan, options.ignoreConflicts === true);
  let isReplayed = false;
  const finish = async (server: RestoredServer): Promise<T> => {
    isReplayed = true;
    // What `work` changes has no GTID. After mere reads, the next attempt keeps the restore.
    if (options.onlyReads !== true) await checkpoint.remove();
    return await work(server);
  };
  const ownMyCnf = options.myCnf ?? memberMyCnf({});
  const specMyCnf = await readSpec(store, [backup.timeline], { identities, signal })
    .then((spec) => (spec === undefined ? ownMyCnf : memberMyCnf(spec)))
    .catch(() => ownMyCnf);
  // The recorded spec may have a value that the members rejected too.
  const run = { store, plan, checkpoint, myCnfs: [...new Set([specMyCnf, ownMyCnf])] };
  await mkdir(folder, { recursive: true, mode: 0o750 });
  if (await checkpoint.exists()) {
    await requireRoom(backup, 0, options);
    try {
      return await replay({ ...run, start: 'resumed' }, options, finish);
    } catch (error) {
      if (signal.aborted || isReplayed || !STARTS_AGAIN.includes(codeOf(error))) throw error;
    }
  }
  const fromBackup = async (start: 'first' | Remedy): Promise<T> => {
    await checkpoint.remove();
    if (backup.snapshot === undefined) {
      await requireRoom(backup, await prepareDownload(backup, folder), options);
      await unpackBackup(store, backup, folder, {
        identities,
        signal,
        onProgress: (bytes) => report({ phase: 'Downloading', ...bytes }),
      });
    } else await fillFromSnapshot(backup, options);
    await options.onUnpacked?.();
    await checkpoint.create();
    return await replay({ ...run, start }, options, finish);
  };
  return await fromBackup('first').catch((error: unknown) => {
    if (!(error instanceof CurableError)) throw error;
    return fromBackup(error.remedy);
  });
}

async function requireRoom(
  backup: BackupManifest,
  downloadBytes: number,
  { folder, reserveBytes = 0 }: RestoreOptions,
): Promise<void> {
  const { freeBytes } = await spaceOf(folder);
  const needed = downloadBytes + WORKING_BYTES + reserveBytes;
  if (freeBytes >= needed) return;
  throw new BackupError(
    'VolumeTooSmall',
    `Restoring backup ${backup.id} needs at least ${formatBytes(needed)}, and the volume has only ${formatBytes(freeBytes)} free. Increase spec.storage.size`,
  );
}
