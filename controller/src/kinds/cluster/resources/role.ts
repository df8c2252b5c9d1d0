import { statefulSetName } from '@radondb/api';
import { ROLES } from '@radondb/kube/resources';
import { objectOf } from './metadata.ts';
import type { ClusterModel, DesiredObject } from './model.ts';

/**
 * Lets members set role labels, mark a pod on a lost node as not ready, and read the UID of their
 * Namespace. They have no access to other objects.
 */
export function role(model: ClusterModel): DesiredObject {
  return objectOf({
    resource: ROLES,
    model,
    name: statefulSetName(model.name),
    fields: {
      rules: [
        {
          apiGroups: [''],
          resources: ['pods', 'pods/status'],
          resourceNames: [...model.members, ...(model.readers?.members ?? [])].map(
            (member) => member.name,
          ),
          verbs: ['patch'],
        },
        {
          apiGroups: [''],
          resources: ['namespaces'],
          resourceNames: [model.namespace],
          verbs: ['get'],
        },
      ],
    },
  });
}
