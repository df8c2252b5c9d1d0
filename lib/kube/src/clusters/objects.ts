/** Reads the objects that belong to a MysqlCluster. */

import type { MemberTarget, OperatorIdentity } from '@radondb/agent-client';
import { authoritySecretName, recordOf, tlsSecretName } from '@radondb/api';
import { type KubeObject, secretData } from '../kube-object.ts';

/** Decoded data of a Secret; empty when there is none. */
export type SecretTexts = Readonly<Record<string, string>>;

export interface ClusterObjects {
  readonly cluster: KubeObject;
  /** By `KIND/NAME`. */
  readonly objects: ReadonlyMap<string, KubeObject>;
}

export function objectKey(kind: string, name: string): string {
  return `${kind}/${name}`;
}

/** Decoded `data` of a Secret; null when it does not exist. */
export function secretTexts(
  observation: Pick<ClusterObjects, 'objects'>,
  name: string,
): SecretTexts | null {
  const secret = observation.objects.get(objectKey('Secret', name));
  if (secret === undefined) return null;
  return decoded.getOrInsertComputed(secret, secretData);
}

/** A reconcile reads each Secret a dozen times. Caching is safe because objects are immutable. */
const decoded = new WeakMap<KubeObject, SecretTexts>();

/**
 * Returns how to reach a member, or null if its pod has no IP address or a certificate is missing.
 */
export function targetOf(observation: ClusterObjects, member: string): MemberTarget | null {
  const { metadata } = observation.cluster;
  const pod = observation.objects.get(objectKey('Pod', member));
  const host = recordOf(pod?.['status'])['podIP'];
  const identity = identityOf(observation);
  if (typeof host !== 'string' || host === '' || identity === null) return null;
  return { member, host, identity, cluster: `${metadata.namespace}/${metadata.name}` };
}

function identityOf(observation: ClusterObjects): OperatorIdentity | null {
  const { name } = observation.cluster.metadata;
  const authority = secretTexts(observation, authoritySecretName(name));
  const ca = secretTexts(observation, tlsSecretName(name))?.['ca.crt'];
  const certificate = authority?.['operator.crt'];
  const key = authority?.['operator.key'];
  if (ca === undefined || certificate === undefined || key === undefined) return null;
  return { ca, certificate, key };
}
