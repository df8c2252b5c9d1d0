/** Stores `status.operations`, and then sends the call to an agent that is due. */
import type { OperationStatus } from '@radondb/api';
import type { KubeObject, KubeWriter } from '@radondb/kube';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { applyStatus } from '../../apply-status.ts';
import type { PlannedEvent } from '../actions.ts';
import type { CallContext, OperationOrder } from './operation.ts';
import { eventOf } from './record.ts';
import { operationNamed } from './table.ts';

/** A separate field manager, so that writing the rest of the status leaves this list alone. */
export const OPERATIONS_MANAGER = 'radondb-controller-operations';

export interface OperationDeps {
  readonly client: Pick<KubeWriter, 'apply'>;
  readonly record: (event: PlannedEvent) => void;
}

/**
 * Requires the observed resourceVersion, because a finished request could look new in a stale
 * object.
 * @throws ApiError `Conflict`, after which the cluster is reconciled again
 */
export async function storeOperations(
  { client }: Pick<OperationDeps, 'client'>,
  cluster: KubeObject,
  records: readonly OperationStatus[],
  signal: AbortSignal,
): Promise<void> {
  const { resourceVersion } = cluster.metadata;
  const options = { signal, resourceVersion, fieldManager: OPERATIONS_MANAGER };
  await applyStatus(client, MYSQL_CLUSTERS, cluster, { operations: records }, options);
}

export async function orderOperation(
  deps: OperationDeps,
  cluster: KubeObject,
  { record, request, records }: OperationOrder,
  context: CallContext,
): Promise<void> {
  const { call, action } = operationNamed(request.operation);
  const result = (await call?.send(record, request, context)) ?? record;
  if (result === record) return;
  const operations = records.map((it) => (it === record ? result : it));
  const options = { signal: context.signal, fieldManager: OPERATIONS_MANAGER };
  await applyStatus(deps.client, MYSQL_CLUSTERS, cluster, { operations }, options);
  const event = eventOf(result, action);
  if (event !== null) deps.record(event);
}
