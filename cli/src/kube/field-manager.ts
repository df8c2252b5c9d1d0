import type { PatchOptions, Resource } from '@radondb/kube';
import type { KubeAccess } from './connect.ts';

/** Flux removes the fields of every manager whose name begins with `kubectl`, unless Git has them. */
export const FIELD_MANAGER = 'radondb-cli';

/** Sends a JSON merge patch to an object in the namespace of the command. */
export async function mergePatch(
  { client, namespace, call }: KubeAccess,
  resource: Resource,
  name: string,
  value: object,
  more: Pick<PatchOptions, 'subresource' | 'preconditions'> = {},
): Promise<void> {
  const options = { ...call, ...more, fieldManager: FIELD_MANAGER };
  await client.patch(resource, { namespace, name }, { type: 'merge', value }, options);
}
