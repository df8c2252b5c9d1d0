/** When a Backup proves the one before it, and which backups a difference keeps. Pure. */
import { seriesOf } from '@radondb/api';
import { VERIFY_ANNOTATION } from '@radondb/api/v1';
import { isUsable, type StoredBackup, taskOf } from '../stored-backups.ts';
import { currentBackups } from './protection.ts';
import { isStandby, type SourceCluster } from './source-cluster.ts';

/** A proof that has yielded is made up while its Backup is among this many of the newest. */
export const PROVEN_BACKUPS = 3;
/** A difference that returns every night must not fill the store. */
const LATEST_DIFFERENCES = 3;

export interface ProofObservation {
  readonly cluster: SourceCluster | null;
  readonly backup: StoredBackup;
  /** All Backups of the cluster, oldest first. */
  readonly backups: readonly StoredBackup[];
}

/** `waiting`: a backup, a verification or the proof of a newer Backup goes first. */
export function proofTurn(seen: ProofObservation): 'none' | 'waiting' | 'due' {
  const isOwn = ({ metadata }: StoredBackup): boolean => metadata.uid === seen.backup.metadata.uid;
  const backups = seen.backups.map((it) => (isOwn(it) ? seen.backup : it));
  const unproven = seen.cluster === null ? [] : unprovenAmong(seen.cluster, backups);
  if (!unproven.some(isOwn)) return 'none';
  const isBusy = backups.some((it) => ['backup', 'verify'].includes(taskOf(it) ?? ''));
  return !isBusy && unproven.at(-1) === seen.backup ? 'due' : 'waiting';
}

function unprovenAmong(
  cluster: SourceCluster,
  backups: readonly StoredBackup[],
): readonly StoredBackup[] {
  const { backup: settings, paused, mysql } = cluster.spec;
  if (settings?.proveRecovery !== true || settings.archive?.enabled === false) return [];
  if (paused || isStandby(cluster.object.status)) return [];
  const stored = currentBackups(cluster, backups).filter(({ status }) => status?.id !== undefined);
  const isUnproven = ({ metadata, status }: StoredBackup, index: number): boolean => {
    if (status?.proof === undefined) return index >= stored.length - PROVEN_BACKUPS;
    const request = metadata.annotations?.[VERIFY_ANNOTATION] ?? '';
    return status.proof.outcome !== 'Proven' && request !== '' && request !== status.proof.request;
  };
  // The Job runs the server of the cluster.
  return stored
    .filter(isUnproven)
    .filter((it) => isUsable(it) && seriesOf(it.status?.mysqlVersion) === mysql.version);
}

/** A difference does not say which side is right, so retention keeps both. */
export function disputedIds(backups: readonly StoredBackup[]): ReadonlySet<string> {
  const different = backups.filter(({ status }) => status?.proof?.outcome === 'Different');
  const kept = [...different.slice(0, 1), ...different.slice(-LATEST_DIFFERENCES)];
  const ids = kept.flatMap(({ status }) => [status?.proof?.base, status?.id]);
  return new Set(ids.filter((id) => id !== undefined));
}
