import { isDeepStrictEqual } from 'node:util';
import {
  applyDefaults,
  type FieldProblem,
  type MysqlCluster,
  validateMysqlClusterUpdate,
} from '@radondb/api';
import { SpecRefusedError } from '@radondb/runtime/command';
import { clusterLayout, type DataFolderLayout } from '../data-folder/layout.ts';
import { readAppliedSpec } from './applied.ts';
import { clusterFolders } from './cluster-folders.ts';
import { readLocalState } from './local-state.ts';

/** What applying a file to a data folder would do. */
export interface Applied {
  /** Members that have no data yet. */
  readonly newMembers: number;
  /**
   * The clusters whose spec has changed in the manifest. The others are not applied again, so they
   * keep changes made by other means, such as kubectl.
   */
  readonly changed: readonly MysqlCluster[];
}

/**
 * Checks that the clusters can be applied to this data folder, without changing anything.
 * @throws SpecRefusedError that lists the conflicts with the existing clusters
 */
export async function checkApplied(
  layout: DataFolderLayout,
  clusters: readonly MysqlCluster[],
): Promise<Applied> {
  const names = new Set(clusters.map((it) => it.metadata.name));
  const others: string[] = [];
  for (const { name } of await clusterFolders(layout))
    if (!names.has(name) && (await readAppliedSpec(layout, name)) !== null) others.push(name);
  if (others.length > 0) {
    throw new SpecRefusedError(
      `${layout.root} holds the cluster ${others.join(', ')}, which the file does not name (it names ${[...names].join(', ')}). ` +
        'Use another folder with --data, or put all clusters in one file. Nothing was changed.',
    );
  }
  let newMembers = 0;
  const changed: MysqlCluster[] = [];
  const errors: string[] = [];
  for (const cluster of clusters) {
    const { name } = cluster.metadata;
    const state = await readLocalState(clusterLayout(layout, name).stateFile);
    const before = await readAppliedSpec(layout, name);
    const hasNewSpec = before === null || !isDeepStrictEqual(before.spec, cluster.spec);
    const { replicas, readers } = applyDefaults(cluster).spec;
    const memberCount = replicas + readers.replicas;
    if (hasNewSpec || state === null)
      newMembers += Math.max(0, memberCount - (state?.members.length ?? 0));
    // An unchanged manifest must not undo later changes, such as scaling.
    if (!hasNewSpec) continue;
    changed.push(cluster);
    const problems = before === null ? [] : updateProblems(before, cluster);
    errors.push(...problems.map((it) => `${name}: ${it.field} ${it.message}`));
  }
  if (errors.length > 0) {
    throw new SpecRefusedError(`${errors.join('\n')}\nNothing was changed.`);
  }
  return { newMembers, changed };
}

function updateProblems(before: MysqlCluster, cluster: MysqlCluster): readonly FieldProblem[] {
  // The webhook keeps the series if the file omits it.
  const version = cluster.spec.mysql?.version ?? applyDefaults(before).spec.mysql.version;
  const spec = { ...cluster.spec, mysql: { ...cluster.spec.mysql, version } };
  // Only the API server knows whether an upgrade can still be rolled back.
  const status = { mysqlVersion: version };
  return validateMysqlClusterUpdate({ ...before, status }, { ...cluster, spec }).problems;
}
