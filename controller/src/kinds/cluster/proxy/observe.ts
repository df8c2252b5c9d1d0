/** Reads the Deployment and the pods of `spec.routing.proxy`. */
import { request } from 'node:http';
import {
  authoritySecretName,
  MEMBER_PORTS,
  PROXY_OF_LABEL,
  PROXY_REVISION_PATH,
  proxyName,
  recordOf,
} from '@radondb/api';
import { isNotFound, type KubeObject, type KubeReader, keyOf } from '@radondb/kube';
import { type SecretTexts, secretTexts } from '@radondb/kube/clusters';
import { DEPLOYMENTS } from '@radondb/kube/resources';
import { messageOf, timeoutSignal } from '@radondb/runtime';
import { readLimited, responseOf } from '@radondb/runtime/http';
import { splitBundle } from '../../../certificates/server-certificate.ts';
import { servedCertificate, serverTrust } from '../../../certificates/server-step.ts';
import { isPodReady } from '../facts/pods.ts';
import type { Observation } from '../observation.ts';
import { storedSettings } from '../tls/settings.ts';

const ANSWER_WITHIN_MS = 1_500;

/** An index of the cache of pods, with the keys of `proxiedClusterKeys`. */
export const BY_PROXIED_CLUSTER = 'proxy-of';

export function proxiedClusterKeys({ metadata }: KubeObject): readonly string[] {
  const name = metadata.labels?.[PROXY_OF_LABEL];
  return name === undefined ? [] : [keyOf({ ...metadata, name })];
}

export interface ProxyPods {
  of(cluster: KubeObject): readonly KubeObject[];
  revisionAt(host: string, signal: AbortSignal): Promise<string | null>;
}

/** Follows the stored settings, which stay in force while the cluster is paused or stalled. */
export async function observeProxy(
  deps: Pick<Observation, 'operator'> & {
    readonly client?: Pick<KubeReader, 'get'>;
    readonly proxyPods?: ProxyPods;
  },
  seen: Pick<Observation, 'cluster' | 'objects'>,
  signal: AbortSignal,
): Promise<Pick<Observation, 'proxy'>> {
  const { client, proxyPods, operator } = deps;
  const { name, namespace = 'default' } = seen.cluster.metadata;
  const authority = secretTexts(seen, authoritySecretName(name)) ?? {};
  if (!client || !proxyPods || operator.isSingleMachine || !storedSettings(authority).proxy)
    return {};
  const deployment = await client
    .get(DEPLOYMENTS, { namespace, name: proxyName(name) }, { signal })
    .catch((error: unknown) => (isNotFound(error) ? null : messageOf(error)));
  const pods = proxyPods.of(seen.cluster).filter((it) => !it.metadata.deletionTimestamp);
  const asked = isCaChanging(authority) ? pods.filter((it) => isPodReady(it['status'])) : [];
  const revisions = await Promise.all(
    asked.map(async (pod) => {
      const host = String(recordOf(pod['status'])['podIP']);
      return [pod.metadata.name, await proxyPods.revisionAt(host, signal)] as const;
    }),
  );
  return { proxy: { deployment, pods, revisions: new Map(revisions) } };
}

function isCaChanging(authority: SecretTexts): boolean {
  if ('next.crt' in authority || 'old.crt' in authority) return true;
  const needed = splitBundle(servedCertificate(authority)?.ca);
  return splitBundle(serverTrust(authority)).some((ca) => !needed.includes(ca));
}

/** Null: the proxy does not answer. */
export async function revisionAt(host: string, signal: AbortSignal): Promise<string | null> {
  const until = timeoutSignal(ANSWER_WITHIN_MS, signal);
  const target = { host, port: MEMBER_PORTS.metrics, path: PROXY_REVISION_PATH };
  try {
    const response = await responseOf(request({ ...target, agent: false, signal: until }));
    return (await readLimited(response, 256))?.toString() ?? null;
  } catch {
    return null;
  }
}
