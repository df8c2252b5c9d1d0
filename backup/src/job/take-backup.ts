/** The `backup` task, up to the published manifest. */
import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  BACKUP_FILES,
  BACKUP_FORMAT_VERSION,
  type BackupManifest,
  backupFolder,
  type JobTask,
} from '@radondb/api/backup';
import type { Workplace } from '@radondb/mysql/server';
import { listBackups } from '../backups/catalog.ts';
import { encrypterFor } from '../backups/encryption.ts';
import { BackupError } from '../errors.ts';
import { readObject } from '../store/store.ts';
import { cloneDonor } from './clone-donor.ts';
import { removeBackup } from './delete-backup.ts';
import type { BackupSource, Job } from './job.ts';
import { prepareCopy } from './prepare-copy.ts';
import { publish } from './publish.ts';

const ATTEMPTS = 3;
const CLEANUP_MS = 10_000;

type BackupTask = Extract<JobTask, { kind: 'backup' }>;

export async function takeBackup(
  job: Job,
  task: BackupTask,
  parts: { readonly place: Workplace; readonly source: BackupSource },
): Promise<BackupManifest> {
  // A wrong key or store is reported before the clone, which may take hours.
  if (task.recipients?.length) await encrypterFor(task.recipients);
  const earlier = await resume(job, task.owner.uid);
  if (earlier !== null) return earlier;
  for (let attempt = 1; attempt <= ATTEMPTS; attempt += 1) {
    const manifest = await attemptBackup(job, task, parts);
    if (manifest !== null) return manifest;
  }
  const problem = `Failovers discarded transactions of ${ATTEMPTS} clones in a row`;
  throw new BackupError('ClusterUnavailable', problem);
}

/** Finds the backup of an earlier run of this Job, and removes what its killed runs left. */
async function resume(job: Job, uid: string): Promise<BackupManifest | null> {
  const { store, timeline, signal } = job;
  const { backups, unfinished } = await listBackups(store, timeline, { signal });
  for (const { id } of unfinished) {
    const key = backupFolder(timeline, id) + BACKUP_FILES.started;
    // A store that refuses this must not prevent a new backup.
    const started = await readObject(store, key, { signal }).catch(() => null);
    if (started?.includes(JSON.stringify(uid))) await removeBackup(job, id).catch(() => {});
  }
  return backups.find(({ manifest }) => manifest.owner.uid === uid)?.manifest ?? null;
}

async function attemptBackup(
  job: Job,
  { owner, recipients, maxBytesPerSecond }: BackupTask,
  { place, source }: { readonly place: Workplace; readonly source: BackupSource },
): Promise<BackupManifest | null> {
  const { timeline, signal } = job;
  const startedAt = new Date().toISOString();
  // B2: every attempt has keys of its own.
  const id = `${startedAt.replaceAll(/[-:]|\.\d+/g, '')}-${randomBytes(4).toString('hex')}`;
  const folder = join(place.directory, 'copy');
  let isPublishing = false;
  try {
    job.report({ phase: 'Waiting', message: 'Asking the primary for a donor' });
    const donor = await source.donor(signal);
    job.report({ phase: 'Cloning', message: `Cloning ${donor.member}` });
    const settings = await cloneDonor(job, { place, source, donor, folder, maxBytesPerSecond });
    const consistentAt = new Date().toISOString();
    job.report({ phase: 'Preparing', message: 'Recovering the clone' });
    const { gtids, version } = await prepareCopy(place, { folder, settings, signal });
    const manifest = {
      formatVersion: BACKUP_FORMAT_VERSION,
      id,
      timeline,
      owner,
      donor: donor.member,
      startedAt,
      consistentAt,
      gtids,
      mysql: { version, settings },
    } as const;
    isPublishing = true;
    return await publish(job, { folder, manifest, source, recipients, maxBytesPerSecond });
  } catch (error) {
    // Retention removes whatever remains.
    const briefly = { ...job, signal: AbortSignal.timeout(CLEANUP_MS) };
    if (isPublishing) await removeBackup(briefly, id).catch(() => {});
    throw error;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
