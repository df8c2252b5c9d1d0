/**
 * Housekeeping records the cluster's spec and retention policy in the store, and deletes expired
 * backups. Every backup Job does it. This file builds the request, and decides when a separate Job
 * is needed. Pure.
 */
import { createHash } from 'node:crypto';
import { parseDurationMs } from '@radondb/api';
import {
  type Housekeeping,
  KEEPERS,
  MAX_DELETIONS,
  type RetentionPolicy,
  scheduleKeeper,
} from '@radondb/api/backup';
import { AUTOMATIC_LABEL, DEFAULT_KEEP, SCHEDULE_LABEL } from '@radondb/api/v1';
import { validateBackupSchedule } from '@radondb/api/validate';
import type { KubeObject } from '@radondb/kube';
import { isSnapshot, type StoredBackup } from '../stored-backups.ts';
import { disputedIds } from './proof.ts';
import { currentBackups } from './protection.ts';
import { isStandby, type SourceCluster } from './source-cluster.ts';

const EVERY_MS = 24 * 3_600_000;
const AFTER_FAILURE_MS = 3_600_000;
/** The objects of the deleted backups must be gone before the next Job continues. */
const CONTINUE_MS = 30_000;
/**
 * The request must fit in an environment variable. Newer backups record their keeper when they are
 * taken, so they can be omitted.
 */
const MAX_EXPIRING_IDS = 2_000;

export interface HousekeepingObservation {
  readonly cluster: SourceCluster | null;
  /** All Backups of the cluster, oldest first. */
  readonly backups: readonly StoredBackup[];
  readonly schedules: readonly KubeObject[];
}

export function housekeepingOf(seen: HousekeepingObservation): Housekeeping {
  if (seen.cluster === null) return {};
  // These can contain secrets, and the way in which a cluster began does not apply to its copies.
  const { initSql: _sql, pod: _pod, bootstrap: _bootstrap, ...spec } = seen.cluster.object.spec;
  const policy = policyOf(seen);
  const { replaces } = seen.cluster;
  return {
    spec,
    ...(replaces && { replaces }),
    recipients: spec.backup?.encryption?.recipients ?? [],
    ...(policy && { policy }),
  };
}

/** A keeper selects the retention rule. Manual Backups are pinned, and never expire. */
export function keeperOfObject({ metadata: { labels = {} } }: KubeObject): string {
  if (labels[AUTOMATIC_LABEL] !== undefined) return KEEPERS.automatic;
  const schedule = labels[SCHEDULE_LABEL];
  return schedule === undefined ? KEEPERS.pinned : scheduleKeeper(schedule);
}

/** Changes when the store's record of the spec or of the policy is out of date. */
export function housekeepingDigest(seen: HousekeepingObservation): string {
  const { spec, policy } = housekeepingOf(seen);
  // An autoscaler changes the number of readers all day.
  const settings = { ...spec, readers: undefined };
  // Removing the label of a scheduled Backup pins it, which the store must record.
  const pinned = seen.backups.filter((it) => keeperOfObject(it) === KEEPERS.pinned);
  const kept = [...pinned.map(({ metadata }) => metadata.name), ...disputedIds(seen.backups)];
  const content = [settings, policy?.schedules, kept];
  return createHash('sha256').update(JSON.stringify(content)).digest('hex').slice(0, 16);
}

/** The Backup whose Jobs apply retention between backups: the newest one that is stored. */
export function housekeepingOwner({
  cluster,
  backups,
}: Omit<HousekeepingObservation, 'schedules'>): StoredBackup | undefined {
  if (cluster === null || cluster.spec.paused || isStandby(cluster.object.status)) return undefined;
  return currentBackups(cluster, backups).findLast(
    ({ metadata, status }) => status?.id !== undefined && metadata.deletionTimestamp === undefined,
  );
}

/**
 * When the Backup starts a Job for retention, or null. After an upgrade of the operator, the first
 * run is that of the next backup, so that a fleet does not start all its Jobs at once.
 */
export function housekeepingDueMs(
  seen: HousekeepingObservation,
  backup: StoredBackup,
): number | null {
  if (housekeepingOwner(seen)?.metadata.uid !== backup.metadata.uid) return null;
  const runs = seen.backups.flatMap(({ status }) =>
    status?.retention?.at ? [status.retention] : [],
  );
  const { at, digest, left, deleted } =
    runs.toSorted((a, b) => (a.at ?? '').localeCompare(b.at ?? '')).at(-1) ?? {};
  if (at === undefined) return null;
  if (digest === undefined) return Date.parse(at) + AFTER_FAILURE_MS;
  if (left !== undefined && deleted?.length === MAX_DELETIONS) return Date.parse(at) + CONTINUE_MS;
  return Date.parse(at) + (digest === housekeepingDigest(seen) ? EVERY_MS : 0);
}

/** Undefined if a schedule is invalid, because it may ask for more than the others. */
function policyOf({
  cluster,
  backups,
  schedules,
}: HousekeepingObservation): RetentionPolicy | undefined {
  const valid = schedules.flatMap((it) => validateBackupSchedule(it).value ?? []);
  if (valid.length < schedules.length) return undefined;
  const rules = valid.map(({ metadata, spec }) => {
    const keep = { ...DEFAULT_KEEP, ...spec.keep };
    // Also with `snapshot`: the store may have backups from before the schedule took snapshots.
    return { name: metadata.name, last: keep.last, forMs: parseDurationMs(keep.for) };
  });
  // The store is not compared, because another endpoint or claim can lead to the same objects.
  const stored = backups.filter((it) => it.status?.id !== undefined && !isSnapshot(it));
  const isPinned = (it: StoredBackup): boolean => keeperOfObject(it) === KEEPERS.pinned;
  const expiring = stored
    .filter((it) => !isPinned(it) && it.metadata.deletionTimestamp === undefined)
    .slice(0, MAX_EXPIRING_IDS);
  const disputed = disputedIds(backups);
  const keepers: Record<string, string[]> =
    disputed.size > 0 ? { [KEEPERS.pinned]: [...disputed] } : {};
  for (const backup of [...stored.filter(isPinned), ...expiring]) {
    if (disputed.has(backup.status?.id ?? '')) continue;
    const ids = keepers[keeperOfObject(backup)] ?? [];
    keepers[keeperOfObject(backup)] = ids;
    ids.push(backup.status?.id ?? '');
  }
  const window = cluster?.spec.backup?.recoveryWindow;
  return {
    schedules: rules.toSorted((a, b) => a.name.localeCompare(b.name)),
    ...(window !== undefined && { windowMs: parseDurationMs(window) }),
    keepers,
  };
}
