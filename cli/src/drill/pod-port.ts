import { recordOf, textOf } from '@radondb/api';
import type { KubeObject } from '@radondb/kube';
import { messageOf } from '@radondb/runtime';
import { ConnectionError } from '../exit-codes.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { forwardPort } from '../kube/forward.ts';

/** Reaches a pod directly on this machine, and otherwise by port-forwarding. @throws ConnectionError */
export async function withPodPort<T>(
  access: KubeAccess,
  pod: KubeObject,
  port: number,
  work: (address: { readonly host: string; readonly port: number }) => Promise<T>,
): Promise<T> {
  const { name } = pod.metadata;
  const host = textOf(recordOf(pod['status'])['podIP']);
  if (host === '') throw new ConnectionError(`${name} has no address`);
  await using way = access.isLocal ? null : await forwardPort(access, { pod: name, port });
  try {
    return await work({ host: way?.host ?? host, port: way?.port ?? port });
  } catch (cause) {
    throw new ConnectionError(way?.failure() ?? `${name}: ${messageOf(cause)}`, { cause });
  }
}
