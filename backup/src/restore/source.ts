/** Reads from a store what a restore is planned from. */

import type { MysqlCluster, RestorePoint } from '@radondb/api';
import type { PlanRestoreAnswer, RestoreSource } from '@radondb/api/agent-protocol';
import { clusterFolder, type Timeline } from '@radondb/api/backup';
import { ownBackups, type TimelineContent } from '../archiver/lineage.ts';
import { TimelineReader } from '../archiver/timeline-reader.ts';
import { listTimelines } from '../backups/catalog.ts';
import { readRecords } from '../backups/records.ts';
import type { Store, StoreCall } from '../store/store.ts';
import { RestoreError } from './errors.ts';
import { describeFailed, planRestore, type RestorePlan } from './plan.ts';
import { chooseTimeline, describeUnrelated, lineageOf } from './timelines.ts';

export type Selector = Omit<RestoreSource, 'store' | 'credentials' | 'ca' | 'identity'>;

interface Choice {
  readonly content: TimelineContent;
  readonly warnings: readonly string[];
}

/**
 * @param call `failed` has the problems of the backups that this restore has found damaged, by ID
 * @throws RestoreError, StoreError
 */
export async function readPlan(
  store: Store,
  selector: Selector,
  point: RestorePoint,
  call: StoreCall & { readonly failed?: ReadonlyMap<string, string> } = {},
): Promise<RestorePlan> {
  const { content, warnings } = await choose(store, selector, point, call);
  try {
    const plan = planRestore(withFailed(content, call.failed), point);
    return { ...plan, warnings: [...warnings, ...plan.warnings] };
  } catch (error) {
    if (!(error instanceof RestoreError) || warnings.length === 0) throw error;
    throw new RestoreError(error.code, `${error.message}. ${warnings.join(' ').slice(0, -1)}`);
  }
}

/** The timeline that the selector names, or the one for this point. @throws RestoreError */
export async function readTimeline(
  store: Store,
  selector: Selector,
  point: RestorePoint,
  call: StoreCall = {},
): Promise<TimelineContent> {
  return (await choose(store, selector, point, call)).content;
}

/** Every timeline of the namespace and name, or the one that the selector names. */
export async function readTimelines(
  store: Store,
  selector: Selector,
  call?: StoreCall,
): Promise<readonly TimelineContent[]> {
  const reader = new TimelineReader(store, call);
  const contents: TimelineContent[] = [];
  for (const timeline of await listTimelines(store, selector, call)) {
    if ([undefined, timeline.clusterId].includes(selector.timeline))
      contents.push(await reader.joined(timeline));
  }
  return contents;
}

async function choose(
  store: Store,
  selector: Selector,
  point: RestorePoint,
  call: StoreCall,
): Promise<Choice> {
  const { backup, timeline, upToTimeline } = selector;
  const all = await readTimelines(store, selector, call);
  const isLive = timeline === undefined && upToTimeline !== undefined;
  const selected = isLive ? lineageOf(all, upToTimeline) : all;
  const named = backup === undefined ? [] : selected.flatMap((it) => withOnly(it, backup));
  const content = chooseTimeline(
    backup === undefined ? selected : named.map((it) => it.content),
    point,
  );
  const warnings =
    named.find((it) => it.content === content)?.warnings ??
    (backup === undefined ? describeUnrelated(all, content) : []);
  if (content !== undefined) return { content, warnings };
  const where = `${store.description}/${clusterFolder(selector)}${timeline ?? upToTimeline ?? ''}`;
  const problem = backup === undefined ? 'There are no backups' : `There is no backup ${backup}`;
  throw new RestoreError(
    'BackupNotFound',
    [`${problem} in ${where}`, ...warnings].join('. ').replace(/\.$/, ''),
  );
}

/** A backup that the user names is tried even if it is marked as failed. */
function withOnly(content: TimelineContent, id: string): readonly Choice[] {
  const backups = ownBackups(content).filter((it) => it.id === id);
  const damaged = content.damaged.filter((problem) => problem.includes(id));
  if (backups.length + damaged.length === 0) return [];
  const failed = content.failed?.filter(({ manifest }) => manifest.id === id) ?? [];
  const warnings = failed.map((it) => `${describeFailed(it)}.`);
  return [{ content: { ...content, backups, failed: [], damaged }, warnings }];
}

function withFailed(
  content: TimelineContent,
  problems: ReadonlyMap<string, string> = new Map(),
): TimelineContent {
  const found = content.backups.flatMap((manifest) => {
    const problem = problems.get(manifest.id);
    return problem === undefined ? [] : [{ manifest, problem }];
  });
  const backups = content.backups.filter(({ id }) => !problems.has(id));
  return { ...content, backups, failed: [...(content.failed ?? []), ...found] };
}

/**
 * The last spec that the restored timeline has recorded, or else the timeline of the backup.
 * @throws StoreError, BackupError KeyInvalid
 */
export async function readSpec(
  store: Store,
  timelines: readonly Timeline[],
  call: StoreCall & { readonly identities?: readonly string[] | undefined },
): Promise<MysqlCluster['spec'] | undefined> {
  for (const timeline of timelines) {
    const { cluster } = await readRecords(store, timeline, ['cluster'], call);
    if (cluster !== undefined) return cluster.spec;
  }
  return undefined;
}

export function summarizePlan(plan: RestorePlan): PlanRestoreAnswer {
  const { timeline, backup, spans, recoverableUntilMs, warnings } = plan;
  const segments = spans.flatMap((span) => span.segments);
  const { storedBytes, diskBytes, recipients } = backup.data;
  return {
    timeline,
    backup: {
      id: backup.id,
      consistentAt: backup.consistentAt,
      mysqlVersion: backup.mysql.version,
      settings: backup.mysql.settings,
      storedBytes,
      diskBytes,
      encrypted: recipients.length > 0,
      recipients,
    },
    segments: segments.length,
    segmentBytes: segments.reduce((sum, { bytes }) => sum + bytes, 0),
    recoverableUntil: new Date(recoverableUntilMs).toISOString(),
    warnings: [...warnings],
  };
}
