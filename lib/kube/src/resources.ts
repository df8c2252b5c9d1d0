/** The resources of Kubernetes that the controller reads or writes. */

import {
  BACKUP,
  BACKUP_SCHEDULE,
  type KindDescription,
  MYSQL_CLUSTER,
  MYSQL_DATABASE,
  MYSQL_USER,
  RESTORE,
} from '@radondb/api/crd';
import { API_GROUP } from '@radondb/api/v1';
import type { Resource } from './kube-object.ts';

function core(plural: string, kind: string): Resource {
  return { group: '', version: 'v1', plural, kind, namespaced: true };
}

export const PODS = core('pods', 'Pod');
export const SERVICES = core('services', 'Service');
export const CONFIG_MAPS = core('configmaps', 'ConfigMap');
export const SECRETS = core('secrets', 'Secret');
export const SERVICE_ACCOUNTS = core('serviceaccounts', 'ServiceAccount');
export const PERSISTENT_VOLUME_CLAIMS = core('persistentvolumeclaims', 'PersistentVolumeClaim');
export const NAMESPACES: Resource = { ...core('namespaces', 'Namespace'), namespaced: false };
export const NODES: Resource = { ...core('nodes', 'Node'), namespaced: false };
export const PERSISTENT_VOLUMES: Resource = {
  ...core('persistentvolumes', 'PersistentVolume'),
  namespaced: false,
};

export const STATEFUL_SETS: Resource = {
  group: 'apps',
  version: 'v1',
  plural: 'statefulsets',
  kind: 'StatefulSet',
  namespaced: true,
};

/** Never watched, because the controller's role of an earlier release does not allow it. */
export const DEPLOYMENTS: Resource = { ...core('deployments', 'Deployment'), group: 'apps' };

export const JOBS: Resource = { ...core('jobs', 'Job'), group: 'batch' };

/** Its CRD may not be installed, so it is never watched. */
export const VOLUME_SNAPSHOTS: Resource = {
  ...core('volumesnapshots', 'VolumeSnapshot'),
  group: 'snapshot.storage.k8s.io',
};

export const POD_DISRUPTION_BUDGETS: Resource = {
  group: 'policy',
  version: 'v1',
  plural: 'poddisruptionbudgets',
  kind: 'PodDisruptionBudget',
  namespaced: true,
};

export const NETWORK_POLICIES: Resource = {
  group: 'networking.k8s.io',
  version: 'v1',
  plural: 'networkpolicies',
  kind: 'NetworkPolicy',
  namespaced: true,
};

export const ROLES: Resource = {
  group: 'rbac.authorization.k8s.io',
  version: 'v1',
  plural: 'roles',
  kind: 'Role',
  namespaced: true,
};

export const ROLE_BINDINGS: Resource = {
  group: 'rbac.authorization.k8s.io',
  version: 'v1',
  plural: 'rolebindings',
  kind: 'RoleBinding',
  namespaced: true,
};

export const LEASES: Resource = {
  group: 'coordination.k8s.io',
  version: 'v1',
  plural: 'leases',
  kind: 'Lease',
  namespaced: true,
};

export const EVENTS: Resource = {
  group: 'events.k8s.io',
  version: 'v1',
  plural: 'events',
  kind: 'Event',
  namespaced: true,
};

/** The resource of one of our own kinds. */
export function resourceOf({ kind, plural }: KindDescription): Resource {
  return { group: API_GROUP, version: 'v1', plural, kind, namespaced: true };
}

export const MYSQL_CLUSTERS = resourceOf(MYSQL_CLUSTER);
export const RESTORES = resourceOf(RESTORE);
export const MYSQL_USERS = resourceOf(MYSQL_USER);
export const MYSQL_DATABASES = resourceOf(MYSQL_DATABASE);
export const BACKUPS = resourceOf(BACKUP);
export const BACKUP_SCHEDULES = resourceOf(BACKUP_SCHEDULE);
