/** Describes what a store holds of one cluster, for people. It needs no private key. */
import { keeperOf, type Timeline } from '@radondb/api/backup';
import { EMPTY_GTIDS } from '@radondb/api/gtid';
import { windowsOf } from '../archiver/chain.ts';
import { branchesOf } from '../archiver/forks.ts';
import { beganBefore, forkPoints, periodOf, pointOf } from '../archiver/lineage.ts';
import { TimelineReader } from '../archiver/timeline-reader.ts';
import { listBackups, listTimelines, type StoredBackup } from '../backups/catalog.ts';
import type { Store, StoreCall } from '../store/store.ts';

/** Times are RFC 3339. */
export interface TimelineDescription {
  readonly timeline: string;
  /** When the timeline wrote to the store; null if it has neither a backup nor an archive. */
  readonly period: Period | null;
  readonly parent: (Timeline & { readonly forkGtids: string }) | null;
  /** Oldest first. */
  readonly backups: readonly BackupDescription[];
  /** Backups whose manifest or data cannot be read. */
  readonly unreadable: readonly { readonly id: string; readonly problem: string }[];
  /** The periods of which every moment can be restored, oldest first. */
  readonly recoverable: readonly Period[];
  readonly archiveBytes: number;
}

export interface Period {
  readonly from: string;
  readonly to: string;
}

export interface BackupDescription {
  readonly id: string;
  /** Of the Backup object that requested it. */
  readonly name: string;
  readonly consistentAt: string;
  readonly mysqlVersion: string;
  readonly bytes: number;
  readonly storedBytes: number;
  readonly encrypted: boolean;
  readonly verification: 'Verified' | 'Failed' | 'NotVerified';
  readonly problem?: string;
  /** `pinned`, `automatic` or `schedule-NAME`. */
  readonly keeper: string;
}

/** Oldest first. @throws StoreError */
export async function describeTimelines(
  store: Store,
  { namespace, name }: Omit<Timeline, 'clusterId'>,
  call?: StoreCall,
): Promise<readonly TimelineDescription[]> {
  const reader = new TimelineReader(store, call);
  // The index is compared with every key, so that the periods can be relied on.
  const everything = { after: EMPTY_GTIDS, staysSummarized: true } as const;
  const contents = [];
  for (const timeline of await listTimelines(store, { namespace, name }, call))
    contents.push({
      ...(await reader.joined(timeline, everything)),
      ...{ catalog: await listBackups(store, timeline, call) },
    });
  return contents
    .toSorted((a, b) => (beganBefore(a, b) ? -1 : 1))
    .map(({ catalog, ...content }) => {
      const { clusterId, origin, archive } = content;
      const branches = branchesOf(content).map((it) => it.content);
      const windows = (branches.length === 0 ? [content] : branches).flatMap((it) => {
        const own = it.backups.filter(({ timeline }) => timeline.clusterId === clusterId);
        return windowsOf([...forkPoints(it), ...own.map(pointOf)], it.archive);
      });
      const stored = archive.spans
        .filter(({ isInherited }) => !isInherited)
        .flatMap<{ readonly bytes: number }>((it) => it.summary ?? it.segments);
      const period = periodOf(content);
      return {
        timeline: clusterId,
        period: period && periodFrom(period.fromMs, period.untilMs),
        parent: origin ? { ...origin.parent, forkGtids: origin.forkGtids } : null,
        backups: catalog.backups.map(describeBackup),
        unreadable: catalog.unusable,
        recoverable: windows
          .filter((it) => it.toMs >= it.fromMs)
          .map((it) => periodFrom(it.fromMs, it.toMs)),
        archiveBytes: stored.reduce((sum, { bytes }) => sum + bytes, 0),
      };
    });
}

function periodFrom(fromMs: number, toMs: number): Period {
  return { from: new Date(fromMs).toISOString(), to: new Date(toMs).toISOString() };
}

function describeBackup({ manifest, verified, failure, keepers }: StoredBackup): BackupDescription {
  const { id, owner, consistentAt, mysql, data } = manifest;
  const outcome = verified === null ? 'NotVerified' : 'Verified';
  return {
    id,
    name: owner.name,
    consistentAt,
    mysqlVersion: mysql.version,
    bytes: data.bytes,
    storedBytes: data.storedBytes,
    encrypted: data.recipients.length > 0,
    verification: failure === null ? outcome : 'Failed',
    ...(failure !== null && { problem: failure }),
    keeper: keeperOf(keepers),
  };
}
