/** Decides which backups of a timeline are deleted, and how much of its archive (B8). */
import type { Retention } from '@radondb/api/backup';
import { type GtidSet, intersectGtids, parseGtidSet } from '@radondb/api/gtid';
import type { Catalog, StoredBackup } from './catalog.ts';

/** An upload that has not finished after this long belongs to a Job that is gone. */
const ABANDONED_MS = 7 * 24 * 3_600_000;
/** The IDs must fit in the termination message of the Job. */
const MAX_DELETIONS = 50;

export interface RetentionPlan {
  /** Oldest first. */
  readonly expired: readonly string[];
  readonly abandoned: readonly string[];
  /** What every kept backup contains. Segments within it can go. Null: keep the whole archive. */
  readonly covered: GtidSet | null;
}

/** Unusable backups count for nothing, and are left for the user to examine. */
export function planRetention(catalog: Catalog, rules: Retention, nowMs: number): RetentionPlan {
  const { backups } = catalog;
  const { inUse = [], exempt = [] } = rules;
  const isInWindow = ({ manifest }: StoredBackup): boolean =>
    Date.parse(manifest.consistentAt) > nowMs - rules.forMs;
  const kept = new Set([
    ...backups.slice(-Math.max(1, rules.last)),
    ...backups.filter(isInWindow),
    // The start of the window is restored from this one.
    backups.findLast((backup) => !isInWindow(backup)),
    backups.findLast(({ verified }) => verified !== null),
    ...backups.filter((it) => it.heldUntilMs > nowMs || inUse.includes(it.manifest.id)),
  ]);
  const sets = backups.filter((it) => kept.has(it)).map((it) => parseGtidSet(it.manifest.gtids));
  return {
    expired: backups
      .filter((it) => !kept.has(it) && !exempt.includes(it.manifest.id))
      .map((it) => it.manifest.id)
      .slice(0, MAX_DELETIONS),
    abandoned: catalog.unfinished
      .filter(({ modifiedMs }) => modifiedMs < nowMs - ABANDONED_MS)
      .map(({ id }) => id),
    covered: sets.length === 0 ? null : sets.reduce((all, set) => intersectGtids(all, set)),
  };
}
