/**
 * A Backup that has returned without its status adopts its data or fails. Pure.
 *
 * Until it may adopt, its status has no ID, store or snapshot. No Job, retention rule or deletion
 * can then reach the data, which may belong to a cluster that still runs elsewhere.
 */
import { isDeepStrictEqual } from 'node:util';
import { snapshotName } from '@radondb/api/backup';
import { locationOf } from '@radondb/api/status';
import {
  AUTOMATIC_LABEL,
  BACKUP_FINALIZER,
  type BackupOrigin,
  type BackupStatus,
  isNotAdopted,
  SCHEDULE_LABEL,
  VERIFY_ANNOTATION,
} from '@radondb/api/v1';
import { isFromVelero, lacksStatus, ORIGIN_ANNOTATION } from '../returned.ts';
import type { StoredBackup } from '../stored-backups.ts';
import { withConditions } from './conditions.ts';
import type { BackupObservation } from './observation.ts';
import { originOf, readOrigin, resultOf } from './origin.ts';
import type { BackupPlan } from './plan.ts';
import { BACKUP_REASONS as R } from './reasons.ts';
import { whyNoStore } from './source-cluster.ts';

const LOOK_AGAIN_MS = 5_000;
const UNKNOWN = `This Backup was created again without a valid annotation ${ORIGIN_ANNOTATION}, so its data is not known.`;
const ADVICE =
  'No backup is taken, and deleting this object deletes no data. "backup list --store" shows what can be restored.';

/** @returns null if `planBackup` decides */
export function planAdoption(seen: BackupObservation): BackupPlan | null {
  const { backup, home, nowMs } = seen;
  const origin = readOrigin(backup);
  if (!hasReturned(seen, origin)) return planOrigin(seen, origin);
  const write = (status: BackupStatus, housekeepingAtMs: number | null): BackupPlan => {
    const { conditions = [] } = backup.status ?? {};
    const next = withConditions(backup, { ...status, conditions }, null, nowMs);
    return { do: 'write-status', status: next, events: [], isSettled: true, housekeepingAtMs };
  };
  const why = origin === null ? UNKNOWN : whyNotAdopted(seen, origin);
  if (origin !== null && home !== undefined && why === null)
    return write({ ...adoptedStatus(seen, origin), adopted: { uid: origin.uid, home } }, null);
  if (backup.metadata.finalizers?.includes(BACKUP_FINALIZER))
    return { do: 'set-finalizer', present: false };
  const failure = { reason: R.notAdopted, message: `${why}${whereIs(origin)} ${ADVICE}` };
  const mayChange = origin?.namespace === backup.metadata.namespace;
  return write({ failure }, mayChange ? nowMs + LOOK_AGAIN_MS : null);
}

function hasReturned({ backup, home }: BackupObservation, origin: BackupOrigin | null): boolean {
  const { metadata, status } = backup;
  if (isNotAdopted(backup)) return true;
  if (origin === null) return lacksStatus(backup) && looksReturned(backup);
  // Under another name, an export is only the template of a new Backup.
  if (origin.name !== metadata.name) return false;
  if (lacksStatus(backup)) return true;
  // Some tools copy the status too.
  const isElsewhere = home !== undefined && home !== (status?.adopted ?? origin).home;
  return isElsewhere && status?.timeline === origin.result.timeline;
}

/** 0.4.0 wrote no annotation. Now the operator creates its own Backups with an empty one. */
function looksReturned(backup: StoredBackup): boolean {
  const { name, labels = {}, annotations = {} } = backup.metadata;
  if (ORIGIN_ANNOTATION in annotations) return annotations[ORIGIN_ANNOTATION] !== '';
  const isOfOperator = SCHEDULE_LABEL in labels || AUTOMATIC_LABEL in labels;
  return isFromVelero(backup) || (isOfOperator && /-\d{8}-\d{4,6}$/.test(name));
}

function planOrigin(
  { backup, home }: BackupObservation,
  before: BackupOrigin | null,
): BackupPlan | null {
  if (home === undefined || lacksStatus(backup) || backup.metadata.deletionTimestamp !== undefined)
    return null;
  // An annotation that came with the object may be in Git, where a change would count as drift.
  if (before !== null && before.uid === backup.status?.adopted?.uid) return null;
  const origin = originOf(backup, home);
  return isDeepStrictEqual(origin, before) ? null : { do: 'set-origin', origin };
}

function whyNotAdopted(
  { backup, cluster, home }: BackupObservation,
  origin: BackupOrigin,
): string | null {
  const { name } = backup.spec.clusterRef;
  if (origin.namespace !== backup.metadata.namespace || origin.cluster !== name)
    return `This is a copy of a Backup of the cluster ${origin.namespace}/${origin.cluster}.`;
  if (home === undefined) return 'The operator has not read the Namespace yet.';
  const replacesOriginal = cluster?.home === home && cluster.replaces !== undefined;
  if (origin.home !== home && !replacesOriginal)
    return `This Backup was copied from another namespace of the same name. It adopts its data when ${name} is a copy that has been declared to replace its original.`;
  const store = cluster?.spec.backup?.store;
  if (store === undefined) return whyNoStore(name, cluster)?.message ?? '';
  // The annotation must not direct a Job and its Secrets to another store.
  if (origin.location !== undefined && origin.location !== locationOf({ store }))
    return `This Backup was created again, and ${name} now has another store.`;
  return null;
}

function whereIs(origin: BackupOrigin | null): string {
  if (origin?.result.id === undefined) return '';
  return ` Its data was stored as ${origin.result.id} in ${origin.location}.`;
}

function adoptedStatus({ backup, cluster }: BackupObservation, origin: BackupOrigin): BackupStatus {
  const { id, snapshot, verification, ...result } = resultOf(origin.result);
  const store = cluster?.spec.backup?.store;
  const request = backup.metadata.annotations?.[VERIFY_ANNOTATION] ?? '';
  const status = {
    ...result,
    completedAt: result.completedAt ?? result.startedAt ?? backup.metadata.creationTimestamp ?? '',
    ...(store && { store }),
    ...(verification && { verification: { ...verification, request } }),
  };
  if (result.failure !== undefined) return status;
  // Without an ID, the next task is `find`.
  if (snapshot === undefined && result.timeline !== undefined) return status;
  if (id !== undefined && snapshot?.name === snapshotName(origin.cluster, id))
    return { ...status, id, snapshot };
  const message =
    'This Backup was created again from a manifest that was saved before it had completed. Create a Backup with another name.';
  return { ...status, failure: { reason: 'Interrupted', message } };
}
