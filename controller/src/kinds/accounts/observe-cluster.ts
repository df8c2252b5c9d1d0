/** Reads the cluster that a MysqlUser, MysqlDatabase or Restore refers to. */
import { type MysqlCluster, recordOf } from '@radondb/api';
import type { AccountNamespaces } from '@radondb/api/v1';
import {
  isNotFound,
  type KubeObject,
  type KubeReader,
  type ObjectName,
  unless,
} from '@radondb/kube';
import { MYSQL_CLUSTERS, NAMESPACES } from '@radondb/kube/resources';
import type { ReadObject } from '../cluster/observe.ts';
import { isNamespaceAllowed } from './access.ts';
import { ACCOUNT_REASONS as R } from './reasons.ts';

export interface ObservedCluster {
  readonly name: Required<ObjectName>;
  /** Null: it does not exist. */
  readonly object: KubeObject | null;
  readonly isBeingDeleted: boolean;
  readonly isPaused: boolean;
  /** The status reports a member whose agent the operator does not support. */
  readonly isUnsupported?: boolean;
  /** Set while the cluster is a standby: the name of the active site. */
  readonly activeSite?: string;
  /** Whether the cluster allows the namespace of the referring object. */
  readonly allows: boolean;
}

export interface ObserveClusterDeps {
  /** From the caches. */
  readonly read: ReadObject;
  /** From the API server itself. */
  readonly client: KubeReader;
}

/** @throws any client error except NotFound */
export async function observeCluster(
  deps: ObserveClusterDeps,
  name: Required<ObjectName>,
  askingNamespace: string,
  { signal, mustBeSure }: { readonly signal: AbortSignal; readonly mustBeSure: boolean },
): Promise<ObservedCluster> {
  // The cache can lag, so the API server must confirm that the cluster is gone before a finalizer
  // is removed.
  const object =
    deps.read(MYSQL_CLUSTERS, name) ??
    (mustBeSure
      ? await deps.client.get(MYSQL_CLUSTERS, name, { signal }).catch(unless(isNotFound))
      : null);
  const spec = recordOf(object?.['spec']);
  return {
    name,
    object,
    isBeingDeleted: object?.metadata.deletionTimestamp !== undefined,
    isPaused: spec['paused'] === true,
    ...(hasUnsupportedMember(object) && { isUnsupported: true }),
    ...activeSiteOf(object),
    allows: allowsNamespace(deps.read, { name, object }, askingNamespace),
  };
}

/** The other objects that declare the same account or schema, in allowed namespaces only. */
export function rivalsAmong(
  read: ReadObject,
  cluster: ObservedCluster | null,
  object: KubeObject,
  namesakes: readonly KubeObject[],
): readonly KubeObject[] {
  return namesakes.filter(
    ({ metadata: { uid, namespace = 'default' } }) =>
      uid !== object.metadata.uid && cluster !== null && allowsNamespace(read, cluster, namespace),
  );
}

function allowsNamespace(
  read: ReadObject,
  { name, object }: Pick<ObservedCluster, 'name' | 'object'>,
  namespace: string,
): boolean {
  const { accounts } = recordOf(object?.['spec']);
  const allowed = recordOf(accounts)['namespaces'] as AccountNamespaces | undefined;
  const found = read(NAMESPACES, { name: namespace });
  const labels = found === undefined ? undefined : (found.metadata.labels ?? {});
  return isNamespaceAllowed(allowed, name, { namespace, labels });
}

export function hasUnsupportedMember(cluster: KubeObject | null): boolean {
  const { status } = (cluster ?? {}) as Partial<MysqlCluster>;
  return status?.conditions?.some(({ reason }) => reason === R.agentTooOld) === true;
}

/** Uses the role that the members report, or the spec until they have reported one. */
export function activeSiteOf(cluster: KubeObject | null): { readonly activeSite?: string } {
  const { spec, status } = (cluster ?? {}) as Partial<MysqlCluster>;
  const sites = status?.sites ?? spec?.sites;
  if (sites === undefined) return {};
  const isStandby = 'role' in sites ? sites.role === 'Standby' : sites.active !== sites.self;
  return isStandby ? { activeSite: sites.active } : {};
}
