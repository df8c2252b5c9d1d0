/** An operator that is limited to a list of namespaces. */
import type { Condition } from './v1/condition.ts';
import type { MysqlCluster } from './v1/mysql-cluster.ts';

/** The controller and the webhook get the same value. */
export const WATCH_NAMESPACES = 'RADONDB_WATCH_NAMESPACES';
export const NAMESPACE_NAME = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

/** The reason of the conditions that become Unknown when a cluster is outside the list. */
export const NAMESPACE_NOT_MANAGED = 'NamespaceNotManaged';

/** Parses `shop,billing`. Null means all namespaces. */
export function readNamespaces(
  text: string | undefined,
  problems: string[],
): readonly string[] | null {
  if (text === undefined || text === '') return null;
  const names = text.split(',').map((name) => name.trim());
  if (!names.every((name) => NAMESPACE_NAME.test(name)))
    problems.push(
      `${WATCH_NAMESPACES} must be a list of namespaces such as shop,billing, not ${JSON.stringify(text)}`,
    );
  return [...new Set(names)];
}

export function notManagedCondition({ status }: MysqlCluster): Condition | undefined {
  return status?.conditions?.find(
    ({ type, reason }) => type === 'Ready' && reason === NAMESPACE_NOT_MANAGED,
  );
}
