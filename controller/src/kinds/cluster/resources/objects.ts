/** The desired objects of a cluster, except its Secrets, in the order of their creation. */
import { anyService } from './any-service.ts';
import { configMap } from './config-map.ts';
import { linkService } from './link.ts';
import type { ClusterModel, DesiredObject } from './model.ts';
import { networkPolicies } from './network-policy.ts';
import { podDisruptionBudget } from './pod-disruption-budget.ts';
import { copyServiceAccount, role, roleBinding, serviceAccount } from './service-account.ts';
import { binlogService, membersService, primaryService, replicasService } from './services.ts';
import { readersSet, statefulSet } from './stateful-set.ts';
import { tableRestoreAccess } from './table-restore.ts';

/** The StatefulSets come last: their pods need the others. */
export function desiredObjects(model: ClusterModel): readonly DesiredObject[] {
  return [
    serviceAccount(model),
    ...copyServiceAccount(model),
    role(model),
    roleBinding(model),
    ...tableRestoreAccess(model),
    configMap(model),
    membersService(model),
    primaryService(model),
    replicasService(model),
    anyService(model),
    ...binlogService(model),
    ...linkService(model),
    podDisruptionBudget(model),
    ...networkPolicies(model),
    statefulSet(model),
    ...readersSet(model),
  ];
}
