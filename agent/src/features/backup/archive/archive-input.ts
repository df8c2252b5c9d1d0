/** The input of the archiver worker. */

import type { ArchiverInput } from '@radondb/backup/archiver';
import { currentPrimaryTerm, type PrimaryTerm } from '../../../ha/core/cluster-log.ts';
import type { MemberView } from '../../../ha/member-view.ts';
import { mysqldLayout } from '../../../ha/mysqld/layout.ts';
import { isArchiving } from '../../../tasks/primary-archive.ts';
import type { TaskContext } from '../../../tasks/task.ts';

/** Null when the cluster does not archive. */
export function archiverInput(
  { config, view }: Pick<TaskContext, 'config'> & { readonly view: Pick<MemberView, 'cluster'> },
  primaryTerm: PrimaryTerm | null = currentPrimaryTerm(view.cluster()),
): Omit<ArchiverInput, 'start'> | null {
  const { backup, clusterName, clusterId, member } = config;
  const state = view.cluster();
  if (!backup || primaryTerm === null || !isArchiving(config, state)) return null;
  const { epoch, uuid, base } = primaryTerm;
  const writer = { term: state.site?.term ?? 0, epoch, uuid, base };
  const dataFolder = mysqldLayout(config.directory).data;
  return { backup, clusterName, clusterId, member, dataFolder, writer, series: state.series };
}
