/** The input of a plan: the observed state of one cluster and the current time, as plain data. */

import type { Home, MemberReport } from '@radondb/api';
import type { HeldVolume, MigrationProblem, MigrationSettings } from '@radondb/api/agent-protocol';
import type { Restore } from '@radondb/api/v1';
import type { KubeObject } from '@radondb/kube';
import type { ResolvedSource, SourceError } from '@radondb/kube/clusters';
import type { OperatorSettings } from './resources/model-of.ts';
import type { ServerSource } from './tls/source.ts';

/** What is known about the node of a member that cannot be scheduled. */
export interface NodeVerdict {
  readonly is: 'gone' | 'unknown';
  readonly why: string;
}

import type { UpgradeObservation } from './upgrade/types.ts';

/** A VolumeSnapshot, and the least size of a volume that is created from it. */
export interface SnapshotSource {
  readonly name: string;
  readonly size: string;
}

export interface ProxyObservation {
  /** Null: it does not exist. A text says why it cannot be read. */
  readonly deployment: KubeObject | string | null;
  /** Those that are not terminating. */
  readonly pods: readonly KubeObject[];
  /** By pod, the certificates that it has loaded. Null: no answer. Only while a CA changes. */
  readonly revisions: ReadonlyMap<string, string | null>;
}

export interface Observation {
  readonly nowMs: number;
  /** RFC 3339. */
  readonly now: string;
  /** The stored object. It can be invalid if the webhook was unavailable. */
  readonly cluster: KubeObject;
  /** Objects of the cluster that exist, by `KIND/NAME`. */
  readonly objects: ReadonlyMap<string, KubeObject>;
  /** By `KIND/NAME`, the digest of what an admission webhook made of the last apply. */
  readonly admitted?: ReadonlyMap<string, Admitted>;
  /** The report of each member that has a pod, or null if it did not answer. */
  readonly reports: ReadonlyMap<string, MemberReport | null>;
  /** How far the clocks of the members that report theirs are ahead of the controller's. */
  readonly membersAheadMs?: ReadonlyMap<string, number>;
  readonly apiServerAheadMs?: number;
  readonly operator: OperatorSettings;
  /** The images that a new cluster would get. `operator` has those that this one keeps. */
  readonly newestImages?: OperatorSettings['mysqlImages'];
  /** Absent only for a new cluster whose Namespace is not in the cache yet. */
  readonly home?: Home;
  readonly isNamespaceTerminating?: true;
  /** Only while a separation compares the volumes: the voters that have answered. */
  readonly heldVolumes?: ReadonlyMap<string, HeldVolume>;
  /** The zone of each voter, where it is known. */
  readonly zones?: ReadonlyMap<string, string>;
  /** Only while the certificate of mysqld comes from a user's Secret or from cert-manager. */
  readonly serverSource?: ServerSource;
  /** Only with `spec.ha.replaceLostMembers`: the members whose node is gone, or may be. */
  readonly nodes?: ReadonlyMap<string, NodeVerdict>;
  /** Only with `spec.routing.proxy`, and never in a local cluster. */
  readonly proxy?: ProxyObservation;
  /** The in-place Restores of this cluster. */
  readonly restores?: readonly Restore[];
  /** Only while `status.upgrade` is set. */
  readonly upgrade?: UpgradeObservation;
  /** Only while `spec.bootstrap.restore` has not been carried out. */
  readonly bootstrapSource?: ResolvedSource | SourceError;
  /** Only until a new cluster that is restored from a snapshot has its StatefulSet. */
  readonly bootstrapSnapshot?:
    | SnapshotSource
    | { readonly problem: string; readonly reason: string };
  /** The snapshot that new members start from, if there is a suitable one. */
  readonly seed?: SnapshotSource & { readonly donor: string };
  /** Only while `spec.bootstrap.migrate` is set. It contains a password. */
  readonly migration?: MigrationSettings | MigrationProblem;
}

/** The names of the objects of a kind, except those that are being deleted. */
export function nonTerminatingNames(
  { objects }: Pick<Observation, 'objects'>,
  kind: string,
): readonly string[] {
  return [...objects.values()]
    .filter((it) => it.kind === kind && it.metadata.deletionTimestamp === undefined)
    .map(({ metadata }) => metadata.name);
}

export interface Admitted {
  readonly digest: string;
  readonly untilMs: number;
}
