/** Decides which pods and claims a StatefulSet creates, adopts or deletes, and its status. */
import type { KubeObject, ObjectToWrite } from '@radondb/kube';
import { claimsOf, ordinalOf, podOf, REVISION_LABEL, revisionOf, specOf } from './pod-of.ts';

export type SetAction =
  | { readonly do: 'create-claim'; readonly claim: ObjectToWrite }
  | { readonly do: 'create-pod'; readonly pod: ObjectToWrite }
  /** A matching pod without a controller, for example after `--cascade=orphan`. */
  | { readonly do: 'adopt-pod'; readonly pod: KubeObject }
  | { readonly do: 'delete-pod'; readonly pod: KubeObject };

export interface SetObservation {
  readonly set: KubeObject;
  /** The pods in the set's namespace that match its selector. */
  readonly pods: readonly KubeObject[];
  /** The names of the claims in the set's namespace. */
  readonly claims: ReadonlySet<string>;
  /** The claims that are being deleted. A new pod would block their deletion. */
  readonly terminatingClaims?: ReadonlySet<string>;
}

export interface SetStatus {
  readonly observedGeneration: number;
  readonly replicas: number;
  readonly readyReplicas: number;
  readonly availableReplicas: number;
  readonly currentReplicas: number;
  readonly updatedReplicas: number;
  readonly currentRevision: string;
  readonly updateRevision: string;
  readonly collisionCount: 0;
}

export interface SetPlan {
  readonly actions: readonly SetAction[];
  readonly status: SetStatus;
}

export function planSet({ set, pods, claims, terminatingClaims }: SetObservation): SetPlan {
  const owned = pods.filter((pod) => isOwnedBy(pod, set));
  const status = statusOf(set, owned);
  if (set.metadata.deletionTimestamp !== undefined) return { actions: [], status };
  const { replicas = 1, podManagementPolicy = 'OrderedReady' } = specOf(set);
  const orphans = pods.filter((pod) => ordinalOf(set, pod.metadata.name) !== null && !owner(pod));
  const actions: SetAction[] = orphans
    .filter((pod) => !isTerminating(pod))
    .map((pod) => ({ do: 'adopt-pod', pod }));
  const byOrdinal = new Map(
    [...owned, ...orphans].map((pod) => [ordinalOf(set, pod.metadata.name), pod]),
  );
  for (const pod of owned) {
    const ordinal = ordinalOf(set, pod.metadata.name);
    const isSurplus = ordinal === null || ordinal >= replicas;
    if ((isSurplus || hasEnded(pod)) && !isTerminating(pod))
      actions.push({ do: 'delete-pod', pod });
  }
  for (let ordinal = 0; ordinal < replicas; ordinal += 1) {
    const pod = byOrdinal.get(ordinal);
    const wanted = claimsOf(set, ordinal);
    if (pod === undefined && !wanted.some((it) => terminatingClaims?.has(it.metadata.name))) {
      const missing = wanted.filter((it) => !claims.has(it.metadata.name));
      for (const claim of missing) actions.push({ do: 'create-claim', claim });
      actions.push({ do: 'create-pod', pod: podOf(set, ordinal) });
    }
    if (podManagementPolicy === 'OrderedReady' && (pod === undefined || !isReady(pod))) break;
  }
  return { actions, status };
}

function statusOf(set: KubeObject, owned: readonly KubeObject[]): SetStatus {
  const updateRevision = revisionOf(set);
  const before = (set['status'] ?? {}) as Partial<SetStatus>;
  const at = (revision: string): number =>
    owned.filter((pod) => pod.metadata.labels?.[REVISION_LABEL] === revision).length;
  const updated = at(updateRevision);
  const ready = owned.filter(isReady).length;
  // With the OnDelete strategy, the current revision advances when all pods are updated.
  const areAllUpdated = updated === owned.length;
  const currentRevision = areAllUpdated
    ? updateRevision
    : (before.currentRevision ?? updateRevision);
  return {
    observedGeneration: set.metadata.generation ?? 1,
    replicas: owned.length,
    readyReplicas: ready,
    availableReplicas: ready,
    currentReplicas: at(currentRevision),
    updatedReplicas: updated,
    currentRevision,
    updateRevision,
    collisionCount: 0,
  };
}

export function isReady(pod: KubeObject): boolean {
  const { conditions = [] } = (pod['status'] ?? {}) as {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
  return conditions.some((it) => it.type === 'Ready' && it.status === 'True');
}

function hasEnded(pod: KubeObject): boolean {
  const { phase } = (pod['status'] ?? {}) as { readonly phase?: string };
  return phase === 'Failed' || phase === 'Succeeded';
}

function isTerminating(pod: KubeObject): boolean {
  return pod.metadata.deletionTimestamp !== undefined;
}

function owner(pod: KubeObject) {
  return pod.metadata.ownerReferences?.find((it) => it.controller === true);
}

function isOwnedBy(pod: KubeObject, set: KubeObject): boolean {
  return owner(pod)?.uid === set.metadata.uid;
}
