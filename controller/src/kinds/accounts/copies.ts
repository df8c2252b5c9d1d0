/** MysqlUsers and MysqlDatabases in a namespace that was copied together with its cluster. Pure. */
import { type AccountsRequest, type MysqlCluster, recordOf } from '@radondb/api';
import type { KubeObject, Resource } from '@radondb/kube';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import type { ReadObject } from '../cluster/observe.ts';
import { FINALIZER, ownerOf } from './plan.ts';
import { ACCOUNT_REASONS as R } from './reasons.ts';
import { isInEffect, stalledReason } from './rivals.ts';
import type { Verdict } from './verdict.ts';

/** Empty unless the cluster is a copy. Only the status is evidence, because users cannot write it. */
export function formerNamespaces(cluster: KubeObject | undefined): readonly string[] {
  return (cluster as Partial<MysqlCluster> | undefined)?.status?.copy?.formerNamespaces ?? [];
}

/**
 * This request precedes every other one to a copy in another namespace. Until then, an object in the
 * former namespace could take over an account, and the sweep would treat all accounts as a tenant's.
 */
export function moveRequest(cluster: KubeObject, timeoutMs: number): AccountsRequest | null {
  const former = formerNamespaces(cluster);
  const [from] = former;
  if (from === undefined || former.every((it) => it === cluster.metadata.namespace)) return null;
  return { kind: 'moveOwners', owner: ownerOf(cluster), timeoutMs, from };
}

/**
 * Stops a copied object that names the original cluster. MySQL protects what the original object
 * owns, but the copy would take the name as soon as that object is deleted or recreated.
 */
export function originalVerdict(
  read: ReadObject,
  resource: Resource,
  object: KubeObject,
): Verdict | null {
  const { name, namespace = 'default', finalizers } = object.metadata;
  const reference = recordOf(recordOf(object['spec'])['clusterRef']);
  const [cluster, home] = [String(reference['name']), String(reference['namespace'] ?? namespace)];
  if (home === namespace || isInEffect(object)) return null;
  const reason = stalledReason(object);
  const isCopied =
    finalizers?.includes(FINALIZER) === true &&
    formerNamespaces(read(MYSQL_CLUSTERS, { namespace, name: cluster })).includes(home) &&
    (read(resource, { namespace: home, name }) !== undefined ||
      reason === R.declaredTwice ||
      reason === R.refersToOriginal);
  if (!isCopied) return null;
  return {
    state: 'stalled',
    reason: R.refersToOriginal,
    message: `This object was copied from namespace ${home} and still names the cluster there, so it is not applied. Delete it, which changes neither cluster, and create it again without spec.clusterRef.namespace.`,
  };
}
