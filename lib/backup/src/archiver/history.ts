/** What the archiver needs to know about its timeline besides the segments. */

import type { LaterWrites } from '@radondb/api/agent-protocol';
import type { Timeline } from '@radondb/api/backup';
import { EMPTY_GTIDS, isEmptyGtids, parseGtidSet } from '@radondb/api/gtid';
import type { BackupCache } from '../backups/catalog.ts';
import { writeRecord } from '../backups/records.ts';
import type { Store, StoreCall } from '../store/store.ts';
import type { Archive, BackupPoint } from './chain.ts';
import type { History } from './ledger.ts';
import { forkPoints, periodOf, pointOf } from './lineage.ts';
import { readLaterWrites, recordReplacement } from './replacement.ts';
import { TimelineReader } from './timeline-reader.ts';

/** The parent changes rarely. */
const PARENT_MS = 10 * 60_000;

/** The function also records the parent of a new timeline. @throws StoreError */
export function historyReader(
  store: Store,
  timeline: Timeline,
  call: StoreCall,
  { replaces, base = '' }: { readonly replaces?: string | undefined; readonly base?: string } = {},
): (archive: Archive) => Promise<History> {
  let parent = { atMs: Number.NEGATIVE_INFINITY, inherited: [] as readonly BackupPoint[] };
  const cache: BackupCache = new Map();
  let later = { atMs: Number.NEGATIVE_INFINITY, writes: [] as readonly LaterWrites[] };
  return async (archive) => {
    if (replaces !== undefined && performance.now() - later.atMs > PARENT_MS) {
      await recordReplacement(store, timeline, replaces, call);
      const own = { replaces, gtids: parseGtidSet(base) };
      later = {
        atMs: performance.now(),
        writes: await readLaterWrites(store, timeline, own, call),
      };
    }
    const reader = new TimelineReader(store, { ...call, cache, saves: timeline });
    const own = await reader.own(timeline, archive);
    const { pruned = EMPTY_GTIDS } = own;
    if (performance.now() - parent.atMs > PARENT_MS && periodOf(own) !== null) {
      const joined = await reader.joined(timeline);
      if (own.origin === undefined && joined.origin !== undefined)
        await writeRecord(store, timeline, ['origin', joined.origin], call);
      // No archiver audits the parent, so the part that leads to the fork is compared here.
      const start = joined.backups.findLast((it) => it.timeline.clusterId !== timeline.clusterId);
      const after = start && parseGtidSet(start.gtids);
      const compared =
        after &&
        (await reader.joined(timeline, { after, isEnd: () => true, staysSummarized: true }));
      parent = { atMs: performance.now(), inherited: forkPoints(compared ?? joined) };
    }
    return {
      backups: own.backups.map(pointOf),
      inherited: isEmptyGtids(pruned) ? parent.inherited : [],
      pruned,
      ...(later.writes.length > 0 && { laterWrites: later.writes }),
      replayFailures: own.archive.replayFailures ?? [],
    };
  };
}
