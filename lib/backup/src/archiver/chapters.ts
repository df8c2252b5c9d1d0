/** Summaries of consecutive keys of an archive; see docs/design/binlog-archive.md. Pure. */
import { hash } from 'node:crypto';
import {
  containsGtids,
  countGtids,
  EMPTY_GTIDS,
  equalGtids,
  type GtidSet,
  unionGtids,
} from '@radondb/api/gtid';
import type { Span, SpanSummary, UnreadableSegment } from './chain.ts';
import type { ArchiveWriter, SegmentRef } from './format.ts';

const SUM_BYTES = 6;
const SUM_MODULUS = 256 ** SUM_BYTES;

/** What a listing shows of some segments. Those of two listings add up. */
export interface Fingerprint {
  readonly keys: number;
  /** Of a hash of each name, size and damage mark. A copy of the store has the same sum. */
  readonly sum: number;
  /** Of the segment that was stored last, by the store's clock. */
  readonly modifiedMs: number;
}

export const NO_KEYS: Fingerprint = Object.freeze({ keys: 0, sum: 0, modifiedMs: 0 });

export type SummarizedSpan = Span & { readonly summary: SpanSummary };

/** It covers the keys after those of the previous chapter. */
export interface Chapter extends Fingerprint {
  /** The count of its last segment. */
  readonly upTo: number;
  readonly spans: readonly SummarizedSpan[];
  /** Only the first and the last one. */
  readonly unreadable: readonly UnreadableSegment[];
  /** If segments were left out as discarded: the `nameOf` the primary that lacked them. */
  readonly discardedBy?: string | undefined;
}

/** The part of an archive that a reader depends on. */
export interface Period {
  /** It begins with the first transaction outside this set. */
  readonly after: GtidSet;
  /** It ends with the first span that this accepts. @default the end of the archive */
  readonly isEnd?: ((span: Span) => boolean) | undefined;
  /** How many more chapters it includes, because spans overlap. @default 1 */
  readonly margin?: number;
  /** Its summaries are only compared with a listing, instead of being replaced by real spans. */
  readonly staysSummarized?: true;
}

export function withSegment(print: Fingerprint, segment: SegmentRef): Fingerprint {
  const { key, bytes, isDamaged = false, modifiedMs } = segment;
  const text = `${key.slice(key.lastIndexOf('/'))} ${bytes} ${isDamaged}`;
  const sum = Number.parseInt(hash('sha256', text).slice(0, SUM_BYTES * 2), 16);
  return added(print, { keys: 1, sum, modifiedMs });
}

export function nameOf({ term, epoch, uuid }: ArchiveWriter): string {
  return `${term} ${epoch} ${uuid}`;
}

/** Unlike `nameOf`, it differs between the primaries that two histories elected in one epoch. */
export function writerId(writer: ArchiveWriter): string {
  return `${nameOf(writer)} ${writer.resumedAtMs} ${writer.base}`;
}

/** @param read what `readSpans` has made of the segments */
export function chapterOf(
  timeline: string,
  segments: readonly SegmentRef[],
  read: Pick<Chapter, 'unreadable' | 'discardedBy'> & { readonly spans: readonly Span[] },
): Chapter {
  const spans = read.spans.map(({ writer, before, gtids, lastCommitMs, segments: parts }) => {
    const bytes = parts.reduce((sum, it) => sum + it.bytes, 0);
    const counts = { after: countGtids(before), upTo: parts.at(-1)?.to ?? 0 };
    const summary = { timeline, ...counts, firstCommitMs: lastCommitMs, lastCommitMs, bytes };
    return { writer, before, gtids, lastCommitMs, segments: [], keys: [], summary };
  });
  return {
    ...segments.reduce(withSegment, NO_KEYS),
    upTo: segments.at(-1)?.to ?? 0,
    spans: condensed(spans),
    unreadable: endsOf(read.unreadable),
    discardedBy: read.discardedBy,
  };
}

/** Joins small neighbors, and then the smallest ones until there are no more than `most`. */
export function compacted(chapters: readonly Chapter[], keys: number, most: number): Chapter[] {
  const result: Chapter[] = [];
  for (const chapter of chapters) {
    const last = result.at(-1);
    if (last === undefined || last.keys + chapter.keys > keys) result.push(chapter);
    else result[result.length - 1] = joined(last, chapter);
  }
  const pairKeys = (at: number): number => (result[at]?.keys ?? 0) + (result[at + 1]?.keys ?? 0);
  // The first and the last chapter stay small, because every reader lists them.
  while (result.length > Math.max(most, 3)) {
    let best = 1;
    for (let at = 2; at < result.length - 2; at += 1) if (pairKeys(at) < pairKeys(best)) best = at;
    result.splice(best, 2, result.slice(best, best + 2).reduce(joined));
  }
  return result;
}

/** The chapters in which members may store missing or damaged transactions. */
export function withHoles(chapters: readonly Chapter[]): readonly Chapter[] {
  const found = new Set<Chapter>();
  let seen = chapters[0]?.spans[0]?.before ?? EMPTY_GTIDS;
  for (const [index, chapter] of chapters.entries()) {
    for (const { before, gtids } of chapter.spans) {
      if (!containsGtids(seen, before)) found.add(chapters[index - 1] ?? chapter).add(chapter);
      seen = unionGtids(seen, before, gtids);
    }
    if (chapter.unreadable.length > 0) found.add(chapter);
  }
  return [...found];
}

/** The positions of its chapters, as for `slice`. B4: counts alone cannot say where it begins. */
export function boundsOf(
  chapters: readonly Chapter[],
  { after, isEnd, margin = 1 }: Period,
): readonly [start: number, end: number] {
  const count = countGtids(after);
  const adds = ({ gtids }: Span): boolean => !containsGtids(after, gtids);
  const start = chapters.findIndex(({ upTo, spans }) => upTo > count || spans.some(adds));
  if (start < 0) return [chapters.length, chapters.length];
  const last = chapters.findIndex(({ spans }, at) => at >= start && isEnd && spans.some(isEnd));
  return [start, last < 0 ? chapters.length : Math.min(chapters.length, last + 1 + margin)];
}

function joined(a: Chapter, b: Chapter): Chapter {
  const judges = new Set([a.discardedBy, b.discardedBy].filter((it) => it !== undefined));
  return {
    ...added(a, b),
    upTo: b.upTo,
    spans: condensed([...a.spans, ...b.spans]),
    unreadable: endsOf([...a.unreadable, ...b.unreadable]),
    discardedBy: judges.size === 0 ? undefined : [...judges].join(),
  };
}

function added(a: Fingerprint, b: Fingerprint): Fingerprint {
  const modifiedMs = Math.max(a.modifiedMs, b.modifiedMs);
  return { keys: a.keys + b.keys, sum: (a.sum + b.sum) % SUM_MODULUS, modifiedMs };
}

/**
 * Joins each span to one that ends with exactly its `before`. From any GTID set, either both can be
 * replayed or neither, so `followArchive` reaches the same set with the result.
 */
function condensed(spans: readonly SummarizedSpan[]): readonly SummarizedSpan[] {
  const result: SummarizedSpan[] = [];
  for (const span of spans) {
    const index = result.findLastIndex(
      ({ summary, writer, lastCommitMs, before, gtids }) =>
        summary.upTo === span.summary.after &&
        writerId(writer) === writerId(span.writer) &&
        lastCommitMs <= span.lastCommitMs &&
        equalGtids(unionGtids(before, gtids), span.before),
    );
    const earlier = result[index];
    if (earlier === undefined) result.push(span);
    else {
      const { after, firstCommitMs } = earlier.summary;
      const bytes = earlier.summary.bytes + span.summary.bytes;
      result[index] = {
        ...earlier,
        gtids: unionGtids(earlier.gtids, span.gtids),
        lastCommitMs: span.lastCommitMs,
        summary: { ...span.summary, after, firstCommitMs, bytes },
      };
    }
  }
  return result;
}

function endsOf(unreadable: readonly UnreadableSegment[]): readonly UnreadableSegment[] {
  const ordered = unreadable.toSorted((a, b) => (a.key < b.key ? -1 : 1));
  return ordered.filter((_, index) => index === 0 || index === ordered.length - 1);
}
