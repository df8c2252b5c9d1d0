/**
 * Finds or downloads mysqld for the release series (such as 8.4) of each new cluster. This happens
 * before the cluster is stored, because its version cannot be lowered afterwards.
 */
import { applyDefaults, localName, type MysqlCluster } from '@radondb/api';
import { findMysqld, ToolMissingError } from '@radondb/binaries';
import { SpecRefusedError } from '@radondb/runtime/command';
import { seriesOfImage } from '../image-series.ts';
import type { Target } from './apply-target.ts';
import { storedClusters } from './stored-clusters.ts';

/**
 * @param available the series that the local runtime is known to have
 * @throws SpecRefusedError if another one can be neither found nor downloaded
 */
export async function requireSeries(
  { client, env, signal, onProgress }: Target,
  clusters: readonly MysqlCluster[],
  available: readonly (string | undefined)[],
): Promise<void> {
  const stored = (await storedClusters(client, signal)).map((it) => localName(it.metadata));
  for (const cluster of clusters) {
    const name = localName(cluster.metadata);
    const series = seriesOfCluster(cluster);
    if (stored.includes(name) || series === undefined || available.includes(series)) continue;
    try {
      await findMysqld({ env, series, signal, onProgress });
    } catch (error) {
      if (!(error instanceof ToolMissingError)) throw error;
      const other = available.find((it) => it !== undefined);
      const image = cluster.spec.mysql?.image === undefined ? '' : ' and no image';
      const advice =
        other === undefined
          ? ''
          : ` To use the installed server, set version: "${other}"${image} in spec.mysql.`;
      throw new SpecRefusedError(
        `The cluster ${name} needs MySQL ${series}. Nothing was changed.${advice}\n${error.message}`,
        { cause: error },
      );
    }
  }
}

/** Undefined if any server will do. */
export function seriesOfCluster(cluster: MysqlCluster): string | undefined {
  const { image, version } = applyDefaults(cluster).spec.mysql;
  return image === undefined ? version : seriesOfImage(image);
}
