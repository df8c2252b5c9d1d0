import { statefulSetName } from '@radondb/api';
import { ROLE_BINDINGS, ROLES, SERVICE_ACCOUNTS } from '@radondb/kube/resources';
import { objectOf } from './metadata.ts';
import type { ClusterModel, DesiredObject } from './model.ts';

/** The members' identity in the Kubernetes API. */
export function serviceAccount(model: ClusterModel): DesiredObject {
  return objectOf({
    resource: SERVICE_ACCOUNTS,
    model,
    name: statefulSetName(model.name),
    annotations: {
      ...model.pod.serviceAccountAnnotations,
      ...model.backup?.serviceAccountAnnotations,
    },
    fields: { automountServiceAccountToken: false },
  });
}

/** No cluster name contains a dot, so the members of no cluster have this account. */
export function copyAccountName(cluster: string): string {
  return `${cluster}.backup-copy`;
}

/** The workload identity of the Jobs that write to the second store. It has no role. */
export function copyServiceAccount(model: ClusterModel): readonly DesiredObject[] {
  if (model.backup?.copy === undefined) return [];
  return [
    objectOf({
      resource: SERVICE_ACCOUNTS,
      model,
      name: copyAccountName(model.name),
      annotations: { ...model.backup.copy.serviceAccountAnnotations },
      fields: { automountServiceAccountToken: false },
    }),
  ];
}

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

/** Binds the Role of this name to the ServiceAccount of the same name. */
export function roleBinding(
  model: ClusterModel,
  name: string = statefulSetName(model.name),
): DesiredObject {
  return objectOf({
    resource: ROLE_BINDINGS,
    model,
    name,
    fields: {
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name },
      subjects: [{ kind: 'ServiceAccount', name, namespace: model.namespace }],
    },
  });
}
