/** Finds the clusters that have a folder in a store. */
import type { Timeline } from '@radondb/api/backup';
import type { Store } from '@radondb/backup/store';
import { UsageError } from '../exit-codes.ts';

export type ClusterName = Omit<Timeline, 'clusterId'>;

export interface ClusterFilter {
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
}

/** Other folders, such as lost+found, are not the operator's. */
const KUBERNETES_NAME = /^[a-z0-9][-a-z0-9]*$/;

/** With both names it lists nothing, for credentials that may read only one cluster's folder. */
export async function clustersIn(store: Store, filter: ClusterFilter): Promise<ClusterName[]> {
  const namesIn = async (folder: string, wanted?: string): Promise<readonly string[]> => {
    if (wanted === undefined)
      return (await store.folders(folder)).filter((name) => KUBERNETES_NAME.test(name));
    if (KUBERNETES_NAME.test(wanted)) return [wanted];
    throw new UsageError(`${JSON.stringify(wanted)} is not the name of a namespace or a cluster`);
  };
  const clusters: ClusterName[] = [];
  for (const namespace of await namesIn('', filter.namespace))
    for (const name of await namesIn(`${namespace}/`, filter.name))
      clusters.push({ namespace, name });
  return clusters;
}

/** Such as `s3://bucket for the cluster demo in namespace shop`. */
export function describePlace(store: Store, { namespace, name }: ClusterFilter): string {
  const cluster = name === undefined ? '' : ` for the cluster ${name}`;
  const asOf = store.asOf === undefined ? '' : ` as of ${store.asOf}`;
  return `${store.description}${asOf}${cluster}${namespace === undefined ? '' : ` in namespace ${namespace}`}`;
}
