/** Somebody who may do exactly what a command needs, and nothing else: a service account with the roles of `cli/src/kube/rights.ts`. */
import { readFile, writeFile } from 'node:fs/promises';
import { RIGHTS, type Right } from '../../../cli/src/kube/rights.ts';
import type { ControlPlane } from '../../support/kube/control-plane.ts';
import { apiCall } from './api-call.ts';

const RBAC = '/apis/rbac.authorization.k8s.io/v1';
const OPERATOR_NAMESPACE = 'radondb-system';

export interface Person {
  readonly plane: ControlPlane;
  readonly namespace: string;
  readonly name: string;
  readonly rights: readonly Right[];
}

export function rightsOf(
  command: string,
  options: { readonly optional: boolean },
): readonly Right[] {
  const rights = RIGHTS[command] ?? [];
  return options.optional ? rights : rights.filter((right) => right.optional !== true);
}

/** @returns the path of a kubeconfig */
export async function makePerson(person: Person): Promise<string> {
  const { plane, namespace, name, rights } = person;
  await apiCall(plane, 'POST', `/api/v1/namespaces/${namespace}/serviceaccounts`, {
    ...{ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name } },
  });
  const cluster = rights.filter((it) => it.clusterWide === true);
  const operator = rights.filter((it) => it.ofOperator === true);
  const own = rights.filter((it) => !cluster.includes(it) && !operator.includes(it));
  await bind(person, 'Role', namespace, own);
  await bind(person, 'Role', OPERATOR_NAMESPACE, operator);
  await bind(person, 'ClusterRole', null, cluster);
  const path = `/api/v1/namespaces/${namespace}/serviceaccounts/${name}/token`;
  const { status } = await apiCall(plane, 'POST', path, {
    ...{ apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: {} },
  });
  const file = await plane.kubeconfigFor({ token: status.token });
  // The commands take a context named radondb on loopback for that of a local cluster.
  await writeFile(file, (await readFile(file, 'utf8')).replaceAll(/: radondb$/gm, ': work'));
  return file;
}

async function bind(
  { plane, namespace: home, name }: Person,
  kind: 'Role' | 'ClusterRole',
  namespace: string | null,
  rights: readonly Right[],
): Promise<void> {
  if (rights.length === 0) return;
  const where = namespace === null ? RBAC : `${RBAC}/namespaces/${namespace}`;
  const plural = kind === 'Role' ? 'roles' : 'clusterroles';
  const unique = `${name}-${home}`;
  const rules = rights.map(({ group, resource, subresource, verbs, names }) => ({
    apiGroups: [group],
    resources: [subresource === undefined ? resource : `${resource}/${subresource}`],
    verbs,
    ...(names === undefined ? {} : { resourceNames: names }),
  }));
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  await apiCall(plane, 'POST', `${where}/${plural}`, {
    ...{ apiVersion, kind, metadata: { name: unique }, rules },
  });
  await apiCall(plane, 'POST', `${where}/${plural.replace(/s$/, 'bindings')}`, {
    ...{ apiVersion, kind: `${kind}Binding`, metadata: { name: unique } },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind, name: unique },
    subjects: [{ kind: 'ServiceAccount', name, namespace: home }],
  });
}
