import { tableRestoreName } from '@radondb/api';
import { MYSQL_CLUSTERS, ROLES, SERVICE_ACCOUNTS } from '@radondb/kube/resources';
import { objectOf } from './metadata.ts';
import type { ClusterModel, DesiredObject } from './model.ts';
import { roleBinding } from './service-account.ts';

/**
 * The identity of the Job that copies tables from a scratch cluster. It reads both clusters, and it
 * records its progress on the scratch cluster and finally deletes it.
 */
export function tableRestoreAccess(model: ClusterModel): readonly DesiredObject[] {
  if (model.restoresTablesOf === undefined) return [];
  const name = tableRestoreName(model.name);
  const clusters = { apiGroups: [MYSQL_CLUSTERS.group], resources: [MYSQL_CLUSTERS.plural] };
  const rules = [
    { ...clusters, resourceNames: [model.restoresTablesOf], verbs: ['get'] },
    { ...clusters, resourceNames: [model.name], verbs: ['get', 'patch', 'delete'] },
  ];
  // The account comes last, so that the Job's pod cannot start before it has its rights.
  return [
    objectOf({ resource: ROLES, model, name, fields: { rules } }),
    roleBinding(model, name),
    objectOf({ resource: SERVICE_ACCOUNTS, model, name, fields: {} }),
  ];
}
