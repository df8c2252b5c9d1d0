/** The part of a verification that reads the archive between two backups. */
import { type BackupManifest, timelineFolder } from '@radondb/api/backup';
import {
  countGtids,
  EMPTY_GTIDS,
  intersectGtids,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
} from '@radondb/api/gtid';
import { codeOf, messageOf } from '@radondb/runtime';
import { forEachConcurrently, listSegments, markDamaged } from '../archiver/catalog.ts';
import { followArchive } from '../archiver/chain.ts';
import { ArchiveDamagedError } from '../archiver/format.ts';
import type { TimelineContent } from '../archiver/lineage.ts';
import { openSegments } from '../archiver/open-segments.ts';
import { readRecords, updateChecks } from '../backups/records.ts';
import { isNotFound } from '../store/store.ts';
import type { Job } from './job.ts';

/** S3 dates an object by the start of its upload, which can precede the last listing. */
const UPLOAD_MS = 3_600_000;
const UNREADABLE = ['ARCHIVE_DAMAGED', 'KeyInvalid', 'STORE_DENIED'];

/**
 * Decodes every segment that no verification has read yet, and marks the damaged ones.
 * @returns how many were read, and why some could not be
 * @throws StoreError
 */
export async function checkSegments(
  { store, timeline, signal, report }: Job,
  identities: readonly string[],
): Promise<{ segments: number; problems: readonly string[] }> {
  const { checks } = await readRecords(store, timeline, ['checks'], { signal });
  const listed = await listSegments(store, timelineFolder(timeline), { signal });
  const sinceMs = (checks?.untilMs ?? 0) - UPLOAD_MS;
  const due = listed.filter(({ modifiedMs, isDamaged }) => modifiedMs > sinceMs && !isDamaged);
  const bytesTotal = due.reduce((sum, { bytes }) => sum + bytes, 0);
  const problems: string[] = [];
  let bytesDone = 0;
  let untilMs = Math.min(
    due.reduce((ms, it) => Math.max(ms, it.modifiedMs), 0),
    Date.now(),
  );
  await forEachConcurrently(due, async (segment) => {
    try {
      for await (const { binlog } of openSegments(store, [segment], { identities, signal }))
        for await (const _ of binlog);
    } catch (error) {
      // Retention may have deleted it.
      if (isNotFound(error)) return;
      if (!UNREADABLE.includes(codeOf(error))) throw error;
      problems.push(messageOf(error));
      if (error instanceof ArchiveDamagedError) await markDamaged(store, error.key, { signal });
      // The next verification may have the key or the permission.
      else untilMs = Math.min(untilMs, segment.modifiedMs);
    }
    bytesDone += segment.bytes;
    report({ phase: 'Checking', message: 'Reading the binlog archive', bytesDone, bytesTotal });
  });
  if (due.length > 0) await updateChecks(store, timeline, () => ({ untilMs }), { signal });
  return { segments: due.length, problems };
}

/** Gaps between the previous backup and this one, and damage after it. Pure. */
export function gapsAround(content: TimelineContent, backup: BackupManifest): readonly string[] {
  const { backups, archive, pruned = EMPTY_GTIDS } = content;
  const gtids = parseGtidSet(backup.gtids);
  const previous = backups.findLast(({ consistentAt }) => consistentAt < backup.consistentAt);
  const chain = followArchive(parseGtidSet(previous?.gtids ?? backup.gtids), archive);
  // The archiver reports a gap after the newest backup, and may still be able to fill it.
  const lost = subtractGtids(intersectGtids(chain.missing, gtids), pruned);
  const gap = `The archive lacks ${countGtids(lost)} transaction(s) after backup ${previous?.id}: ${lost}`;
  const damaged = chain.unreadable.map(({ message }) => message);
  return isEmptyGtids(lost) ? damaged : [gap, ...damaged];
}
