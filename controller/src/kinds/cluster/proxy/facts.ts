/** What both the plan and the status of the proxy depend on. Pure. */
import { type CompleteMysqlClusterSpec, proxyName, recordOf } from '@radondb/api';
import { DEFAULT_PROXY_REPLICAS } from '@radondb/api/v1';
import type { KubeObject } from '@radondb/kube';
import { objectKey } from '@radondb/kube/clusters';
import { isPodReady } from '../facts/pods.ts';
import type { Observation } from '../observation.ts';
import { PROXY_CONTAINER } from '../resources/proxy.ts';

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

/** The fields of a pod's proxy container that the controller reads. Empty for any other pod. */
export function proxyContainersOf(
  pod: KubeObject,
): readonly Readonly<Record<'name' | 'image' | 'command', unknown>>[] {
  return [recordOf(pod['spec'])['containers']]
    .flat()
    .map(recordOf)
    .filter(({ name }) => name === PROXY_CONTAINER)
    .map(({ name, image, command }) => ({ name, image, command }));
}

/**
 * The ready pods that were copied from another namespace and run another image than the operator's.
 * The proxy of 0.4.0 then expects the original's name in the certificates of the members.
 */
export function outdatedCopies({ proxy, cluster, operator }: Observation): readonly string[] {
  const { namespace = 'default' } = cluster.metadata;
  const isForeign = (argument: unknown): boolean =>
    String(argument).startsWith('--namespace=') && argument !== `--namespace=${namespace}`;
  return (proxy?.pods ?? [])
    .filter((pod) => isPodReady(pod['status']))
    .filter((pod) =>
      proxyContainersOf(pod).some(
        ({ image, command }) => image !== operator.agentImage && [command].flat().some(isForeign),
      ),
    )
    .map(({ metadata }) => metadata.name);
}

/** The members that would refuse the proxy's certificate. */
export function oldAgents({ reports }: Observation): readonly string[] {
  return [...reports]
    .filter(([, report]) => report !== null && !report.capabilities?.includes('proxy-v1'))
    .map(([member]) => member);
}
