/** Reads all Backups of a cluster only for a Backup that has work, so that many are cheap. */
import { memo } from '@radondb/api';
import { type KubeObject, keyOf, type Store } from '@radondb/kube';
import {
  backupsOf,
  clusterKeyOf,
  oldestFirst,
  type StoredBackup,
  taskOf,
} from '../stored-backups.ts';
import { housekeepingOwner } from './housekeeping.ts';
import { isSearchDue } from './moved.ts';
import type { BackupObservation } from './observation.ts';
import { PROVEN_BACKUPS, proofTurn } from './proof.ts';

/** By cluster. An outdated entry only causes another read of all Backups. */
const newest = memo<readonly string[]>();

/** Only these Backups start Jobs for retention and for proofs that nobody has requested. */
export function newestKeys(backups: readonly StoredBackup[]): readonly string[] {
  return backups
    .filter(({ status }) => status?.id !== undefined && status.snapshot === undefined)
    .slice(-PROVEN_BACKUPS)
    .map(({ metadata }) => keyOf(metadata));
}

/** A Backup that is idle beside a few newer ones is also idle beside all of them. */
export function withOthers(store: Store<KubeObject>, seen: BackupObservation): BackupObservation {
  const [{ backup }, key] = [seen, clusterKeyOf(seen.backup)];
  const newer = (newest.get(key) ?? [])
    .flatMap((it) => store.get(it) ?? [])
    .filter((it) => it.metadata.uid !== backup.metadata.uid && clusterKeyOf(it) === key);
  const few = { ...seen, backups: oldestFirst([backup, ...newer]) };
  const hasTask = taskOf(backup) !== null || backup.status?.job !== undefined || isSearchDue(few);
  if (!hasTask && proofTurn(few) === 'none' && housekeepingOwner(few) !== backup) return few;
  const backups = backupsOf(store, key);
  newest.set(key, newestKeys(backups));
  return { ...seen, backups };
}
