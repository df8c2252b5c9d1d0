/** What the archiver needs to know about its timeline besides the segments. */
import type { Timeline } from '@radondb/api/backup';
import { EMPTY_GTIDS, isEmptyGtids } from '@radondb/api/gtid';
import { writeRecord } from '../backups/records.ts';
import type { Store, StoreCall } from '../store/store.ts';
import type { Archive, BackupPoint } from './chain.ts';
import type { History } from './ledger.ts';
import { forkPoints, periodOf, pointOf } from './lineage.ts';
import { TimelineReader } from './timeline-reader.ts';

/** The parent changes rarely, and reading it costs as much as reading the own archive. */
const PARENT_MS = 10 * 60_000;

/** The function also records the parent of a new timeline. @throws StoreError */
export function historyReader(
  store: Store,
  timeline: Timeline,
  call: StoreCall,
): (archive: Archive) => Promise<History> {
  let parent = { atMs: Number.NEGATIVE_INFINITY, inherited: [] as readonly BackupPoint[] };
  return async (archive) => {
    const reader = new TimelineReader(store, call);
    const own = await reader.own(timeline, archive);
    const { pruned = EMPTY_GTIDS } = own;
    if (performance.now() - parent.atMs > PARENT_MS && periodOf(own) !== null) {
      const joined = await reader.joined(timeline);
      if (own.origin === undefined && joined.origin !== undefined)
        await writeRecord(store, timeline, ['origin', joined.origin], call);
      parent = { atMs: performance.now(), inherited: forkPoints(joined) };
    }
    return {
      backups: own.backups.map(pointOf),
      inherited: isEmptyGtids(pruned) ? parent.inherited : [],
      pruned,
      replayFailures: own.archive.replayFailures ?? [],
    };
  };
}
