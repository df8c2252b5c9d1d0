import type { Resource } from '@radondb/kube';
import type { KubeAccess } from './connect.ts';

/** Who writes, as the API server remembers it. */
export const FIELD_MANAGER = 'kubectl-radondb';

/** Sends a JSON merge patch to an object in the namespace of the command. */
export async function mergePatch(
  { client, namespace, call }: KubeAccess,
  resource: Resource,
  name: string,
  value: object,
): Promise<void> {
  const options = { ...call, fieldManager: FIELD_MANAGER };
  await client.patch(resource, { namespace, name }, { type: 'merge', value }, options);
}
