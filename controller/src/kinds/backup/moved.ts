/** A Backup follows its files into the cluster's current store, once a Job has found them there. Pure. */
import type { JobResult } from '@radondb/api/backup';
import { isListedInStore, locationOf } from '@radondb/api/status';
import { type BackupStatus, VERIFY_ANNOTATION } from '@radondb/api/v1';
import { contentDigest } from '../../content-digest.ts';
import { isSamePlace, isSnapshot, type StoredBackup } from '../stored-backups.ts';
import { conditionOf, isStandby, type SourceCluster } from './source-cluster.ts';

interface Seen {
  readonly backup: StoredBackup;
  readonly cluster: SourceCluster | null;
}

/**
 * Identifies what a search depends on, so that one that found nothing is repeated only when the
 * store's settings or its listing have changed, or a verification is requested.
 * @returns null if there is nothing to search
 */
export function searchOf({ backup, cluster }: Seen): string | null {
  const { metadata, status } = backup;
  const store = cluster?.spec.backup?.store;
  if (cluster === null || store === undefined || status?.id === undefined) return null;
  if (isSnapshot(backup) || isSamePlace(status, { ...status, store })) return null;
  const { status: own } = cluster.object;
  if (metadata.deletionTimestamp !== undefined || cluster.spec.paused || isStandby(own))
    return null;
  // The archiver's listing shows that the new store can be reached.
  const location = locationOf({ store, timeline: cluster.timeline ?? '' });
  if (conditionOf(own, 'Archiving') && own?.backupStore?.location !== location) return null;
  const request = metadata.annotations?.[VERIFY_ANNOTATION] ?? '';
  return contentDigest({ store, request, isListed: isListedInStore(status, own?.backupStore) });
}

export function isSearchDue(seen: Seen): boolean {
  return ![null, seen.backup.status?.search].includes(searchOf(seen));
}

/** The Job `find` of an adoption runs before the Backup has an ID. */
export function isSearching({ id, job }: BackupStatus): boolean {
  return job?.task === 'find' && id !== undefined;
}

/** Without a sound copy, the Backup keeps its store, which may still have the data. */
export function afterSearch(seen: Seen, { backup, verification }: JobResult): BackupStatus {
  const { job: _job, progress: _progress, retry: _retry, ...status } = seen.backup.status ?? {};
  const { search, ...moved } = status;
  const store = seen.cluster?.spec.backup?.store;
  const isFound = backup?.id === status.id && verification === undefined;
  return isFound && store && search === searchOf(seen) ? { ...moved, store } : status;
}
