/**
 * Marks the clusters outside the list of namespaces, whose status would otherwise stay Ready
 * forever. Only conditions change: the rest of the status is needed when a namespace returns.
 */
import {
  type Condition,
  type MysqlCluster,
  NAMESPACE_NOT_MANAGED,
  notManagedCondition,
} from '@radondb/api';
import type { KubeClient, KubeObject } from '@radondb/kube';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { type Logger, tick } from '@radondb/runtime';
import { stamped } from './kinds/stamped.ts';

const EVERY_MS = 15_000;
const PAGE_SIZE = 100;
/** The conditions besides Ready that can stop being true without a change of the spec. */
const HEALTH = [
  ...['Available', 'Redundant', 'ReplicationHealthy', 'ProxyReady', 'BinlogEndpointReady'],
  ...['CertificatesReady', 'Archiving', 'BackupRecent', 'BackupCopied', 'RecoveryProven'],
  ...['SiteLinked', 'StandbyCurrent'],
];

export interface MarkingDeps {
  readonly client: KubeClient;
  readonly logger: Logger;
  readonly namespaces: readonly string[];
  /** Whether the controller lacks its permissions in a listed namespace. */
  readonly isForbidden: (namespace: string) => boolean;
}

/** Resolves when the signal aborts. */
export async function markUnmanagedClusters(deps: MarkingDeps, signal: AbortSignal): Promise<void> {
  const failed = (err: unknown): void => {
    if (!signal.aborted) deps.logger.warn({ err }, 'cannot mark the clusters that are not managed');
  };
  for (; !signal.aborted; await tick(EVERY_MS, signal))
    await markAll(deps, signal, failed).catch(failed);
}

async function markAll(
  { client, namespaces, isForbidden }: MarkingDeps,
  signal: AbortSignal,
  failed: (error: unknown) => void,
): Promise<void> {
  const managed = namespaces.filter((it) => !isForbidden(it));
  const fieldSelector = managed.map((it) => `metadata.namespace!=${it}`).join();
  let continueToken: string | undefined;
  do {
    const query = { fieldSelector, limit: PAGE_SIZE, ...(continueToken && { continueToken }) };
    const page = await client.list(MYSQL_CLUSTERS, query, { signal });
    for (const cluster of page.items) {
      const conditions = unmanagedConditions(cluster, namespaces, Date.now());
      if (conditions === null) continue;
      const { uid, resourceVersion } = cluster.metadata;
      const patch = { type: 'merge', value: { status: { conditions } } } as const;
      const preconditions = { uid, resourceVersion };
      const options = { signal, subresource: 'status', preconditions } as const;
      await client.patch(MYSQL_CLUSTERS, cluster.metadata, patch, options).catch(failed);
    }
    continueToken = page.continueToken;
  } while (continueToken !== undefined);
}

/** Null if the cluster is already marked. Pure. */
export function unmanagedConditions(
  object: KubeObject,
  namespaces: readonly string[],
  nowMs: number,
): readonly Condition[] | null {
  const cluster = object as unknown as MysqlCluster;
  const { namespace = 'default', generation } = object.metadata;
  const cause = namespaces.includes(namespace)
    ? `The controller lacks its permissions in namespace ${namespace}.`
    : `The operator does not manage namespace ${namespace}.`;
  const message = `${cause} Existing members keep running and can fail over, but changes, scheduled backups and certificate renewals wait, and the rest of this status is out of date.`;
  if (notManagedCondition(cluster)?.message === message) return null;
  const before = cluster.status?.conditions ?? [];
  const claimsHealth = ({ type, status, reason }: Condition): boolean =>
    HEALTH.includes(type) && (status === 'True' || reason === NAMESPACE_NOT_MANAGED);
  const types = ['Ready', ...before.filter(claimsHealth).map(({ type }) => type)] as const;
  const unknown = { status: 'Unknown', reason: NAMESPACE_NOT_MANAGED, message } as const;
  return [
    ...types.map((type) => stamped({ type, ...unknown }, before, generation, nowMs)),
    ...before.filter(({ type }) => !types.includes(type)),
  ];
}
