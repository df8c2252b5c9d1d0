import { JOB_PROGRESS_PORT } from '@radondb/api/backup';
import { backupPodLabels } from '@radondb/api/v1';
import { NETWORK_POLICIES } from '@radondb/kube/resources';
import { objectOf } from './metadata.ts';
import type { ClusterModel, DesiredObject } from './model.ts';

/** No cluster name contains a dot, so this cannot be the policy of another cluster. */
export function backupPolicyName(cluster: string): string {
  return `${cluster}.backup`;
}

/** Only the controller may connect to a backup Job, and only to read its progress. */
export function backupNetworkPolicy(model: ClusterModel, controller: object): DesiredObject {
  return objectOf({
    resource: NETWORK_POLICIES,
    model,
    name: backupPolicyName(model.name),
    fields: {
      spec: {
        podSelector: { matchLabels: backupPodLabels(model.name) },
        policyTypes: ['Ingress'],
        ingress: [{ from: [controller], ports: [{ protocol: 'TCP', port: JOB_PROGRESS_PORT }] }],
      },
    },
  });
}
