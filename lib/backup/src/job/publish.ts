/** Stores a prepared copy as a backup. */
import { setTimeout as sleep } from 'node:timers/promises';
import { BACKUP_FILES, type BackupManifest, backupFolder } from '@radondb/api/backup';
import { readBackup } from '../backups/catalog.ts';
import { asJson } from '../backups/marks.ts';
import { BackupError } from '../errors.ts';
import { readObject } from '../store/store.ts';
import type { BackupSource, Job } from './job.ts';
import type { KeptCopy } from './kept-copy.ts';
import { type UploadOrder, upload } from './upload.ts';

const SETTLE_PATIENCE_MS = 10 * 60_000;
const SETTLE_PAUSE_MS = 250;

type Content = Pick<BackupManifest, 'donor' | 'gtids'>;

export interface Publication extends UploadOrder {
  readonly source: Pick<BackupSource, 'check'>;
  readonly kept?: KeptCopy | undefined;
}

/** Resolves to null, with nothing stored, if a failover has discarded a part of the content. */
export async function publish(job: Job, publication: Publication): Promise<BackupManifest | null> {
  const { store, timeline, signal } = job;
  const { id, owner, startedAt } = publication.manifest;
  // B1. A settled transaction stays settled, so the upload can follow the check.
  if (!(await isSettled(job, publication))) return null;
  const folder = backupFolder(timeline, id);
  const started = folder + BACKUP_FILES.started;
  // A store with an object lock would refuse it for the second time.
  if ((await readObject(store, started, { signal }).catch(() => null)) === null)
    await store.put(started, asJson({ owner, startedAt }), { signal });
  const manifest = await upload(job, publication);
  await publication.kept?.saved();
  if (await publication.kept?.isTakenOver())
    throw new BackupError('Interrupted', 'Another Job has taken over the upload');
  // B2: the manifest is written last.
  await store.put(folder + BACKUP_FILES.manifest, asJson(manifest), { signal });
  // Reading it back proves that a restore can, and that no cleanup removed the data meanwhile.
  return (await readBackup(store, timeline, id, { signal })).manifest;
}

export async function isSettled(
  job: Job,
  { source, manifest }: Pick<Publication, 'source'> & { readonly manifest: Content },
): Promise<boolean> {
  job.report({ phase: 'Settling', message: 'Waiting until all transactions are acknowledged' });
  for (const deadline = performance.now() + SETTLE_PATIENCE_MS; performance.now() < deadline;) {
    const { verdict } = await source.check(manifest.donor, manifest.gtids, job.signal);
    if (verdict !== 'pending') return verdict === 'settled';
    await sleep(SETTLE_PAUSE_MS, undefined, { signal: job.signal });
  }
  const problem = 'The copy contains transactions that have not been acknowledged for ten minutes';
  throw new BackupError('ClusterUnavailable', problem);
}
