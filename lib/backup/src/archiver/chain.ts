/** What can be restored from an archive. Only GTID sets decide that (B4). Pure. */
import {
  containsGtids,
  countGtids,
  EMPTY_GTIDS,
  type GtidSet,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api/gtid';
import type { ReplayFailure } from '../backups/records.ts';
import { hasDiscarded, newestWriter } from './discarded.ts';
import type { Marker, SegmentHeader, SegmentRef } from './format.ts';

/** Consecutive segments of one binlog file. One run of the applier can replay them. */
export interface Span extends Pick<SegmentHeader, 'writer' | 'before' | 'gtids' | 'lastCommitMs'> {
  /** In order. A replay reads all of them. */
  readonly segments: readonly SegmentRef[];
  /** The keys of `segments`, and of the parts that a merged segment among them replaces. */
  readonly keys: readonly string[];
  /** It is in the archive of an ancestor. Its segments can contain more than `gtids`. */
  readonly isInherited?: true;
  /** It comes from the index, and stands for consecutive spans of one writer. It has no segments. */
  readonly summary?: SpanSummary;
}

export interface SpanSummary {
  /** The key prefix of the timeline that has the segments. */
  readonly timeline: string;
  /** The number of GTIDs before and after them. */
  readonly after: number;
  readonly upTo: number;
  /** `lastCommitMs` of the first span and of the last one. */
  readonly firstCommitMs: number;
  readonly lastCommitMs: number;
  /** The stored size. */
  readonly bytes: number;
}

export interface UnreadableSegment extends SegmentRef {
  /** Names the key and the cause. */
  readonly message: string;
}

export interface Archive {
  readonly spans: readonly Span[];
  /** The newest one; null when there is none. */
  readonly marker: Marker | null;
  /** Segments that are known to be damaged. They are in no span. */
  readonly unreadable?: readonly UnreadableSegment[];
  readonly replayFailures?: readonly ReplayFailure[];
}

export interface Chain {
  /** The spans that add to the starting set, in the order of replay. They can overlap. */
  readonly spans: readonly Span[];
  /** The starting set and everything in `spans`. */
  readonly reached: GtidSet;
  /** What the archive names and lacks. Unless this is empty, the chain ends at a gap. */
  readonly missing: GtidSet;
  /** Unreadable segments beyond `reached`. If there are any, the chain is incomplete too. */
  readonly unreadable: readonly UnreadableSegment[];
  /** `reached` has every transaction up to this Unix time in milliseconds; null when unknown. */
  readonly completeUntilMs: number | null;
}

/** Follows the archive from a GTID set, such as that of a backup, as far as it has no gap. */
export function followArchive(start: GtidSet, archive: Archive): Chain {
  const spans: Span[] = [];
  let reached = start;
  let lastCommitMs: number | null = null;
  let blocked = archive.spans
    .map((span) => ({ span, from: countGtids(span.before) }))
    .sort((a, b) => a.from - b.from || a.span.lastCommitMs - b.span.lastCommitMs)
    .map(({ span }) => span);
  const canContinue = isContinued(start, archive);
  // Members log some transactions in different orders, so a later span can unblock an earlier one.
  for (let count = -1; canContinue && count !== blocked.length;) {
    count = blocked.length;
    blocked = blocked.filter((span) => {
      if (!containsGtids(reached, span.before)) return true;
      const adds = !containsGtids(reached, span.gtids);
      if (adds || spans.length === 0) lastCommitMs = span.lastCommitMs;
      if (adds) spans.push(span);
      reached = unionGtids(reached, span.gtids);
      return false;
    });
  }
  const { marker, unreadable = [] } = archive;
  const known = blocked.reduce(
    (all, { before, gtids }) => unionGtids(all, before, canContinue ? EMPTY_GTIDS : gtids),
    marker?.gtids ?? EMPTY_GTIDS,
  );
  const unreached = subtractGtids(known, reached);
  const lost = blocked.reduce((rest, { gtids }) => subtractGtids(rest, gtids), unreached);
  const isMarked = marker !== null && containsGtids(reached, marker.gtids);
  const reachedCount = countGtids(reached);
  return {
    spans,
    reached,
    missing: isEmptyGtids(lost) ? unreached : lost,
    unreadable: unreadable.filter(({ to }) => to > reachedCount),
    completeUntilMs: isMarked ? Math.max(marker.atMs, lastCommitMs ?? 0) : lastCommitMs,
  };
}

/** False if `content` has transactions that the site has discarded since. */
export function isContinued(content: GtidSet, { marker, spans }: Archive): boolean {
  return !hasDiscarded(content, newestWriter([marker?.writer, ...spans.map((it) => it.writer)]));
}

/** Commit times run backwards by less than this without a wrong clock. */
export const JITTER_MS = 1_000;

export type Dated = Pick<SegmentRef, 'to' | 'lastCommitMs'>;

/** The date of the last segment that `gtids` contains whole. 0 if it is unknown or implausible. */
export function lastCommitWithin(gtids: GtidSet, { spans }: Archive): number {
  const count = countGtids(gtids);
  const parts = spans
    .filter((it) => !it.isInherited && containsGtids(gtids, it.before))
    .toSorted((a, b) => countGtids(a.before) - countGtids(b.before))
    .slice(-2)
    .flatMap(({ summary, segments, lastCommitMs }): readonly Dated[] =>
      summary ? [{ to: summary.upTo, lastCommitMs }] : segments,
    )
    .toSorted((a, b) => a.to - b.to);
  const lastMs = parts.findLast(({ to }) => to <= count)?.lastCommitMs ?? 0;
  const nextMs = parts.find(({ to }) => to > count)?.lastCommitMs ?? Infinity;
  return nextMs < lastMs - JITTER_MS ? 0 : lastMs;
}

export interface BackupPoint {
  readonly gtids: GtidSet;
  /** The date of the backup, in Unix milliseconds. */
  readonly consistentAtMs: number;
  readonly series?: string | undefined;
}

/** Every time in [fromMs, toMs] can be restored. The window is empty while `toMs < fromMs`. */
export interface RecoverableWindow {
  readonly fromMs: number;
  readonly toMs: number;
  /** The GTID set at the end of its archive. */
  readonly reached: GtidSet;
  /** The window ends before this transaction. */
  readonly stop?: ReplayFailure | undefined;
}

/** Oldest first, including empty windows. A gap or a failed replay ends a window. */
export function windowsOf(
  backups: readonly BackupPoint[],
  archive: Archive,
): readonly RecoverableWindow[] {
  const windows: RecoverableWindow[] = [];
  const failures = archive.replayFailures?.toSorted((a, b) => a.atMs - b.atMs) ?? [];
  // A restore passes over a backup that has a commit from after its target.
  const starts = backups.map(({ gtids, consistentAtMs }) => ({
    gtids,
    fromMs: Math.max(consistentAtMs, lastCommitWithin(gtids, archive)),
  }));
  for (const backup of starts.toSorted((a, b) => a.fromMs - b.fromMs)) {
    if (!isContinued(backup.gtids, archive)) continue;
    const last = windows.at(-1);
    const stop = failures.find(({ gtid }) => !containsGtids(backup.gtids, parseGtidSet(gtid)));
    if (last !== undefined && last.stop === stop && containsGtids(last.reached, backup.gtids))
      continue;
    const start = { fromMs: backup.fromMs, toMs: 0, reached: backup.gtids };
    windows.push(extendWindow({ ...start, ...(stop && { stop }) }, archive));
  }
  return windows;
}

/** The window after `archive` has been added to what it was computed from. */
export function extendWindow(window: RecoverableWindow, archive: Archive): RecoverableWindow {
  const { reached, completeUntilMs } = followArchive(window.reached, archive);
  const toMs = Math.max(window.toMs, completeUntilMs ?? 0);
  return { ...window, toMs: Math.min(toMs, (window.stop?.atMs ?? Infinity) - 1), reached };
}
