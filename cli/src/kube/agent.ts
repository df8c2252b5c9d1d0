/** Calls a member's agent as the operator does: directly on this machine, else by port-forwarding. */

import {
  createMemberClient,
  type MemberClient,
  MemberError,
  type MemberTarget,
} from '@radondb/agent-client';
import { authoritySecretName, MEMBER_PORTS, type MysqlCluster, tlsSecretName } from '@radondb/api';
import { isNotFound, type KubeObject, type Resource, unless } from '@radondb/kube';
import { objectKey, targetOf } from '@radondb/kube/clusters';
import { PODS, SECRETS } from '@radondb/kube/resources';
import { ConnectionError, NotDoneError } from '../exit-codes.ts';
import type { KubeAccess } from './connect.ts';
import { forwardPort } from './forward.ts';

export async function getIfExists(
  { client, namespace, call }: KubeAccess,
  resource: Resource,
  name: string,
): Promise<KubeObject | undefined> {
  const found = await client.get(resource, { namespace, name }, call).catch(unless(isNotFound));
  return found ?? undefined;
}

/** Null if the member's pod has no address, or the certificates are missing. */
export async function agentOf(
  access: KubeAccess,
  cluster: MysqlCluster,
  member: string,
): Promise<MemberTarget | null> {
  const { name } = cluster.metadata;
  const objects = new Map<string, KubeObject>();
  const needed = [
    [PODS, member],
    [SECRETS, tlsSecretName(name)],
    [SECRETS, authoritySecretName(name)],
  ] as const;
  for (const [resource, of] of needed) {
    const object = await getIfExists(access, resource, of);
    if (object !== undefined) objects.set(objectKey(resource.kind, of), object);
  }
  return targetOf({ cluster: cluster as unknown as KubeObject, objects }, member);
}

/** The kubeconfig of `npm start`, also of one with a real API server (`--kube`). */
export function isOfThisMachine({ config }: KubeAccess): boolean {
  const server = config.getCurrentCluster()?.server ?? '';
  return config.getCurrentContext() === 'radondb' && /^https:\/\/127\./.test(server);
}

/** @throws NotDoneError if the agent refuses; ConnectionError if it does not answer */
export async function withAgent<T>(
  access: KubeAccess,
  target: MemberTarget,
  work: (members: MemberClient, way: MemberTarget) => Promise<T>,
): Promise<T> {
  await using forwarding =
    access.isLocal || isOfThisMachine(access)
      ? null
      : await forwardPort(access, { pod: target.member, port: MEMBER_PORTS.api });
  const members = createMemberClient();
  try {
    const way = { ...target, ...(forwarding && { host: forwarding.host, port: forwarding.port }) };
    return await work(members, way);
  } catch (error) {
    if (!(error instanceof MemberError)) throw error;
    if (error.code === 'REFUSED') throw new NotDoneError(error.message.replace(/^\S+: /, ''));
    throw new ConnectionError(forwarding?.failure() ?? error.message, { cause: error });
  } finally {
    members.close();
  }
}
