/**
 * A site that discards diverged transactions keeps its timeline, which may already contain them.
 * They stop being part of it as soon as that site archives again, in a later term (B3). Pure.
 */
import {
  containsGtids,
  countGtids,
  type GtidSet,
  intersectGtids,
  parseGtidSet,
  unionGtids,
} from '@radondb/api/gtid';
import type { ArchiveWriter, SegmentHeader, SegmentRef } from './format.ts';

interface Written {
  readonly writer: ArchiveWriter;
  readonly gtids: GtidSet;
}

export function newestWriter(
  writers: readonly (ArchiveWriter | undefined)[],
): ArchiveWriter | undefined {
  return writers
    .filter((it) => it !== undefined)
    .toSorted((a, b) => b.term - a.term || b.epoch - a.epoch)[0];
}

/** Whether a span or a marker of an earlier site term has transactions that `newest` lacked. */
export function isDiscarded({ writer, gtids }: Written, newest?: ArchiveWriter): boolean {
  if (newest === undefined || writer.term === 0 || writer.term >= newest.term) return false;
  return !containsGtids(parseGtidSet(newest.base), gtids);
}

/** Whether the content of a backup is neither earlier nor later than the election of `newest`. */
export function hasDiscarded(content: GtidSet, newest?: ArchiveWriter): boolean {
  // A discard needs a higher term than the data, and the site is active again in a later one.
  if (newest === undefined || newest.term < 2) return false;
  const base = parseGtidSet(newest.base);
  return !containsGtids(base, content) && !containsGtids(content, base);
}

/** The segments at the end of a span, from the one with its first discarded transaction on. */
export function discardedSegments(
  span: Written & Pick<SegmentHeader, 'before'> & { readonly segments: readonly SegmentRef[] },
  newest?: ArchiveWriter,
): readonly SegmentRef[] {
  if (newest === undefined || !isDiscarded(span, newest)) return [];
  const kept = intersectGtids(unionGtids(span.before, span.gtids), parseGtidSet(newest.base));
  const count = countGtids(kept);
  return span.segments.filter(({ to }, index) => to > count || index === span.segments.length - 1);
}
