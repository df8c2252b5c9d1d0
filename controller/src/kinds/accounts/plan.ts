/**
 * The planning that MysqlUser and MysqlDatabase share: waiting for the cluster, and deletion. Pure.
 */

import {
  type AccountOwner,
  type AccountsRequest,
  describeProblems,
  type FieldProblem,
  type MysqlCluster,
  recordOf,
} from '@radondb/api';
import { isMigrating } from '@radondb/api/status';
import { type KubeObject, keyOf } from '@radondb/kube';
import type { ObservedCluster } from './observe-cluster.ts';
import { ACCOUNT_REASONS as R } from './reasons.ts';
import type { Verdict } from './verdict.ts';

/** Keeps an object until its account or schema has been dropped or marked as retained. */
export const FINALIZER = 'radondb.com/accounts';
/** Lets a deletion finish at once, without any cleanup in MySQL. */
export const ABANDON_ANNOTATION = 'radondb.com/abandon';
/**
 * How long a deletion waits for an unreachable cluster. The account or schema then stays in MySQL.
 */
export const ABANDON_AFTER_MS = 600_000;

export type DeclaredPlan =
  /** For example, the object is being deleted and does not have our finalizer. */
  | { readonly do: 'nothing' }
  /** `leaves` is the reason why the cleanup in MySQL was skipped, or null if none is needed. */
  | { readonly do: 'remove-finalizer'; readonly leaves: string | null }
  /** Drop or retain the account or schema. */
  | {
      readonly do: 'release';
      readonly cluster: KubeObject;
      readonly request: AccountsRequest;
      /** The deletion has waited for `ABANDON_AFTER_MS`. */
      readonly isOverdue?: true;
    }
  /** Only update the status. */
  | { readonly do: 'report'; readonly verdict: Verdict }
  /** Create or update it. `refusal` is set if the request omits a part of the spec. */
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

export function planDeletion(
  object: KubeObject,
  cluster: ObservedCluster | null,
  release: AccountsRequest,
  nowMs: number,
): DeclaredPlan {
  const { finalizers = [], annotations = {}, deletionTimestamp } = object.metadata;
  if (!finalizers.includes(FINALIZER)) return { do: 'nothing' };
  // Accounts and schemas go with their cluster, and waiting would block a namespace deletion.
  if (cluster === null || cluster.object === null || cluster.isBeingDeleted)
    return { do: 'remove-finalizer', leaves: null };
  // A person could otherwise make their account outlive its object.
  if (annotations[ABANDON_ANNOTATION] === 'true' && !('personal' in recordOf(object['spec'])))
    return { do: 'remove-finalizer', leaves: `the annotation ${ABANDON_ANNOTATION} is set` };
  if (cluster.activeSite !== undefined)
    return {
      do: 'remove-finalizer',
      leaves: `the cluster is a standby, and the object of the same name at site ${cluster.activeSite} decides what is dropped`,
    };
  const isOverdue = nowMs - Date.parse(deletionTimestamp ?? '') > ABANDON_AFTER_MS;
  return {
    do: 'release',
    cluster: cluster.object,
    request: release,
    ...(isOverdue && { isOverdue }),
  };
}

/** Why the cluster cannot accept the object now, or null if it can. */
export function clusterVerdict(cluster: ObservedCluster, namespace: string): Verdict | null {
  const name = keyOf(cluster.name);
  const waiting = (reason: Verdict['reason'], message: string): Verdict => ({
    state: 'waiting',
    reason,
    message,
  });
  if (cluster.object === null)
    return waiting(
      R.clusterNotFound,
      `Waiting for MysqlCluster ${name}: create it, or correct spec.clusterRef.${cluster.name.namespace === namespace ? '' : ' The operator must also manage that namespace.'}`,
    );
  if (!cluster.allows)
    return {
      state: 'stalled',
      reason: R.namespaceNotAllowed,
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
  return { state: 'stalled', reason: R.invalidSpec, message: `${describeProblems(problems)}.` };
}

export function ownerOf(object: KubeObject): AccountOwner {
  return { name: keyOf(object.metadata), uid: object.metadata.uid };
}
