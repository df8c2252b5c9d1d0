/** What the tasks of the binlog archive share. */

import type { ArchiveReport } from '@radondb/api/agent-protocol';
import type { ArchiverInput } from '@radondb/backup/archiver';
import { currentPrimaryship, type Primaryship } from '../../../ha/core/cluster-log.ts';
import { isStandby } from '../../../ha/core/site.ts';
import { mysqldLayout } from '../../../ha/mysqld/layout.ts';
import type { MemberView, TaskContext } from '../../../tasks/task.ts';

const STATUS_MS = 3_000;

/** Null when the cluster does not archive. A standby site leaves that to the active one. */
export function archiverInput(
  { config, view }: Pick<TaskContext, 'config'> & { readonly view: Pick<MemberView, 'cluster'> },
  primaryship: Primaryship | null = currentPrimaryship(view.cluster()),
): Omit<ArchiverInput, 'start'> | null {
  const { backup, clusterName, clusterId, member } = config;
  const state = view.cluster();
  if (backup?.archive.enabled !== true || primaryship === null || isStandby(state)) return null;
  const { epoch, uuid, base } = primaryship;
  const writer = { term: state.site?.term ?? 0, epoch, uuid, base };
  const dataFolder = mysqldLayout(config.directory).data;
  return { backup, clusterName, clusterId, member, dataFolder, writer, series: state.series };
}

/** The current primary's report; null when it gives none. */
export async function primaryArchive(
  { config, view, peers, reported }: TaskContext,
  signal: AbortSignal,
): Promise<ArchiveReport | null> {
  const primary = currentPrimaryship(view.cluster())?.primary;
  if (primary === undefined) return null;
  if (primary === config.member) return reported().archive ?? null;
  const report = await peers.status(primary, { timeoutMs: STATUS_MS, signal }).catch(() => null);
  return report?.clusterId === config.clusterId ? (report.archive ?? null) : null;
}
