/** Planned operations asked for by annotation: what is taken up, what has come of what was taken up. Pure. */
import { isDeepStrictEqual } from 'node:util';
import {
  type MysqlClusterStatus,
  OPERATIONS,
  type OperationName,
  type OperationRequest,
  type OperationStatus,
  REMEMBERED_OPERATIONS,
  readRequest,
} from '@radondb/api';
import type { ClusterView } from '@radondb/api/status/view';
import type { KubeObject } from '../../../runtime/kube-object.ts';
import type { PlannedEvent } from '../actions.ts';
import type { PodFacts } from '../pod-facts.ts';
import type { RolloutStep } from '../rollout.ts';
import { isToBeAsked } from './rebuild.ts';
import { eventOf, warningOf } from './record.ts';
import { settle } from './settle.ts';
import { takeUp } from './take-up.ts';

export interface OperationsInput {
  readonly cluster: KubeObject;
  readonly nowMs: number;
  /** RFC 3339. */
  readonly now: string;
  readonly view: ClusterView;
  /** Voters and readers. */
  readonly members: readonly string[];
  readonly voters: readonly string[];
  readonly pods: readonly PodFacts[];
  /** Null: it has not come to restarts. */
  readonly rollout: RolloutStep | null;
  readonly isPaused: boolean;
  readonly isValid: boolean;
  /** ID of the recovery that this incarnation of the cluster began with; null: none, or it is about to begin. */
  readonly recovery: string | null;
}

export interface SwitchoverOrder {
  readonly record: OperationStatus;
  readonly from: string;
  readonly to: string | null;
  readonly timeoutMs: number;
}

export interface OperationsPlan {
  /** `status.operations` as it should be; null: as it is. */
  readonly records: readonly OperationStatus[] | null;
  readonly events: readonly PlannedEvent[];
  /** To be carried out once `records` is stored, so that nobody takes it up a second time. */
  readonly switchover: SwitchoverOrder | null;
  /** As stored by then: all that are remembered. */
  readonly current: readonly OperationStatus[];
  /** Of `current`: rebuilds that their members are to be asked for, perhaps again. */
  readonly rebuilds: readonly OperationStatus[];
  readonly isBusy: boolean;
}

export function recordsOf(cluster: KubeObject): readonly OperationStatus[] {
  return (cluster['status'] as MysqlClusterStatus | undefined)?.operations ?? [];
}

/** Pods that are to be restarted because somebody asked for it: for the rollout they are out of date. */
export function askedToRestart(cluster: KubeObject): ReadonlySet<string> {
  return new Set(
    recordsOf(cluster).flatMap(({ operation, state, podUid }) =>
      operation === 'restart-member' && state === 'Running' && podUid !== undefined ? [podUid] : [],
    ),
  );
}

/** @param due a recovery that `ha.quorumLossPolicy` asks for now */
export function planOperations(input: OperationsInput, due?: OperationStatus): OperationsPlan {
  const before = recordsOf(input.cluster);
  const settled = before.map((record) =>
    record.state === 'Running' ? settle(record, requestOf(input, record.operation), input) : record,
  );
  const taken: OperationStatus[] = [];
  let switchover: SwitchoverOrder | null = null;
  for (const operation of OPERATIONS) {
    const request = readRequest(operation, input.cluster.metadata.annotations);
    if (request === null || isKnown(settled, request)) continue;
    // One after the other: two that change the primary would get in each other's way.
    // What is under way where the majority is lost would never end.
    const isAlone = operation === 'restart' || operation === 'recover';
    const isExclusive = !isAlone && !('problem' in request);
    if (isExclusive && [...settled, ...taken].some((it) => isInTheWay(it, operation))) continue;
    const record = takeUp(request, input);
    taken.unshift(record);
    if (record.operation !== 'switchover' || record.state !== 'Running') continue;
    if ('problem' in request || request.operation !== 'switchover') continue;
    const { to, timeoutMs } = request;
    switchover = { record, from: record.from ?? '', to, timeoutMs };
  }
  const isOverruled = taken.some(({ operation }) => operation === 'recover');
  const begun = due === undefined || isOverruled || isKnown(settled, due) ? [] : [due];
  const all = remembered([...begun, ...taken, ...settled], input.cluster);
  return {
    records: isDeepStrictEqual(all, before) ? null : all,
    events: [...taken, ...settled]
      .filter((record) => !before.includes(record))
      .flatMap((record) => eventOf(record) ?? [])
      .concat(begun.map(warningOf)),
    switchover,
    current: all,
    rebuilds: all.filter((it) => isToBeAsked(it, input)),
    isBusy: all.some(({ state }) => state === 'Running'),
  };
}

function isKnown(
  records: readonly OperationStatus[],
  { operation, id }: { readonly operation: string; readonly id: string },
): boolean {
  return records.some((record) => record.operation === operation && record.id === id);
}

/** A clone takes its time and leaves the primary alone: only another rebuild waits for it. Restarts of others wait by themselves. */
function isInTheWay({ operation, state }: OperationStatus, next: OperationName): boolean {
  if (state !== 'Running' || operation === 'restart') return false;
  return operation !== 'rebuild' || next === 'rebuild';
}

/** What the annotation asks for now, as far as it makes sense. */
function requestOf({ cluster }: OperationsInput, operation: string): OperationRequest | null {
  const known = OPERATIONS.find((it): it is OperationName => it === operation);
  if (known === undefined) return null;
  const request = readRequest(known, cluster.metadata.annotations);
  return request === null || 'problem' in request ? null : request;
}

/** The newest. Never forgotten is what runs; what its annotation still asks for, which would be carried out again; and the last recovery, which may have lost writes. */
function remembered(
  records: readonly OperationStatus[],
  { metadata }: KubeObject,
): readonly OperationStatus[] {
  const requests = OPERATIONS.flatMap((it) => readRequest(it, metadata.annotations) ?? []);
  const loss = records.find(({ operation, state }) => operation === 'recover' && state === 'Done');
  const lasting = records.filter(
    (record) =>
      record.state === 'Running' || record === loss || requests.some((it) => isKnown([record], it)),
  );
  let left = REMEMBERED_OPERATIONS - lasting.length;
  return records.filter((record) => lasting.includes(record) || left-- > 0);
}
