/** What both the plan and the status of the proxy depend on. Pure. */
import { type CompleteMysqlClusterSpec, proxyName } from '@radondb/api';
import { DEFAULT_PROXY_REPLICAS } from '@radondb/api/v1';
import type { KubeObject } from '@radondb/kube';
import { objectKey } from '@radondb/kube/clusters';
import { isPodReady } from '../facts/pods.ts';
import type { Observation } from '../observation.ts';

/** Undefined also while it is being deleted. */
export function proxyServiceOf({ objects, cluster }: Observation): KubeObject | undefined {
  const service = objects.get(objectKey('Service', proxyName(cluster)));
  return service?.metadata.deletionTimestamp === undefined ? service : undefined;
}

export function wantedProxies({ replicas, routing }: CompleteMysqlClusterSpec): number {
  return replicas === 0 ? 0 : (routing.proxy?.replicas ?? DEFAULT_PROXY_REPLICAS);
}

export function readyProxies({ proxy }: Observation): number {
  return proxy?.pods.filter((it) => isPodReady(it['status'])).length ?? 0;
}
