/** Finds the signs that a wrong clock leads a restore to another point than its time. Pure. */
import { formatTimeUs, type RestorePoint } from '@radondb/api';
import { containsGtids, countGtids, type GtidSet, singleGtid } from '@radondb/api/gtid';
import type { ScannedTransaction } from '@radondb/mysql/binlog';
import { type Dated, JITTER_MS, type Span } from '../archiver/chain.ts';
import type { SegmentRef } from '../archiver/format.ts';

/** Stores round their times, and date a multipart upload by its start. */
const STORE_JITTER_MS = 60_000;
const ADVICE = 'Find the last transaction that you need, and restore to its GTID';

/** The first segment beyond the backup that has a commit after the target, and its span. */
export function findCut(
  spans: readonly Span[],
  backup: GtidSet,
  targetMs: number,
): { readonly index: number; readonly segment: SegmentRef } | undefined {
  const count = countGtids(backup);
  for (const [index, span] of spans.entries()) {
    if (span.isInherited) continue;
    const segment = span.segments.find((it) => it.to > count && it.lastCommitMs > targetMs);
    if (segment !== undefined) return { index, segment };
  }
  return undefined;
}

/** What the names of the segments show. @param spans all that follow the backup */
export function describeEarlyCut(
  spans: readonly Span[],
  backup: GtidSet,
  targetMs: number,
): readonly string[] {
  const cut = findCut(spans, backup, targetMs);
  if (cut === undefined) return [];
  const { to, lastCommitMs, modifiedMs } = cut.segment;
  const problem = `The restore can end well before the target, because a clock was wrong: it stops in a segment that is dated ${new Date(lastCommitMs).toISOString()}`;
  for (const { summary, segments } of spans.slice(cut.index)) {
    const parts: readonly Dated[] = summary
      ? [{ to: summary.after + 1, lastCommitMs: summary.firstCommitMs }]
      : segments;
    const earlier = parts.find((it) => it.to > to && it.lastCommitMs < lastCommitMs - JITTER_MS);
    if (earlier !== undefined)
      return [
        `${problem}, and a later one is dated ${new Date(earlier.lastCommitMs).toISOString()}. ${ADVICE}`,
      ];
  }
  if (modifiedMs === 0 || modifiedMs >= targetMs - STORE_JITTER_MS) return [];
  return [`${problem}, but was stored at ${new Date(modifiedMs).toISOString()}. ${ADVICE}`];
}

/** What only the content of the last segment shows. @param restored the result of the restore */
export function describeMissedTime(
  transactions: readonly ScannedTransaction[],
  restored: GtidSet,
  point: RestorePoint,
): string | undefined {
  if (point.kind !== 'time') return undefined;
  const targetUs = point.unixUs;
  const isRestored = ({ gtid }: ScannedTransaction): boolean =>
    containsGtids(restored, singleGtid(gtid));
  const named = ({ gtid, commitUs }: ScannedTransaction): string =>
    `${singleGtid(gtid)} of ${formatTimeUs(commitUs)}`;
  const last = transactions.findLast(isRestored);
  if (last !== undefined && last.commitUs > targetUs)
    return `The restore ends after the target, because a clock was wrong: the backup already contains ${named(last)}. Restore from an earlier backup.`;
  const missed = transactions.findLast(
    (it) => it.commitUs < targetUs - JITTER_MS * 1_000 && !isRestored(it),
  );
  if (missed === undefined) return undefined;
  return `The restore ends before the target, because a clock was wrong: it leaves out ${named(missed)}. ${ADVICE}.`;
}
