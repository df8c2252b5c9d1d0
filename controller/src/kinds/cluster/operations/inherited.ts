/** Requests that a MysqlCluster was created with. They were made of its predecessor. Pure. */
import { OPERATIONS, type OperationStatus, readRequest } from '@radondb/api';
import type { KubeObject } from '@radondb/kube';
import { lacksStatus } from '../../returned.ts';

const MESSAGE =
  'The MysqlCluster was created with this request, which may have run before. To run it now, repeat it with a new ID.';

/** They must be stored before any other status, because only its absence identifies them. */
export function inheritedRefusals(cluster: KubeObject, nowMs: number): readonly OperationStatus[] {
  if (!lacksStatus(cluster)) return [];
  const { annotations, creationTimestamp = '' } = cluster.metadata;
  // The IDs of the CLI begin with their time, so a request can precede the first reconcile.
  const isNew = (id: string): boolean => {
    const atMs = Date.parse(/^[\d-]{10}T[\d:.]+Z/.exec(id)?.[0] ?? '');
    return atMs >= Date.parse(creationTimestamp) && atMs <= nowMs;
  };
  const now = new Date(nowMs).toISOString();
  const refusal = { state: 'Refused', message: MESSAGE, startedAt: now, finishedAt: now } as const;
  return OPERATIONS.flatMap((name) => readRequest(name, annotations) ?? [])
    .filter(({ id }) => !isNew(id))
    .map(({ operation, id }) => ({ operation, id, ...refusal }));
}
