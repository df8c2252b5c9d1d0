/** The clusters in the API of a data folder, however they were created or changed. */
import type { MysqlCluster } from '@radondb/api';
import { SCRATCH_LABEL } from '@radondb/api/v1';
import type { KubeClient } from '@radondb/kube';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';

/** After a start, kube-apiserver rejects lists until its watch cache is initialized. */
const LIST_WITHIN_MS = 60_000;

export async function storedClusters(
  client: KubeClient,
  signal: AbortSignal,
): Promise<readonly MysqlCluster[]> {
  const { items } = await client.list(MYSQL_CLUSTERS, {}, { signal, timeoutMs: LIST_WITHIN_MS });
  return items as unknown as readonly MysqlCluster[];
}

/**
 * Whether startup waits for the cluster to become Ready. It skips clusters that are hibernated or
 * being deleted, and scratch clusters left by an interrupted command.
 */
export function isAwaited({ metadata, spec }: MysqlCluster): boolean {
  const isScratch = SCRATCH_LABEL in (metadata.labels ?? {});
  return spec.replicas !== 0 && metadata.deletionTimestamp === undefined && !isScratch;
}
