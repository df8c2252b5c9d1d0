/** A cluster that runs on an older copy of the volumes of the cluster that it has replaced. */

import { isEarlierIncarnation } from '@radondb/api';
import type { LaterWrites } from '@radondb/api/agent-protocol';
import type { Timeline } from '@radondb/api/backup';
import { countGtids, type GtidSet, gtidsOverlap, subtractGtids } from '@radondb/api/gtid';
import { listTimelines } from '../backups/catalog.ts';
import { readRecords, writeRecord } from '../backups/records.ts';
import type { Store, StoreCall } from '../store/store.ts';
import { endOf } from './ends.ts';
import { branchesOf } from './forks.ts';
import { beganBefore, isSameCluster } from './lineage.ts';
import { TimelineReader } from './timeline-reader.ts';

/** They become the message of a condition. */
const MAX_NAMED = 3;

/** The archiver and every retention run call it, because a cluster may have only one of them. */
export async function recordReplacement(
  store: Store,
  timeline: Timeline,
  replaces: string,
  call: StoreCall,
): Promise<void> {
  const { replacement } = await readRecords(store, timeline, ['replacement'], call);
  if (replacement !== undefined) return;
  await writeRecord(store, timeline, ['replacement', { replaces, atMs: Date.now() }], call);
}

/**
 * What the replaced timeline, and those that followed it, can restore beyond `gtids`. Newest first.
 * @throws StoreError
 */
export async function readLaterWrites(
  store: Store,
  timeline: Timeline,
  { replaces, gtids }: { readonly replaces: string; readonly gtids: GtidSet },
  call: StoreCall,
): Promise<LaterWrites[]> {
  const reader = new TimelineReader(store, call);
  const replaced = await reader.own({ ...timeline, clusterId: replaces });
  const found: LaterWrites[] = [];
  for (const other of await listTimelines(store, timeline, call)) {
    if (isSameCluster(other, timeline) || isEarlierIncarnation(other.clusterId, replaces)) continue;
    const content = await reader.joined(other);
    if (beganBefore(content, replaced)) continue;
    const branches = branchesOf(content);
    for (const it of branches.length === 0 ? [{ content }] : branches) {
      const end = endOf(it.content, branches);
      if (end === undefined || !gtidsOverlap(end.gtids, gtids)) continue;
      const transactions = countGtids(subtractGtids(end.gtids, gtids));
      const { atMs: untilMs, command } = end;
      if (transactions > 0)
        found.push({ timeline: other.clusterId, transactions, untilMs, command });
    }
  }
  return found.toSorted((a, b) => b.untilMs - a.untilMs).slice(0, MAX_NAMED);
}
