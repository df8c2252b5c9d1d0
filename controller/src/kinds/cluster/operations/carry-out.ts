/** Stores what was decided about planned operations, and orders a switchover once it is stored. */
import type { OperationStatus } from '@radondb/api';
import {
  type MemberClient,
  MemberError,
  type MemberTarget,
} from '../../../agent-client/member-client.ts';
import type { KubeObject, ObjectToWrite } from '../../../runtime/kube-object.ts';
import type { KubeWriter } from '../../../runtime/ports.ts';
import { MYSQL_CLUSTERS } from '../../../runtime/resources.ts';
import type { PlannedEvent } from '../actions.ts';
import type { SwitchoverOrder } from './plan.ts';
import { ended, eventOf } from './record.ts';
import { SWITCHOVER_GRACE_MS, switchedOver } from './settle.ts';

/** Its own name: the rest of the status has another writer, which leaves this alone. */
export const OPERATIONS_MANAGER = 'radondb-controller-operations';

export interface OperationDeps {
  readonly client: Pick<KubeWriter, 'apply'>;
  readonly members: Pick<MemberClient, 'switchover' | 'rebuild'>;
  readonly record: (event: PlannedEvent) => void;
  readonly now: () => string;
}

/**
 * Only onto the object that was observed: from an older one a request that has been carried out could look new.
 * @throws ApiError `Conflict`: it is looked at again
 */
export async function storeOperations(
  { client }: Pick<OperationDeps, 'client'>,
  cluster: KubeObject,
  records: readonly OperationStatus[],
  signal: AbortSignal,
): Promise<void> {
  const { resourceVersion } = cluster.metadata;
  await writeOperations(client, cluster, { records, resourceVersion }, signal);
}

/** Once. What an answer that was lost would have said is found out by `settle`. */
export async function orderSwitchover(
  deps: OperationDeps,
  options: {
    readonly cluster: KubeObject;
    readonly target: MemberTarget | null;
    readonly order: SwitchoverOrder;
    /** As stored. */
    readonly records: readonly OperationStatus[];
  },
  signal: AbortSignal,
): Promise<void> {
  const { cluster, target, order, records } = options;
  const result = await carryOut(deps, target, order, signal);
  if (result === null) return;
  const all = records.map((it) => (it === order.record ? result : it));
  await writeOperations(deps.client, cluster, { records: all }, signal);
  const event = eventOf(result);
  if (event !== null) deps.record(event);
}

/** @returns null: nobody knows yet what came of it */
async function carryOut(
  { members, now }: OperationDeps,
  target: MemberTarget | null,
  { record, from, to, timeoutMs }: SwitchoverOrder,
  signal: AbortSignal,
): Promise<OperationStatus | null> {
  const over = (state: 'Refused' | 'Failed', message: string) =>
    ended(record, state, message, { now: now() });
  if (target === null) return over('Refused', `${from} cannot be reached: its pod has no address.`);
  try {
    const options = { signal, timeoutMs: timeoutMs + SWITCHOVER_GRACE_MS };
    const answer = await members.switchover(target, { to, timeoutMs }, options);
    return switchedOver(
      { ...record, from: answer.from },
      { ...answer, shutMs: answer.writesShutMs },
      now(),
    );
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof MemberError)) return null;
    const isNo = ['REFUSED', 'NOT_PRIMARY', 'NOT_LEADER', 'FORBIDDEN', 'NOT_FOUND'];
    return isNo.includes(error.code) ? over('Refused', error.message) : null;
  }
}

export async function writeOperations(
  client: Pick<KubeWriter, 'apply'>,
  { apiVersion, kind, metadata }: KubeObject,
  {
    records,
    resourceVersion,
  }: {
    readonly records: readonly OperationStatus[];
    readonly resourceVersion?: string;
  },
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace = 'default' } = metadata;
  const object: ObjectToWrite = {
    ...{ apiVersion, kind },
    metadata: { name, namespace, ...(resourceVersion === undefined ? {} : { resourceVersion }) },
    status: { operations: records },
  };
  await client.apply(MYSQL_CLUSTERS, object, {
    ...{ signal, fieldManager: OPERATIONS_MANAGER, force: true, subresource: 'status' },
  });
}
