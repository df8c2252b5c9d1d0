import { type MysqlCluster, validateMysqlClusterUpdate } from '@radondb/api';
import type { DataFolderLayout } from '../data-folder/layout.ts';
import { readAppliedSpec } from './applied.ts';

/** The admission warnings that kubectl would print for a manifest's MySQL version changes. */
export async function upgradeWarnings(
  layout: DataFolderLayout,
  clusters: readonly MysqlCluster[],
): Promise<readonly string[]> {
  const texts: string[] = [];
  for (const cluster of clusters) {
    const { name } = cluster.metadata;
    // The start itself reports a damaged folder.
    const before = await readAppliedSpec(layout, name).catch(() => null);
    if (before === null || cluster.spec.mysql?.version === undefined) continue;
    for (const { field, message } of validateMysqlClusterUpdate(before, cluster).warnings)
      if (field === 'spec.mysql.version') texts.push(`${name}: ${field}: ${message}`);
  }
  return texts;
}
