/** The `verify` task for a snapshot: replays the archive onto a copy of it and checks its tables. */
import { join } from 'node:path';
import { containsGtids, EMPTY_GTIDS, parseGtidSet } from '@radondb/api/gtid';
import { isHostFailure, type Workplace } from '@radondb/mysql/server';
import { codeOf, messageOf } from '@radondb/runtime';
import { followArchive } from '../archiver/chain.ts';
import { TimelineReader } from '../archiver/timeline-reader.ts';
import { readIdentities } from '../backups/encryption.ts';
import { readSnapshot } from '../backups/snapshots.ts';
import { BackupError } from '../errors.ts';
import { type RestoreOptions, withRestoredData } from '../restore/restore-data.ts';
import { historyOf } from './check-archive.ts';
import { checkTables } from './check-tables.ts';
import type { Job } from './job.ts';
import { type SnapshotData, unpackSnapshot } from './snapshot.ts';
import {
  OF_THE_ARCHIVE,
  OF_THE_BACKUP,
  VERIFY_FOLDER,
  type Verification,
  verdict,
} from './verify.ts';

/** The verdict is not written to the store, because nothing there relies on a snapshot. */
export async function verifySnapshot(
  { store, timeline, signal, report, serverMemory }: Job,
  id: string,
  parts: { place: Workplace; keyDir: string | undefined; data: SnapshotData | null },
): Promise<Verification> {
  const { place, data } = parts;
  const backup = await readSnapshot(store, timeline, id, { signal });
  if (backup === null)
    throw new BackupError('BackupNotFound', `The store has no record of snapshot ${id}`);
  if (data === null)
    throw new Error('The volume of the Job does not have the data of the snapshot');
  const after = parseGtidSet(backup.gtids);
  const read = await new TimelineReader(store, { signal }).within(timeline, { after });
  const { content, forks } = historyOf(read, backup);
  const { archive, pruned = EMPTY_GTIDS } = content;
  const { spans, missing } = followArchive(after, archive);
  const plan = { backup, spans, point: { kind: 'archive-end' } } as const;
  try {
    const options: RestoreOptions = {
      ...{ place, signal, report, serverMemory, folder: join(place.directory, VERIFY_FOLDER) },
      onlyReads: true,
      identities: await readIdentities(parts.keyDir),
      unpackSnapshot: (target) => unpackSnapshot(data, backup, target),
    };
    const tables = await withRestoredData(store, plan, options, (it) => checkTables(it, report));
    if (forks.length > 0) return verdict('ArchiveDamaged', `The snapshot is intact. ${forks[0]}`);
    if (!containsGtids(pruned, missing))
      return verdict('ArchiveDamaged', `The snapshot is intact, but the archive lacks ${missing}`);
    const done = `Recovered the snapshot, replayed the archive and checked ${tables} tables`;
    return verdict('Verified', done);
  } catch (error) {
    signal.throwIfAborted();
    const [code, message] = [codeOf(error), messageOf(error)];
    if (OF_THE_BACKUP.includes(code) && !isHostFailure(error)) return verdict('Failed', message);
    const why = `The archive after the snapshot cannot be replayed. ${message}`;
    if (code === 'KeyInvalid') return verdict('KeyMissing', why);
    if (OF_THE_ARCHIVE.includes(code)) return verdict('ArchiveDamaged', why);
    throw error;
  }
}
