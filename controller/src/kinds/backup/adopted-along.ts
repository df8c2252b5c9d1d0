/** One Job looks up the data of many Backups that have returned. Pure. */
import type { BackupStatus } from '@radondb/api/v1';
import { contentDigest } from '../../content-digest.ts';
import { activityOf, isSamePlace, type StoredBackup } from '../stored-backups.ts';
import { withConditions } from './conditions.ts';
import type { BackupObservation } from './observation.ts';
import { readOrigin } from './origin.ts';

/** The Backups that the `find` Job of this Backup can adopt too, newest first. */
export function adoptedAlong({ backup, backups }: BackupObservation) {
  return backups.toReversed().flatMap((other) => {
    if (activityOf(other) !== 'adopting' || !isSamePlace(other.status, backup.status)) return [];
    const { adopted, consistentAt } = other.status ?? {};
    const id = readOrigin(other)?.result.id;
    if (adopted === undefined || id === undefined || consistentAt === undefined) return [];
    const wanted = { uid: adopted.uid, id, consistentAt };
    return [{ other, wanted: { ...wanted, key: contentDigest(wanted).slice(0, 12) } }];
  });
}

/** The new status of each of those Backups. One without an answer gets a Job of its own. */
export function adoptionsOf(seen: BackupObservation): readonly [StoredBackup, BackupStatus][] {
  const { run, nowMs } = seen;
  const answers = run.state === 'ended' ? run.result.others : undefined;
  return (answers ? adoptedAlong(seen) : []).flatMap(({ other, wanted: { key, id } }) => {
    const found = answers?.[key];
    if (found === undefined) return [];
    const { verification: _earlier, ...lost } = other.status ?? {};
    const message = `This Backup was created again, but ${id} is no longer in the store`;
    const status = found
      ? { ...other.status, id, storedBytes: found[0], encrypted: found[1] }
      : { ...lost, failure: { reason: 'BackupNotFound', message } };
    return [[other, withConditions(other, status, null, nowMs)]];
  });
}
