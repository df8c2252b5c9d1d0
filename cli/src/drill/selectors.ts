/** Existing objects must not send connections to scratch pods, count them, or compete with them for nodes. */
import type { V1PodSpec } from '@kubernetes/client-node';
import {
  clusterLabels,
  DRILL_LABEL,
  matchesSelector,
  PROXY_OF_LABEL,
  READS_LABEL,
  ROLE_LABEL,
  recordOf,
} from '@radondb/api';
import { BACKUP_OF_LABEL, type LabelSelector } from '@radondb/api/v1';
import type { KubeObject, Resource } from '@radondb/kube';
import { POD_DISRUPTION_BUDGETS, PODS, SERVICES } from '@radondb/kube/resources';
import { NotDoneError } from '../exit-codes.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { listAll } from '../kube/list-all.ts';
import type { Plan } from './spec.ts';

const APP = 'app.kubernetes.io/name';
const MANAGED = { 'app.kubernetes.io/managed-by': 'radondb-mysql' };

export async function requireUnselected(
  access: KubeAccess,
  { id, name, spec, copy }: Plan,
): Promise<void> {
  const { namespace } = access;
  const pods: Record<string, string>[] = [{ [APP]: 'mysql-drill', [DRILL_LABEL]: id }];
  for (const labels of [name, copy.name].map(clusterLabels)) {
    const roles = ['primary', 'replica'].map((it) => ({ ...labels, [ROLE_LABEL]: it }));
    pods.push(labels, ...roles, ...roles.map((it) => ({ ...it, [READS_LABEL]: 'true' })));
  }
  if (spec.routing?.proxy?.enabled)
    pods.push({ ...MANAGED, [APP]: 'mysql-proxy', [PROXY_OF_LABEL]: name });
  if (spec.backup) pods.push({ ...MANAGED, [APP]: 'mysql-backup', [BACKUP_OF_LABEL]: name });
  const selects = (selector: unknown): boolean =>
    Boolean(selector) && pods.some((it) => matchesSelector(selector as LabelSelector, it));
  for (const resource of [SERVICES, POD_DISRUPTION_BUDGETS, PODS])
    for (const object of await listAll(access, resource, { namespace }))
      if (selectorsOf(resource, object).some(selects))
        throw new NotDoneError(
          `The ${resource === PODS ? 'required anti-affinity of ' : ''}${resource.kind} ${object.metadata.name} would select the pods of the drill. Use another namespace`,
        );
}

function selectorsOf(
  resource: Resource,
  { metadata, spec, status }: KubeObject,
): readonly unknown[] {
  const { selector } = recordOf(spec);
  if (resource === POD_DISRUPTION_BUDGETS) return [selector];
  if (resource === SERVICES)
    return Object.keys(recordOf(selector)).length > 0 ? [{ matchLabels: selector }] : [];
  if (['Succeeded', 'Failed'].includes(String(recordOf(status)['phase']))) return [];
  const rules = (spec as V1PodSpec).affinity?.podAntiAffinity;
  return (rules?.requiredDuringSchedulingIgnoredDuringExecution ?? [])
    .filter(
      (it) => it.namespaceSelector ?? it.namespaces?.includes(metadata.namespace ?? '') ?? true,
    )
    .map((it) => it.labelSelector);
}
