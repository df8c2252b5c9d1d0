/** What MysqlUser and MysqlDatabase have in common: when they wait, when they are in force, how they go. Pure. */

import type { AccountOwner, AccountsRequest, FieldProblem, MysqlCluster } from '@radondb/api';
import { isMigrating } from '@radondb/api/status';
import { type KubeObject, keyOf } from '@radondb/kube';
import type { ObservedCluster } from './observe-cluster.ts';
import { ACCOUNT_REASONS as R } from './reasons.ts';
import type { Verdict } from './verdict.ts';

/** Keeps an object until what it stands for is dropped or let go. */
export const FINALIZER = 'radondb.com/accounts';
/** On an object that is being deleted: let it go at once, whatever is left in MySQL. */
export const ABANDON_ANNOTATION = 'radondb.com/abandon';
/** How long a deletion waits for a cluster that does not answer; then the object goes and what it declared stays behind. Milliseconds. */
export const ABANDON_AFTER_MS = 600_000;

export type DeclaredPlan =
  /** Ours is not in the way. */
  | { readonly do: 'nothing' }
  /** The finalizer goes; `leaves` says what stays behind in MySQL, null: nothing. */
  | { readonly do: 'let-go'; readonly leaves: string | null }
  /** `fallback` is sent to an agent that is too old for the request. */
  | {
      readonly do: 'release';
      readonly cluster: KubeObject;
      readonly request: AccountsRequest;
      readonly fallback?: AccountsRequest;
    }
  /** Nothing is asked of MySQL. */
  | { readonly do: 'say'; readonly verdict: Verdict }
  /** `refusal`: the request is only a part of what is declared. */
  | {
      readonly do: 'ensure';
      readonly cluster: KubeObject;
      readonly request: AccountsRequest;
      readonly refusal?: Verdict;
    }
  /** The object may not keep its access, for the reason in `verdict`. */
  | {
      readonly do: 'lock';
      readonly cluster: KubeObject;
      readonly request: AccountsRequest;
      readonly verdict: Verdict;
    };

/** The object's deletion. */
export function planDeletion(
  object: KubeObject,
  cluster: ObservedCluster | null,
  release: AccountsRequest,
  nowMs: number,
): DeclaredPlan {
  const { finalizers = [], annotations = {}, deletionTimestamp } = object.metadata;
  if (!finalizers.includes(FINALIZER)) return { do: 'nothing' };
  // With the cluster goes everything in it: nothing is left to drop, and a namespace that is deleted must not wait.
  if (cluster === null || cluster.object === null || cluster.isBeingDeleted)
    return { do: 'let-go', leaves: null };
  if (annotations[ABANDON_ANNOTATION] === 'true')
    return { do: 'let-go', leaves: `the annotation ${ABANDON_ANNOTATION} is set` };
  const sinceMs = nowMs - Date.parse(deletionTimestamp ?? '');
  if (sinceMs > ABANDON_AFTER_MS)
    return {
      do: 'let-go',
      leaves: `the cluster was ${cluster.activeSite === undefined ? 'unreachable' : 'a standby'} for ${ABANDON_AFTER_MS / 60_000} minutes`,
    };
  return { do: 'release', cluster: cluster.object, request: release };
}

/** Null: nothing of the cluster is in the way. */
export function clusterVerdict(cluster: ObservedCluster, namespace: string): Verdict | null {
  const name = keyOf(cluster.name);
  const waiting = (reason: Verdict['reason'], message: string): Verdict => ({
    ...{ state: 'waiting', reason, message },
  });
  if (cluster.object === null)
    return waiting(
      R.clusterNotFound,
      `Waiting for MysqlCluster ${name}: create it, or correct spec.clusterRef.`,
    );
  if (!cluster.allows)
    return {
      ...{ state: 'stalled', reason: R.namespaceNotAllowed },
      message: `MysqlCluster ${name} does not allow namespace ${namespace}: see its spec.accounts.namespaces.`,
    };
  if (cluster.isBeingDeleted)
    return waiting(
      R.clusterDeleting,
      `MysqlCluster ${name} is being deleted: delete this object, too.`,
    );
  if (isMigrating(cluster.object as Partial<MysqlCluster>))
    return waiting(
      R.clusterIsMigrating,
      `MysqlCluster ${name} is migrating and accepts no writes. This object is applied after the cutover.`,
    );
  if (cluster.activeSite !== undefined)
    return waiting(
      R.clusterIsStandby,
      `MysqlCluster ${name} is a standby and replicates its accounts and databases from the site ${cluster.activeSite}. This object is applied when this site becomes active.`,
    );
  if (cluster.isPaused)
    return {
      ...waiting(
        R.clusterPaused,
        `spec.paused of MysqlCluster ${name} is true: nothing is changed until it is false.`,
      ),
      keepsReady: true,
    };
  return null;
}

export function invalidSpec(problems: readonly FieldProblem[]): Verdict {
  const list = problems.map(({ field, message }) =>
    field === '' ? message : `${field}: ${message}`,
  );
  return { state: 'stalled', reason: R.invalidSpec, message: `${list.join('; ')}.` };
}

export function ownerOf(object: KubeObject): AccountOwner {
  return { name: keyOf(object.metadata), uid: object.metadata.uid };
}
