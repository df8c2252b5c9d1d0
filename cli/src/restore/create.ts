import { recordOf } from '@radondb/api';
import type { KubeObject, ObjectToWrite, Resource } from '@radondb/kube';
import { NotDoneError } from '../exit-codes.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { FIELD_MANAGER } from '../kube/field-manager.ts';
import { post } from '../kube/post.ts';

/** The CRDs of 0.4.0 drop `from.asOf`, and the restore would then read the present bucket. */
export async function createRestoring(
  access: KubeAccess,
  resource: Resource,
  object: ObjectToWrite,
): Promise<KubeObject> {
  const { client, call, namespace } = access;
  const dryRun = { namespace, dryRun: true };
  if (hasAsOf(object) && !hasAsOf(await post(access, resource, object, dryRun)))
    throw new NotDoneError(
      'The installed operator does not support --as-of. Upgrade it and its CRDs to 0.5.0 or later. Nothing was created',
    );
  return await client.create(resource, object, { ...call, fieldManager: FIELD_MANAGER });
}

function hasAsOf(object: object): boolean {
  const spec = recordOf(recordOf(object)['spec']);
  const { from } = recordOf(recordOf(spec['bootstrap'])['restore'] ?? spec);
  return 'asOf' in recordOf(from);
}
