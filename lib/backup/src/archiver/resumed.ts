/**
 * A primary that goes back in time and keeps its epoch and UUID, as from a memory snapshot, stores
 * other transactions for the same part of one binlog file. The keys alone can show that. Pure.
 */
import type { SegmentRef } from './format.ts';

/**
 * For each such file, the segments from after the return. The first has a later commit time than
 * all those that cover it, which no merge or repeated upload can cause.
 */
export function resumedSegments(segments: readonly SegmentRef[]): (readonly SegmentRef[])[] {
  const bySource = Map.groupBy(segments, ({ source }) => source);
  return [...bySource.values()].map(resumedIn).filter((it) => it.length > 0);
}

function resumedIn(segments: readonly SegmentRef[]): readonly SegmentRef[] {
  const ordered = segments.toSorted((a, b) => a.lastCommitMs - b.lastCommitMs);
  let covered: readonly Pick<SegmentRef, 'from' | 'to'>[] = [];
  for (const [atMs, same] of Map.groupBy(ordered, ({ lastCommitMs }) => lastCommitMs)) {
    const earlier = covered;
    for (const { from, to } of same) {
      if (from < to && earlier.some((it) => it.from <= from && to <= it.to))
        return ordered.filter((it) => it.lastCommitMs >= atMs);
      const touched = covered.filter((it) => it.from <= to && from <= it.to);
      const joined = {
        from: Math.min(from, ...touched.map((it) => it.from)),
        to: Math.max(to, ...touched.map((it) => it.to)),
      };
      covered = [...covered.filter((it) => !touched.includes(it)), joined];
    }
  }
  return [];
}
