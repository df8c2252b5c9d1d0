/** A namespace that denies all traffic, apart from the egress that docs/guides/security.md lists. */
import { join } from 'node:path';
import type { NodeCluster } from './cluster.ts';
import { applyTo } from './control-plane.ts';
import { HOST_ADDRESS } from './places.ts';

/** The API server, DNS, the backup store, the source of a migration and the clients are there. */
const host = { ipBlock: { cidr: `${HOST_ADDRESS}/32` } };
const members = { matchExpressions: [{ key: 'radondb.com/cluster', operator: 'Exists' }] };
const jobs = { matchLabels: { 'app.kubernetes.io/name': 'mysql-backup' } };
const drills = { matchLabels: { 'app.kubernetes.io/name': 'mysql-drill' } };
const proxies = { matchExpressions: [{ key: 'radondb.com/proxy-of', operator: 'Exists' }] };

/** `spec.networkPolicy` of a cluster that the tests can reach. */
export const ADMITS_TESTS = { clients: [host], metrics: [host] };

export async function denyByDefault(nodes: NodeCluster, namespace: string): Promise<void> {
  const policy = (name: string, spec: object) => ({
    ...{ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy' },
    ...{ metadata: { name, namespace }, spec },
  });
  const toMembers = (ports: number[], more = {}) => ({
    to: [{ podSelector: members, ...more }],
    ports: ports.map((port) => ({ port })),
  });
  const egress = (name: string, podSelector: object, ...rules: object[]) =>
    policy(name, { podSelector, policyTypes: ['Egress'], egress: [{ to: [host] }, ...rules] });
  const otherSite = toMembers([7443], { namespaceSelector: {} });
  await applyTo(nodes.kubectl, join(nodes.folder, 'policies.json'), [
    policy('deny', { podSelector: {}, policyTypes: ['Ingress', 'Egress'] }),
    egress('from-members', members, toMembers([3306, 2380, 6448, 8443]), otherSite),
    egress('from-jobs', jobs, toMembers([3306, 8443])),
    egress(
      'from-drills',
      drills,
      toMembers([3306, 6446]),
      toMembers([6446], { podSelector: proxies }),
    ),
    egress('from-proxies', proxies, toMembers([3306, 6448, 8443])),
  ]);
}
