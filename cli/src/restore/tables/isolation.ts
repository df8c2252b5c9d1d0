/** Keeps a scratch cluster away from the clients and the nodes of the live one. Pure. */
import type { V1ServiceSpec } from '@kubernetes/client-node';
import {
  CLUSTER_LABEL,
  clusterLabels,
  MEMBER_PORTS,
  type MysqlCluster,
  matchesSelector,
  ROLE_LABEL,
} from '@radondb/api';
import { type LabelSelector, storeLabels } from '@radondb/api/v1';
import type { KubeObject } from '@radondb/kube';
import { NotDoneError } from '../../exit-codes.ts';

type Spec = MysqlCluster['spec'];
type Pod = NonNullable<Spec['pod']>;
type Term = { labelSelector?: LabelSelector; namespaces?: unknown; namespaceSelector?: unknown };

const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';
const PREFERRED = 'preferredDuringSchedulingIgnoredDuringExecution';
const CLIENT_PORTS: readonly (number | string)[] = [
  MEMBER_PORTS.mysql,
  MEMBER_PORTS.primaryProxy,
  MEMBER_PORTS.replicasProxy,
  'mysql',
  'primary-proxy',
  'replicas-proxy',
];

/**
 * A sidecar may be a tunnel for clients, and a PriorityClass could preempt live pods. Labels that
 * no Service uses stay, because admission or network policies may require them.
 *
 * @param services those of the namespace, or undefined if the user may not list them
 * @throws NotDoneError if a Service would send clients to it whatever its spec is
 */
export function isolate(
  spec: Spec,
  live: MysqlCluster,
  name: string,
  services: readonly KubeObject[] | undefined,
): { readonly spec: Spec; readonly warnings: readonly string[] } {
  const { sidecars, priorityClassName, labels = {}, ...pod }: Pod = structuredClone(spec.pod ?? {});
  const forStore = storeLabels(live.spec.backup?.store);
  const fixed = { ...forStore, ...clusterLabels(name) };
  const selecting = (own: Readonly<Record<string, string>>): KubeObject[] =>
    (services ?? []).filter((it) => selects(it, { ...own, ...fixed }, name));
  const used = selecting(labels).flatMap((it) => Object.keys(specOf(it).selector ?? {}));
  const removed = Object.keys(labels).filter(
    (key) => !(key in forStore) && (services === undefined || used.includes(key)),
  );
  const kept = Object.fromEntries(Object.entries(labels).filter(([key]) => !removed.includes(key)));
  const service = selecting(kept).find(
    (it) =>
      specOf(it).ports?.some(({ port, targetPort }) => CLIENT_PORTS.includes(targetPort ?? port)) ??
      true,
  );
  if (service !== undefined)
    throw new NotDoneError(
      `The Service ${service.metadata.name} would send clients to the scratch cluster. Add the label ${CLUSTER_LABEL} to its selector`,
    );
  const left = [
    ...removed.map((key) => `the label ${key}`),
    ...(sidecars?.length ? ['spec.pod.sidecars'] : []),
    ...(priorityClassName ? ['spec.pod.priorityClassName'] : []),
    ...retarget(pod, live, name),
  ];
  const warnings = [
    services === undefined &&
      'Without permission to list Services, it is not known whether one selects the pods of every cluster, including the scratch cluster.',
    left.length > 0 && `The scratch cluster runs without ${left.join(', ')}.`,
  ].filter((it) => it !== false);
  return { spec: { ...spec, ...(spec.pod && { pod: { ...pod, labels: kept } }) }, warnings };
}

/** A Service that names the scratch cluster is meant for it. */
function selects(service: KubeObject, labels: Record<string, string>, name: string): boolean {
  const { selector: matchLabels = {} } = specOf(service);
  const values = Object.values(matchLabels);
  if (values.length === 0 || values.includes(name)) return false;
  return ['primary', 'replica'].some((role) =>
    matchesSelector({ matchLabels }, { ...labels, [ROLE_LABEL]: role }),
  );
}

function specOf(service: KubeObject): V1ServiceSpec {
  return service['spec'] as V1ServiceSpec;
}

/**
 * A rule about the cluster's own members applies to the scratch members instead. Anti-affinity to
 * other pods is dropped, because it would also keep those from being scheduled.
 * @returns the changed fields
 */
export function retarget(
  { affinity = {} }: Pod,
  cluster: MysqlCluster,
  name: string,
): readonly string[] {
  const labels = { ...cluster.spec.pod?.labels, ...clusterLabels(cluster) };
  const dropped = new Set<string>();
  for (const kind of ['podAffinity', 'podAntiAffinity'] as const) {
    const keep = (term: Term): boolean => {
      if (term.labelSelector && matchesSelector(term.labelSelector, labels)) {
        term.labelSelector = { matchLabels: { [CLUSTER_LABEL]: name } };
        delete term.namespaces;
        delete term.namespaceSelector;
      } else if (kind === 'podAntiAffinity') {
        dropped.add('spec.pod.affinity.podAntiAffinity (to other pods)');
        return false;
      }
      return true;
    };
    const rules = affinity[kind] ?? {};
    if (rules[REQUIRED]) rules[REQUIRED] = rules[REQUIRED].filter(keep);
    if (rules[PREFERRED])
      rules[PREFERRED] = rules[PREFERRED].filter((it) => keep(it.podAffinityTerm));
  }
  return [...dropped];
}
