/** Reads from a store what a restore is planned from. */

import { isEarlierIncarnation, type RestorePoint } from '@radondb/api';
import type { PlanRestoreAnswer, RestoreSource } from '@radondb/api/agent-protocol';
import { clusterFolder, timelineFolder } from '@radondb/api/backup';
import { readArchive } from '../archiver/catalog.ts';
import { listBackups, listTimelines } from '../backups/catalog.ts';
import type { Store, StoreCall } from '../store/store.ts';
import { RestoreError } from './errors.ts';
import { planRestore, type RestorePlan, type TimelineContent } from './plan.ts';
import { chooseTimeline } from './timelines.ts';

export type Selector = Omit<RestoreSource, 'store' | 'credentials' | 'ca' | 'identity'>;

/** @throws RestoreError, StoreError */
export async function readPlan(
  store: Store,
  selector: Selector,
  point: RestorePoint,
  call?: StoreCall,
): Promise<RestorePlan> {
  return planRestore(await readTimeline(store, selector, point, call), point);
}

/** The timeline that the selector names, or the one for this point. @throws RestoreError */
export async function readTimeline(
  store: Store,
  selector: Selector,
  point: RestorePoint,
  call?: StoreCall,
): Promise<TimelineContent> {
  const { backup, timeline } = selector;
  const all = await readTimelines(store, selector, call);
  const candidates = all.flatMap((content) => {
    if (backup === undefined) return [content];
    const backups = content.backups.filter(({ id }) => id === backup);
    const damaged = content.damaged.filter((problem) => problem.includes(backup));
    return backups.length + damaged.length === 0 ? [] : [{ ...content, backups, damaged }];
  });
  const chosen = chooseTimeline(candidates, point);
  if (chosen !== undefined) return chosen;
  const where = `${store.description}/${clusterFolder(selector)}${timeline ?? ''}`;
  const problem = backup === undefined ? 'There are no backups' : `There is no backup ${backup}`;
  throw new RestoreError('BackupNotFound', `${problem} in ${where}`);
}

export async function readTimelines(
  store: Store,
  selector: Selector,
  call?: StoreCall,
): Promise<readonly TimelineContent[]> {
  const contents: TimelineContent[] = [];
  for (const timeline of await listTimelines(store, selector, call)) {
    const { clusterId } = timeline;
    if (!isSelected(clusterId, selector)) continue;
    const { backups, unusable } = await listBackups(store, timeline, call);
    contents.push({
      clusterId,
      backups: backups.map(({ manifest }) => manifest),
      damaged: unusable.map(({ problem }) => problem),
      archive: await readArchive(store, timelineFolder(timeline), call),
    });
  }
  return contents;
}

function isSelected(clusterId: string, { timeline, upToTimeline }: Selector): boolean {
  if (timeline !== undefined) return clusterId === timeline;
  if (upToTimeline === undefined || clusterId === upToTimeline) return true;
  return isEarlierIncarnation(clusterId, upToTimeline);
}

export function summarizePlan({
  backup,
  spans,
  recoverableUntilMs,
}: RestorePlan): PlanRestoreAnswer {
  const segments = spans.flatMap((span) => span.segments);
  const { storedBytes, diskBytes, recipients } = backup.data;
  return {
    timeline: backup.timeline.clusterId,
    backup: {
      id: backup.id,
      consistentAt: backup.consistentAt,
      mysqlVersion: backup.mysql.version,
      settings: backup.mysql.settings,
      storedBytes,
      diskBytes,
      encrypted: recipients.length > 0,
    },
    segments: segments.length,
    segmentBytes: segments.reduce((sum, { bytes }) => sum + bytes, 0),
    recoverableUntil: new Date(recoverableUntilMs).toISOString(),
  };
}
