/** Searches the archive for statements by their text, or for the changes of a table. */

import { formatTimeUs } from '@radondb/api';
import {
  type FindAnswer,
  type FindRequest,
  type FoundChange,
  type FoundStatement,
  foundKey,
} from '@radondb/api/agent-protocol';
import { containsGtids, parseGtidSet } from '@radondb/api/gtid';
import { codeOf, messageOf } from '@radondb/runtime';
import { listSegments, readSpans } from '../archiver/catalog.ts';
import type { Archive, Span, SpanSummary } from '../archiver/chain.ts';
import type { SegmentRef } from '../archiver/format.ts';
import { cutAt } from '../archiver/lineage.ts';
import { type OpenedSegment, type OpenOptions, openSegments } from '../archiver/open-segments.ts';
import type { Store } from '../store/store.ts';
import { changesIn, statementsIn } from './find-in-segment.ts';
import type { TimelineContent } from './plan.ts';

const MAX_PROBLEMS = 5;
const DAMAGE = ['ARCHIVE_DAMAGED', 'BackupDamaged', 'STORE_DENIED'];

type Query = Omit<FindRequest, 'source'>;

/** Reads the newest spans first, and stops when it has enough. @throws StoreError, BackupError */
export async function findStatements(
  store: Store,
  content: TimelineContent,
  query: Query,
  options: OpenOptions,
): Promise<FindAnswer> {
  const { table, match = '', minRows = 0 } = query;
  const { clusterId: timeline } = content;
  const within = { store, archive: withInheritedTimes(content), query, options };
  if (table === undefined) {
    const { found, ...rest } = await search(within, (opened) => statementsIn(opened, match));
    return { timeline, statements: found, ...rest };
  }
  const { found, ...rest } = await search(within, async (opened) =>
    (await changesIn(opened, table)).filter(({ rows = minRows }) => rows >= minRows),
  );
  return { timeline, statements: [], changes: found, ...rest };
}

async function search<T extends FoundStatement | FoundChange>(
  within: { store: Store; archive: Archive; query: Query; options: OpenOptions },
  searchSegment: (opened: OpenedSegment) => Promise<readonly T[]>,
): Promise<{ found: T[] } & Pick<FindAnswer, 'isLimited' | 'problems' | 'resumeUs'>> {
  const { store, archive, query, options } = within;
  const { limit, sinceUs = 0, untilUs = Number.MAX_SAFE_INTEGER } = query;
  const [since, until] = [formatTimeUs(sinceUs), formatTimeUs(untilUs)];
  const pauseMs = performance.now() + (query.searchMs ?? Number.POSITIVE_INFINITY);
  const problems = (archive.unreadable ?? []).map(({ message }) => message);
  // Two members can have archived the same transaction.
  const found = new Map<string, T>();
  const isRecent = (part: { lastCommitMs: number }): boolean => lastUsOf(part) >= sinceUs;
  /** Of the oldest result, once there are enough. Nothing before it is read. */
  let oldest = '';
  let hasSkipped = false;
  const skips = (part: { lastCommitMs: number }): boolean => {
    const isTooOld = formatTimeUs(lastUsOf(part)) < oldest;
    hasSkipped ||= isTooOld;
    return isTooOld;
  };
  const add = (matches: readonly T[]): void => {
    for (const it of matches) found.set(foundKey(it), it);
    if (matches.length > 0) oldest = byTime(found).at(-limit)?.time ?? '';
  };
  const searchSpan = async ({ segments, gtids, isInherited }: Span): Promise<void> => {
    // The parent's transactions after the fork point are not part of this timeline.
    const isWanted = ({ time, gtid }: T): boolean =>
      time >= since && time <= until && (!isInherited || containsGtids(gtids, parseGtidSet(gtid)));
    // A segment that was merged since the listing also has the parts before it.
    let searchedFrom = Infinity;
    const read = async (segment: SegmentRef): Promise<void> => {
      for await (const opened of openSegments(store, [segment], options)) {
        add((await searchSegment(opened)).filter(isWanted));
        searchedFrom = opened.segment.from;
      }
    };
    for (const segment of segmentsUntil(segments.filter(isRecent), untilUs)) {
      if (segment.from >= searchedFrom || skips(segment)) continue;
      await read(segment).catch((error: unknown) => {
        if (!DAMAGE.includes(codeOf(error))) throw error;
        problems.push(messageOf(error));
      });
    }
  };
  let resumeUs: number | undefined;
  let hasSearched = false;
  let queue = spansUntil(archive.spans, untilUs).filter(isRecent);
  for (let span = queue.shift(); span !== undefined; span = queue.shift()) {
    if (skips(span)) break;
    if (hasSearched && performance.now() >= pauseMs && lastUsOf(span) < untilUs) {
      resumeUs = lastUsOf(span);
      break;
    }
    if (span.summary !== undefined) {
      const read = await readSummarized(store, span, span.summary, options);
      problems.push(...read.problems);
      queue = spansUntil([...queue, ...read.spans], untilUs).filter(isRecent);
      continue;
    }
    hasSearched = true;
    await searchSpan(span);
  }
  return {
    found: byTime(found).slice(-limit),
    isLimited: hasSkipped || found.size > limit,
    problems: [...new Set(problems)].slice(0, MAX_PROBLEMS),
    ...(resumeUs !== undefined && { resumeUs }),
  };
}

function byTime<T extends { time: string }>(found: ReadonlyMap<string, T>): T[] {
  return [...found.values()].toSorted((a, b) => a.time.localeCompare(b.time));
}

/** Newest first, from the first one that ends too late. */
function segmentsUntil(segments: readonly SegmentRef[], untilUs: number): readonly SegmentRef[] {
  const edge = segments.findIndex(({ lastCommitMs }) => lastCommitMs * 1_000 > untilUs);
  return (edge < 0 ? segments : segments.slice(0, edge + 1)).toReversed();
}

/** The spans that a summary stands for. */
async function readSummarized(
  store: Store,
  { writer, gtids, lastCommitMs, isInherited }: Span,
  { timeline, after, upTo }: SpanSummary,
  { signal }: OpenOptions,
): Promise<{ spans: readonly Span[]; problems: readonly string[] }> {
  const listed = await listSegments(store, timeline, { signal, after, upTo });
  // The range can also have segments of another history, even under the same epoch and UUID.
  const { epoch, uuid, base, resumedAtMs } = writer;
  const segments = listed.filter((it) => it.lastCommitMs >= (resumedAtMs ?? 0));
  const read = await readSpans(store, segments, { signal, onDeleted: () => {} });
  const own = read.spans
    .filter(({ writer: it }) => it.epoch === epoch && it.uuid === uuid && !it.resumedAtMs)
    .filter((it) => resumedAtMs !== undefined || it.writer.base === base);
  const spans = isInherited
    ? own.flatMap((it) => cutAt(gtids, it)).map((it) => withInheritedTime(it, lastCommitMs))
    : own;
  return { spans, problems: read.unreadable.map(({ message }) => message) };
}

function withInheritedTimes({ archive, origin }: TimelineContent): Archive {
  const spans = archive.spans.map((span) =>
    span.isInherited ? withInheritedTime(span, origin?.atMs ?? Infinity) : span,
  );
  return { ...archive, spans };
}

/** A span of an ancestor has no time of its own. Its transactions precede the fork. */
function withInheritedTime(span: Span, forkMs: number): Span {
  const { segments, summary } = span;
  const ownMs = segments.reduce(
    (ms, it) => Math.max(ms, it.lastCommitMs),
    summary?.lastCommitMs ?? 0,
  );
  return { ...span, lastCommitMs: Math.min(ownMs, forkMs) };
}

/** Newest first, without those that begin after a span that already ends too late. */
function spansUntil(spans: readonly Span[], untilUs: number): readonly Span[] {
  const ordered = spans.toSorted((a, b) => b.lastCommitMs - a.lastCommitMs);
  const edge = ordered.findLast((it) => !it.isInherited && it.lastCommitMs * 1_000 > untilUs);
  if (edge === undefined) return ordered;
  return ordered.filter(
    ({ lastCommitMs, before }) =>
      lastCommitMs <= edge.lastCommitMs || !containsGtids(before, edge.gtids),
  );
}

function lastUsOf({ lastCommitMs }: { readonly lastCommitMs: number }): number {
  return lastCommitMs * 1_000 + 999;
}
