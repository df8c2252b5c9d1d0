/** The `verify` task: checks the new part of the archive, restores a backup and checks its tables. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  BACKUP_FILES,
  type BackupManifest,
  backupFolder,
  type JobResult,
  VERDICT_FORMAT_VERSION,
} from '@radondb/api/backup';
import { containsGtids, type GtidSet, parseGtidSet, subtractGtids } from '@radondb/api/gtid';
import { isHostFailure, type Workplace } from '@radondb/mysql/server';
import { codeOf, messageOf } from '@radondb/runtime';
import { followArchive } from '../archiver/chain.ts';
import type { TimelineContent } from '../archiver/lineage.ts';
import { TimelineReader } from '../archiver/timeline-reader.ts';
import { readBackup, type StoredBackup } from '../backups/catalog.ts';
import { readIdentities } from '../backups/encryption.ts';
import { withHold } from '../backups/hold.ts';
import { asJson, markFailed } from '../backups/marks.ts';
import { type Records, updateChecks } from '../backups/records.ts';
import { checkDigests } from '../backups/unpack-backup.ts';
import { recordFailure } from '../restore/failures.ts';
import { withRestoredData } from '../restore/restore-data.ts';
import { checkSegments, gapsAround, historyOf, periodAround } from './check-archive.ts';
import { checkTables } from './check-tables.ts';
import { mayContinue, shortened } from './failure.ts';
import type { Job } from './job.ts';

export type Verification = NonNullable<JobResult['verification']>;

/** In the working directory. */
export const VERIFY_FOLDER = 'verify';
/** These say that the backup cannot be restored. Other errors say nothing about the backup. */
export const OF_THE_BACKUP = [
  'BackupDamaged',
  'MYSQLD_START',
  'MYSQL_UNREACHABLE',
  'MYSQL_STATEMENT',
];
export const OF_THE_ARCHIVE = ['ReplayFailed', 'ArchiveDamaged', 'ARCHIVE_DAMAGED'];

export async function verifyBackup(
  job: Job,
  id: string,
  { place, keyDir }: { readonly place: Workplace; readonly keyDir: string | undefined },
): Promise<Verification> {
  const { store, timeline, signal } = job;
  try {
    const backup = await readBackup(store, timeline, id, { signal });
    const identities = await readIdentities(keyDir);
    return await withHold(store, backup.manifest, () => check(job, backup, place, identities));
  } catch (error) {
    signal.throwIfAborted();
    const [code, message] = [codeOf(error), messageOf(error)];
    if (OF_THE_ARCHIVE.includes(code)) {
      await recordFailure(store, { timeline, backup: { timeline, id } }, error, { signal });
      return verdict(
        'ArchiveDamaged',
        `The archive after the backup cannot be replayed. ${message}`,
      );
    }
    if (code === 'KeyInvalid') return verdict('Failed', message);
    if (!OF_THE_BACKUP.includes(code) || isHostFailure(error)) throw error;
    // B8: retention must not rely on a damaged backup. The verdict is reported even if this fails.
    const verified = backupFolder(timeline, id) + BACKUP_FILES.verified;
    if (code === 'BackupDamaged') await store.delete(verified, { signal }).catch(() => {});
    await markFailed(store, { timeline, id }, shortened(message), { signal }).catch(() => {});
    return verdict('Failed', message);
  }
}

export function verdict(outcome: Verification['outcome'], message: string): Verification {
  return { outcome, message: shortened(message), at: new Date().toISOString() };
}

async function check(
  job: Job,
  { manifest, verified, failure }: StoredBackup,
  place: Workplace,
  identities: readonly string[],
): Promise<Verification> {
  const { store, timeline, signal, report } = job;
  if (manifest.data.recipients.length > 0 && identities.length === 0) {
    const onProgress = (bytes: object): void => report({ phase: 'Downloading', ...bytes });
    await checkDigests(store, manifest, { signal, onProgress });
    return verdict(
      'KeyMissing',
      'The stored data has the expected SHA-256 digests, but neither it nor the archive was read, because they are encrypted and no private key is configured',
    );
  }
  const reader = new TimelineReader(store, { signal, saves: timeline });
  const { segments, problems } = await checkSegments(job, identities, reader.index(timeline));
  const period = periodAround(await reader.own(timeline), manifest);
  const { content, forks } = historyOf(await reader.within(timeline, period), manifest);
  const { gtids, tables, assumed } = await restoreAndCheck(
    job,
    { manifest, content },
    place,
    identities,
  );
  const folder = backupFolder(timeline, manifest.id);
  // B2: the record of the first verification is not replaced.
  if (verified === null) {
    const record = { formatVersion: VERDICT_FORMAT_VERSION, verifiedAt: new Date(), gtids, tables };
    await store.put(folder + BACKUP_FILES.verified, asJson(record), { signal });
  }
  if (failure !== null) await store.delete(folder + BACKUP_FILES.failed, { signal });
  const replayed = subtractGtids(gtids, parseGtidSet(manifest.gtids));
  const unrefuted = ({ replayFailures }: Records['checks']) => ({
    replayFailures: replayFailures.filter((it) => !containsGtids(replayed, parseGtidSet(it.gtid))),
  });
  if (content.archive.replayFailures?.length)
    await updateChecks(store, timeline, unrefuted, { signal });
  const found = [...forks, ...problems, ...gapsAround(content, manifest)];
  const done = `Restored the backup, replayed the archive and checked ${tables} tables and ${segments} segments`;
  if (found.length === 0) return verdict('Verified', assumed ? `${done}. ${assumed}` : done);
  const more = found.length > 1 ? ` (and ${found.length - 1} more problems)` : '';
  return verdict(
    'ArchiveDamaged',
    `The backup is intact, but the binlog archive is not. ${found[0]}${more}`,
  );
}

async function restoreAndCheck(
  { store, signal, report, serverMemory }: Job,
  { manifest, content }: { readonly manifest: BackupManifest; readonly content: TimelineContent },
  place: Workplace,
  identities: readonly string[],
): Promise<{ gtids: GtidSet; tables: number; assumed: string | undefined }> {
  const folder = join(place.directory, VERIFY_FOLDER);
  const { spans } = followArchive(parseGtidSet(manifest.gtids), content.archive);
  const plan = { backup: manifest, spans, point: { kind: 'archive-end' } } as const;
  const options = { place, folder, identities, signal, report, serverMemory, onlyReads: true };
  let keepsFolder = false;
  try {
    return await withRestoredData(store, plan, options, async ({ session, gtids, assumed }) => ({
      gtids,
      assumed,
      tables: await checkTables(session, report),
    }));
  } catch (error) {
    keepsFolder = mayContinue(error, signal);
    throw error;
  } finally {
    if (!keepsFolder) await rm(folder, { recursive: true, force: true });
  }
}
