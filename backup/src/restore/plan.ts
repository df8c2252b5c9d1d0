/** Chooses the backup and the segments that lead to a point in one timeline. Pure. */

import { formatTimeUs, type RestorePoint } from '@radondb/api';
import type { BackupManifest } from '@radondb/api/backup';
import { containsGtids, countGtids, isEmptyGtids, parseGtidSet } from '@radondb/api/gtid';
import { type Archive, type Chain, followArchive, type Span } from '../archiver/chain.ts';
import { RestoreError } from './errors.ts';

export interface TimelineContent {
  readonly clusterId: string;
  /** Oldest first. */
  readonly backups: readonly BackupManifest[];
  /** Why other backups cannot be restored. */
  readonly damaged: readonly string[];
  readonly archive: Archive;
}

export interface RestorePlan {
  readonly backup: BackupManifest;
  readonly point: RestorePoint;
  /** In the order of replay. The point can lie inside the last one. */
  readonly spans: readonly Span[];
  /** The archive is complete from the backup up to this Unix time in milliseconds. */
  readonly recoverableUntilMs: number;
}

/** @throws RestoreError that names the nearest point that can be restored */
export function planRestore(content: TimelineContent, point: RestorePoint): RestorePlan {
  const backup = chooseBackup(content, point);
  const chain = followArchive(parseGtidSet(backup.gtids), content.archive);
  const recoverableUntilMs = Math.max(consistentAtMs(backup), chain.completeUntilMs ?? 0);
  const plan = { backup, point, recoverableUntilMs };
  const spans = spansUpTo(chain, point, recoverableUntilMs);
  if (spans !== null) return { ...plan, spans };
  const until = new Date(recoverableUntilMs).toISOString();
  const last = `The last point that can be restored is ${until}`;
  const gap = describeGap(chain);
  if (gap !== null) {
    const later = content.backups.find(
      (it) => !containsGtids(chain.reached, parseGtidSet(it.gtids)),
    );
    const next = later === undefined ? '' : `, and the next is ${later.consistentAt}`;
    throw new RestoreError('ArchiveDamaged', `${gap}. ${last}${next}`);
  }
  const problem =
    point.kind === 'time'
      ? `The archive does not reach ${formatTimeUs(point.unixUs)}`
      : `The archive does not contain ${'gtid' in point ? point.gtid : ''}`;
  const advice = 'omit the target to restore everything that is archived';
  throw new RestoreError('TargetUnreachable', `${problem}. ${last}; ${advice}`);
}

export function consistentAtMs(backup: BackupManifest): number {
  return Date.parse(backup.consistentAt);
}

function chooseBackup(content: TimelineContent, point: RestorePoint): BackupManifest {
  const { clusterId, backups, damaged } = content;
  const backup = backups.findLast((it) => precedes(it, point));
  if (backup !== undefined) return backup;
  const [oldest] = backups;
  if (oldest === undefined && damaged.length > 0)
    throw new RestoreError('BackupDamaged', damaged.join('; '));
  if (oldest === undefined)
    throw new RestoreError('BackupNotFound', `Timeline ${clusterId} has no complete backup`);
  const problem = `The target is earlier than backup ${oldest.id}`;
  const earliest = `The earliest point that can be restored is ${oldest.consistentAt}`;
  throw new RestoreError('TargetUnreachable', [problem, earliest, ...damaged].join('. '));
}

export function precedes(backup: BackupManifest, point: RestorePoint): boolean {
  if (point.kind === 'time') return consistentAtMs(backup) * 1_000 <= point.unixUs;
  return !('gtid' in point) || !containsGtids(parseGtidSet(backup.gtids), point.gtid);
}

/** Null if the chain does not reach the point. */
function spansUpTo(chain: Chain, point: RestorePoint, untilMs: number): readonly Span[] | null {
  const { spans } = chain;
  switch (point.kind) {
    case 'backup-end':
      return [];
    case 'archive-end':
      // Stopping at a gap would look like a complete restore.
      return describeGap(chain) === null ? spans : null;
    case 'before':
    case 'after': {
      const index = spans.findIndex(({ gtids }) => containsGtids(gtids, point.gtid));
      return index < 0 ? null : spans.slice(0, index + 1);
    }
    case 'time': {
      const targetMs = Math.floor(point.unixUs / 1_000);
      const isLater = ({ lastCommitMs }: { lastCommitMs: number }) => lastCommitMs > targetMs;
      const index = spans.findIndex(({ segments }) => segments.some(isLater));
      if (index >= 0) return spans.slice(0, index + 1);
      return targetMs <= untilMs ? spans : null;
    }
  }
}

function describeGap({ missing, unreadable }: Chain): string | null {
  if (unreadable[0] !== undefined) return unreadable[0].message;
  if (isEmptyGtids(missing)) return null;
  return `The archive has a gap of ${countGtids(missing)} transactions (${missing})`;
}
