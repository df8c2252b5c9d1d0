/** Objects of somebody else that have a name which a cluster needs: they are left alone. */
import { CLUSTER_LABEL, clusterLabels } from '@radondb/api';
import {
  type CallOptions,
  isNotFound,
  type KubeObject,
  type KubeReader,
  type ObjectToWrite,
  type Resource,
} from '@radondb/kube';
import { EVENT_REASONS, type PlannedEvent } from './actions.ts';

const MANAGED_BY = 'app.kubernetes.io/managed-by';

/**
 * For an object that the caches do not have: they hold only what has our labels, so it may be there all the same.
 * @returns what to tell when it is somebody else's; null when it is ours or does not exist
 */
export async function findForeign(
  client: Pick<KubeReader, 'get'>,
  wanted: { readonly resource: Resource; readonly object: ObjectToWrite },
  cluster: KubeObject,
  options: CallOptions,
): Promise<PlannedEvent | null> {
  const { resource, object } = wanted;
  const { name } = object.metadata;
  try {
    if (isOurs(await client.get(resource, object.metadata, options), cluster)) return null;
  } catch (error) {
    if (isNotFound(error)) return null;
    throw error;
  }
  const labels = clusterLabels(cluster.metadata.name);
  const lacking = [MANAGED_BY, CLUSTER_LABEL]
    .map((label) => `${label}=${labels[label]}`)
    .join(', ');
  return {
    ...{ type: 'Warning', reason: EVENT_REASONS.nameTaken, action: 'Apply' },
    note: `${resource.kind} ${name} exists and does not belong to this MysqlCluster (missing labels ${lacking}), so it is not modified. Rename one of the two`,
  };
}

/** One of ours that somebody has taken a label off still has its owner: the label is put back. */
function isOurs({ metadata }: KubeObject, cluster: KubeObject): boolean {
  const labels = clusterLabels(cluster.metadata.name);
  const isLabelled = [MANAGED_BY, CLUSTER_LABEL].every(
    (label) => metadata.labels?.[label] === labels[label],
  );
  const isOwned = metadata.ownerReferences?.some(({ uid }) => uid === cluster.metadata.uid);
  return isLabelled || isOwned === true;
}
