/**
 * Decides when a recovery proof runs. The proof of a Backup restores the backup before it, replays
 * the archive, and compares the result with that Backup. Pure.
 */
import { seriesOf } from '@radondb/api';
import { VERIFY_ANNOTATION } from '@radondb/api/v1';
import { isUsable, type StoredBackup, taskOf } from '../stored-backups.ts';
import { firstInLine } from './postponed.ts';
import { currentBackups } from './protection.ts';
import { isStandby, type SourceCluster } from './source-cluster.ts';

/** A proof gives way to other Jobs. It runs later if its Backup is still among this many newest. */
export const PROVEN_BACKUPS = 3;
/** Retention keeps the first difference and this many of the latest, so they cannot fill the store. */
const LATEST_DIFFERENCES = 3;

export interface ProofObservation {
  readonly cluster: SourceCluster | null;
  readonly backup: StoredBackup;
  /** All Backups of the cluster, oldest first. */
  readonly backups: readonly StoredBackup[];
}

/** `waiting`: a backup, a verification or the proof of another Backup goes first. */
export function proofTurn(seen: ProofObservation): 'none' | 'waiting' | 'due' {
  const isOwn = ({ metadata }: StoredBackup): boolean => metadata.uid === seen.backup.metadata.uid;
  const backups = seen.backups.map((it) => (isOwn(it) ? seen.backup : it));
  const unproven = seen.cluster === null ? [] : unprovenAmong(seen.cluster, backups);
  if (!unproven.some(isOwn)) return 'none';
  const isBusy = backups.some((it) => ['backup', 'verify', 'postponed'].includes(taskOf(it) ?? ''));
  return !isBusy && firstInLine(unproven) === seen.backup ? 'due' : 'waiting';
}

function unprovenAmong(
  cluster: SourceCluster,
  backups: readonly StoredBackup[],
): readonly StoredBackup[] {
  const { backup: settings, paused, mysql } = cluster.spec;
  if (settings?.proveRecovery !== true || settings.archive?.enabled === false) return [];
  if (paused || isStandby(cluster.object.status)) return [];
  const stored = currentBackups(cluster, backups).filter(({ status }) => status?.id !== undefined);
  const needsProof = ({ metadata, status }: StoredBackup, index: number): boolean => {
    if (status?.proof === undefined) return index >= stored.length - PROVEN_BACKUPS;
    // A proof that has not succeeded is repeated only for a new request.
    const request = metadata.annotations?.[VERIFY_ANNOTATION] ?? '';
    return status.proof.outcome !== 'Proven' && request !== '' && request !== status.proof.request;
  };
  // The Job has the cluster's MySQL image, so it cannot prove a backup of another series.
  return stored
    .filter(needsProof)
    .filter((it) => isUsable(it) && seriesOf(it.status?.mysqlVersion) === mysql.version);
}

/** A difference does not say which side is right, so retention keeps both. */
export function disputedIds(backups: readonly StoredBackup[]): ReadonlySet<string> {
  const different = backups.filter(({ status }) => status?.proof?.outcome === 'Different');
  const kept = [...different.slice(0, 1), ...different.slice(-LATEST_DIFFERENCES)];
  const ids = kept.flatMap(({ status }) => [status?.proof?.base, status?.id]);
  return new Set(ids.filter((id) => id !== undefined));
}
