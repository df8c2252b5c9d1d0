/** The `verify` task: restores a backup from the store and checks its tables. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  BACKUP_FILES,
  BACKUP_FORMAT_VERSION,
  type BackupManifest,
  backupFolder,
  type JobResult,
  timelineFolder,
} from '@radondb/api/backup';
import { parseGtidSet } from '@radondb/api/gtid';
import type { Workplace } from '@radondb/mysql/server';
import { codeOf, messageOf } from '@radondb/runtime';
import { readArchive } from '../archiver/catalog.ts';
import { followArchive } from '../archiver/chain.ts';
import { readBackup } from '../backups/catalog.ts';
import { readIdentities } from '../backups/encryption.ts';
import { withHold } from '../backups/hold.ts';
import { downloadData } from '../backups/unpack-backup.ts';
import { withRestoredData } from '../restore/restore-data.ts';
import { checkTables } from './check-tables.ts';
import { shortened } from './failure.ts';
import type { Job } from './job.ts';
import { asJson } from './publish.ts';

type Verification = NonNullable<JobResult['verification']>;

/** These say that the backup cannot be restored. Other errors say nothing about the backup. */
const VERDICTS = ['BackupDamaged', 'MYSQLD_START', 'MYSQL_UNREACHABLE', 'MYSQL_STATEMENT'];
/** The verification fails, but the backup itself may be good. */
const NOT_THE_BACKUP = ['KeyInvalid', 'ReplayFailed', 'ArchiveDamaged', 'ARCHIVE_DAMAGED'];

export async function verifyBackup(
  job: Job,
  id: string,
  { place, keyDir }: { readonly place: Workplace; readonly keyDir: string | undefined },
): Promise<Verification> {
  const { store, timeline, signal } = job;
  const key = backupFolder(timeline, id) + BACKUP_FILES.verified;
  const verdict = (outcome: Verification['outcome'], message: string): Verification => ({
    outcome,
    message: shortened(message),
    at: new Date().toISOString(),
  });
  try {
    const { manifest, verified } = await readBackup(store, timeline, id, { signal });
    return await withHold(store, manifest, async () => {
      const identities = await readIdentities(keyDir);
      if (manifest.data.recipients.length > 0 && identities.length === 0) {
        for await (const _ of downloadData(store, manifest, downloading(job)));
        return verdict(
          'KeyMissing',
          'The stored object has the expected SHA-256 digest, but it was not restored, because it is encrypted and no private key is configured',
        );
      }
      const found = await restoreAndCheck(job, manifest, place, identities);
      const result = verdict(
        'Verified',
        `Restored the backup, replayed the archive and checked ${found.tables} tables`,
      );
      // B2: the record of the first verification is not replaced.
      if (verified === null) {
        const record = { formatVersion: BACKUP_FORMAT_VERSION, verifiedAt: result.at, ...found };
        await store.put(key, asJson(record), { signal });
      }
      return result;
    });
  } catch (error) {
    signal.throwIfAborted();
    if (NOT_THE_BACKUP.includes(codeOf(error))) return verdict('Failed', messageOf(error));
    if (!VERDICTS.includes(codeOf(error))) throw error;
    // B8: retention must not rely on a damaged backup. A server may also fail for lack of memory.
    if (codeOf(error) === 'BackupDamaged') await store.delete(key, { signal }).catch(() => {});
    return verdict('Failed', messageOf(error));
  }
}

function downloading({ signal, report }: Job) {
  const onProgress = (bytes: { bytesDone: number; bytesTotal: number }): void =>
    report({ phase: 'Downloading', ...bytes });
  return { signal, onProgress };
}

async function restoreAndCheck(
  job: Job,
  manifest: BackupManifest,
  place: Workplace,
  identities: readonly string[],
): Promise<{ gtids: string; tables: number }> {
  const { store, signal, report } = job;
  const folder = join(place.directory, 'verify');
  const archive = await readArchive(store, timelineFolder(manifest.timeline), { signal });
  // A gap is reported by the archiver, and says nothing about this backup.
  const { spans } = followArchive(parseGtidSet(manifest.gtids), archive);
  const plan = { backup: manifest, spans, point: { kind: 'archive-end' } } as const;
  const options = { place, folder, identities, signal, report };
  try {
    return await withRestoredData(store, plan, options, async ({ session, gtids }) => ({
      gtids: String(gtids),
      tables: await checkTables(session, report),
    }));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
