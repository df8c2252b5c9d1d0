/** The source's accounts that cannot log in to the cluster, and that no MysqlUser replaces. */
import type { MysqlUser } from '@radondb/api';
import { MYSQL_USERS } from '@radondb/kube/resources';
import { printable } from '@radondb/mysql/sql';
import type { KubeAccess } from '../kube/connect.ts';

/** Only an object in the cluster's namespace can take over a migrated account. */
export async function undeclared(
  { client, namespace, call }: KubeAccess,
  cluster: string,
  accounts: readonly string[] = [],
): Promise<readonly string[]> {
  if (accounts.length === 0) return [];
  const { quote } = await import('@radondb/mysql/client');
  // A cutover does not require the permission to list them.
  const { items } = await client
    .list(MYSQL_USERS, { namespace }, call)
    .catch(() => ({ items: [] }));
  const declared = (items as unknown as readonly MysqlUser[])
    .filter(({ spec: { clusterRef } }) => clusterRef.name === cluster)
    .filter(({ spec: { clusterRef } }) => (clusterRef.namespace ?? namespace) === namespace)
    .map(({ metadata, spec }) => `${quote(spec.user ?? metadata.name)}@`);
  return accounts.filter((account) => !declared.some((user) => account.startsWith(user)));
}

export function lostAccountLines(name: string, accounts: readonly string[]): readonly string[] {
  if (accounts.length === 0) return [];
  return [
    `warning: these accounts of the source cannot log in to ${name}:`,
    ...accounts.map((account) => `  ${printable(account)}`),
    'Declare those that you need as MysqlUser objects, or move their clients to other accounts.',
  ];
}
