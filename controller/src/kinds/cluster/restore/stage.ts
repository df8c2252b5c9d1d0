import type { MemberClient, MemberTarget } from '@radondb/agent-client';
import type { MysqlCluster } from '@radondb/api';
import type { StageRestoreRequest } from '@radondb/api/agent-protocol';
import type { Backup } from '@radondb/api/v1';
import { isNotFound, type KubeReader, unless } from '@radondb/kube';
import { describeOtherStores, type ResolvedSource, withSecrets } from '@radondb/kube/clusters';
import { BACKUPS, MYSQL_CLUSTERS } from '@radondb/kube/resources';

/** The agent may first have to stop an earlier attempt. */
const ANSWER_MS = 15_000;

/** The request without the contents of Secrets, so that a plan can be logged. */
export type StageOrder = Omit<StageRestoreRequest, 'source'> & { readonly source: ResolvedSource };

/** @throws SourceError, MemberError */
export async function sendStage(
  deps: { readonly client: Pick<KubeReader, 'get' | 'list'>; readonly members: MemberClient },
  target: MemberTarget,
  order: StageOrder,
  signal: AbortSignal,
): Promise<void> {
  const otherStores = await readOtherStores(deps.client, order, signal);
  const resolved = { ...order.source, ...(otherStores && { otherStores }) };
  const source = await withSecrets(resolved, deps.client, {
    namespace: order.namespace,
    signal,
  });
  await deps.members.stageRestore(target, { ...order, source }, { signal, timeoutMs: ANSWER_MS });
}

/** No other namespace than that of the restored cluster is ever read. */
async function readOtherStores(
  client: Pick<KubeReader, 'get' | 'list'>,
  { namespace, source, to }: StageOrder,
  signal: AbortSignal,
): Promise<string> {
  if (source.namespace !== namespace) return '';
  const cluster = await client
    .get(MYSQL_CLUSTERS, { namespace, name: source.name }, { signal })
    .catch(unless(isNotFound));
  const { items } = await client.list(BACKUPS, { namespace }, { signal });
  return describeOtherStores(source, to, {
    cluster: cluster as unknown as MysqlCluster | null,
    backups: items as unknown as Backup[],
  });
}
