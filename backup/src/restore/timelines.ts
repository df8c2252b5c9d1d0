/** Decides between the timelines that a cluster has in a store (B3, B9). Pure. */
import { isEarlierIncarnation, type RestorePoint } from '@radondb/api';
import { containsGtids } from '@radondb/api/gtid';
import { RestoreError } from './errors.ts';
import { consistentAtMs, precedes, type RestorePlan, type TimelineContent } from './plan.ts';

/**
 * The newest timeline that can contain the point, or else the one whose error explains best why
 * none can. The end is always that of the newest: an older one would silently lack writes.
 * @throws RestoreError if two clusters of the same name were writing at that time
 */
export function chooseTimeline(
  timelines: readonly TimelineContent[],
  point: RestorePoint,
): TimelineContent | undefined {
  const ordered = timelines.filter((it) => periodOf(it) !== null).toSorted(byAge);
  const fitting = ordered.findLast((timeline) => mayContain(timeline, point));
  const chosen = fitting ?? (point.kind === 'time' ? ordered[0] : ordered.at(-1));
  // A GTID identifies its history by itself.
  if (chosen === undefined || 'gtid' in point) return chosen ?? timelines.at(-1);
  const rival = ordered.find((other) => !isRelated(other, chosen) && overlap(other, chosen));
  if (rival === undefined) return chosen;
  throw new RestoreError(
    'TimelineAmbiguous',
    `Two clusters of this name wrote to the store at the same time, as timelines ${chosen.clusterId} and ${rival.clusterId}. Specify the timeline`,
  );
}

/**
 * B9: a manifest that is applied again must not bring back old data unnoticed.
 * @param own the timelines of the namespace and name that is being created
 * @param supersedes the newest timeline that the user has agreed to leave behind
 * @throws RestoreError
 */
export function requireNoLaterTimeline(
  own: readonly TimelineContent[],
  { backup, point, recoverableUntilMs }: RestorePlan,
  supersedes: string | undefined,
): void {
  const ordered = own.filter((it) => periodOf(it) !== null).toSorted(byAge);
  const newest = ordered.at(-1);
  if (newest === undefined || newest.clusterId === supersedes) return;
  if (newest.clusterId === backup.timeline.clusterId) return;
  // A copy that has been written to since it was made is later even if the source has gone on.
  const isCopy = ordered.every(({ clusterId }) => clusterId !== backup.timeline.clusterId);
  const untilMs = periodOf(newest)?.untilMs ?? 0;
  const pointMs = point.kind === 'archive-end' ? recoverableUntilMs : consistentAtMs(backup);
  if (!isCopy && untilMs <= pointMs) return;
  throw new RestoreError(
    'LaterTimelineExists',
    `A cluster of this namespace and name has already written timeline ${newest.clusterId}, until ${new Date(untilMs).toISOString()}, and this restore would not contain its writes. Restore that timeline instead, or set supersedes to ${newest.clusterId} to leave it behind`,
  );
}

function mayContain({ backups, archive }: TimelineContent, point: RestorePoint): boolean {
  if (point.kind === 'time') return backups.some((backup) => precedes(backup, point));
  if (!('gtid' in point)) return true;
  const isArchived = archive.spans.some(({ gtids }) => containsGtids(gtids, point.gtid));
  return isArchived && backups.some((backup) => precedes(backup, point));
}

/** Null for a timeline that has nothing. */
function periodOf(timeline: TimelineContent): { fromMs: number; untilMs: number } | null {
  const { backups, archive } = timeline;
  const times = [
    ...backups.map(consistentAtMs),
    ...archive.spans.map(({ lastCommitMs }) => lastCommitMs),
    ...(archive.marker === null ? [] : [archive.marker.atMs]),
  ].toSorted((a, b) => a - b);
  const [fromMs, untilMs] = [times[0], times.at(-1)];
  return fromMs === undefined || untilMs === undefined ? null : { fromMs, untilMs };
}

function byAge(a: TimelineContent, b: TimelineContent): number {
  if (isEarlierIncarnation(a.clusterId, b.clusterId)) return -1;
  if (isEarlierIncarnation(b.clusterId, a.clusterId)) return 1;
  return (periodOf(a)?.untilMs ?? 0) - (periodOf(b)?.untilMs ?? 0);
}

function isRelated({ clusterId: a }: TimelineContent, { clusterId: b }: TimelineContent): boolean {
  return a === b || isEarlierIncarnation(a, b) || isEarlierIncarnation(b, a);
}

function overlap(a: TimelineContent, b: TimelineContent): boolean {
  const [one, other] = [periodOf(a), periodOf(b)];
  if (one === null || other === null) return false;
  return one.fromMs < other.untilMs && other.fromMs < one.untilMs;
}
