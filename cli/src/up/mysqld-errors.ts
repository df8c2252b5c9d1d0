import {
  type ClusterView,
  clusterLayout,
  type DataFolderLayout,
  lastLines,
  memberLayout,
} from '@radondb/local-runtime';

const MAX_LINES = 3;
/** Every start says so of each plugin that is there already (MY-013180, MY-010736): a start that is under way has said nothing else yet. */
const ALREADY_THERE = /MY-013180|MY-010736/u;

/** What the mysqlds of members that are not well last complained about, from their own logs. */
export async function mysqldErrors(
  layout: DataFolderLayout,
  views: readonly ClusterView[],
): Promise<readonly string[]> {
  const found: string[] = [];
  for (const view of views) {
    const files = clusterLayout(layout, view.cluster.metadata.name);
    for (const { name, state } of view.cluster.status?.members ?? []) {
      if (state === 'primary' || state === 'following') continue;
      const log = memberLayout(files, name).mysqldLog;
      const errors = (await lastLines(log, 2_000)).filter((line) => line.includes('[ERROR]'));
      const causes = errors.filter((line) => !ALREADY_THERE.test(line));
      const told = causes.length > 0 ? causes : errors;
      found.push(...told.slice(-MAX_LINES).map((line) => `mysqld of ${name}: ${line}`));
    }
  }
  return found;
}
