/** Finds out whether the objects of a cluster were copied from another place. Pure. */
import {
  type ClusterConfig,
  type CompleteMysqlCluster,
  claimName,
  credentialsSecretName,
  MAX_VOTERS,
  memberNames,
  type Separation,
} from '@radondb/api';
import type { KubeObject } from '@radondb/kube';
import { objectKey, secretTexts } from '@radondb/kube/clusters';
import { storedStatus } from '../facts/stored-status.ts';
import type { Observation } from '../observation.ts';
import { CLUSTER_ID_LABEL } from '../resources/metadata.ts';
import { folderOf, type Stamp, stampOf } from '../resources/stamp.ts';
import { peerOf } from './suspended.ts';

export interface Origin extends Omit<Stamp, 'uid'> {
  readonly clusterId: string | undefined;
}

export function voterClaims({
  cluster,
  objects,
}: Pick<Observation, 'cluster' | 'objects'>): readonly KubeObject[] {
  return memberNames(cluster.metadata.name, MAX_VOTERS)
    .flatMap((member) => objects.get(objectKey('PersistentVolumeClaim', claimName(member))) ?? [])
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined);
}

/** Null if the cluster is at home, or if its separation has begun. */
export function originOf(observation: Observation, config: ClusterConfig | null): Origin | null {
  const { home, reports } = observation;
  if (home === undefined) return null;
  if (config !== null) {
    // Earlier releases recorded no home, but each host name is MEMBER.SERVICE.NAMESPACE.svc.
    const namespace = config.members[0]?.host.split('.').at(-2) ?? home.namespace;
    const { clusterId, separation, backup } = config;
    if (namespace !== home.namespace || (config.home ?? home).uid !== home.uid)
      return {
        namespace,
        clusterId,
        separation,
        store: backup && folderOf(backup.store, namespace),
      };
    if (separation?.step !== undefined) return null;
  }
  // Claims alone never stop a member that runs. Neither does one foreign claim among our own.
  if ([...reports.values()].some((report) => report !== null)) return null;
  const stamps = voterClaims(observation).flatMap((claim) => {
    const stamp = stampOf(claim);
    return stamp ? [{ ...stamp, clusterId: claim.metadata.labels?.[CLUSTER_ID_LABEL] }] : [];
  });
  return stamps.some(({ uid }) => uid === home.uid) ? null : (stamps[0] ?? null);
}

/**
 * A cluster that Velero has restored into another namespace without its claims is a new one. Its
 * Secrets and its spec still name the original's addresses and partners.
 */
export function withoutVolumes(
  observation: Observation,
  cluster: CompleteMysqlCluster | null,
): Separation | undefined {
  const { name, namespace: own } = observation.cluster.metadata;
  const secret = credentialsSecretName(name);
  const { labels = {} } = observation.objects.get(objectKey('Secret', secret))?.metadata ?? {};
  const namespace = secretTexts(observation, secret)?.['replicas-host']?.split('.')[1];
  // The Secret is rewritten at once, possibly before the ConfigMap exists.
  const [former = namespace] = storedStatus(observation).copy?.formerNamespaces ?? [];
  if (!('velero.io/restore-name' in labels) || former === undefined || former === own)
    return undefined;
  const peer = cluster && peerOf(cluster.spec);
  return {
    isCopy: true,
    formerNamespaces: [former],
    formerIds: [],
    stores: [],
    peers: peer ? [peer] : [],
    isIndependent: true,
    replaces: false,
  };
}
