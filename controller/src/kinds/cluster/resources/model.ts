/**
 * The input of the resource builders: the spec with its defaults, the persisted state, and the
 * operator's settings.
 */

import type {
  ClusterConfigMember,
  ClusterRecovery,
  CompleteMysqlClusterSpec,
  Home,
  Separation,
} from '@radondb/api';
import type { HaSettings } from '@radondb/api/agent-protocol';
import type { ClusterBackupSpec, ExporterSpec, Sites } from '@radondb/api/v1';
import type { ObjectToWrite, Resource } from '@radondb/kube';

/** Kubernetes quantities, such as `500m` or `2Gi`. */
export interface Amounts {
  readonly cpu?: string;
  readonly memory?: string;
}

export interface ContainerResources {
  readonly requests: Amounts;
  readonly limits: Amounts;
}

export interface ClusterModel {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  /** Identifies the data. With retained volumes, it outlives the MysqlCluster. */
  readonly clusterId: string;
  /** `status.mysqlVersion`. */
  readonly reachedSeries?: string | undefined;
  /** The voters. */
  readonly members: readonly ClusterConfigMember[];
  /** The additional voter that stands in while volumes are replaced. */
  readonly temporaryMember?: string;
  /**
   * Pods of voters that should run: all, or none while the cluster hibernates or is about to be
   * recovered.
   */
  readonly running: number;
  /** False once the cluster has taken writes. */
  readonly bootstrap: boolean;
  /** Which defaults the cluster was created with: see `versionedDefaults`. */
  readonly defaultsVersion: number;
  /** The recovery or restore that is starting this timeline, if any. */
  readonly recovery?: ClusterRecovery;
  /** As in `ClusterConfig`. */
  readonly home?: Home | undefined;
  readonly serviceAccountUid?: string | undefined;
  readonly separation?: Separation | undefined;
  readonly mysql: {
    readonly version: '9.7' | '8.4';
    readonly image: string;
    /** The spec's settings and the defaults of `defaultsVersion`. */
    readonly config: Readonly<Record<string, string | number | boolean>>;
  };
  readonly resources: ContainerResources;
  /** Null if there are no readers and no StatefulSet of former ones. */
  readonly readers: {
    readonly members: readonly ClusterConfigMember[];
    /** Pods that should run. */
    readonly running: number;
    readonly resources: ContainerResources;
  } | null;
  readonly storage: {
    readonly size: string;
    /** Null: the cluster's default class. */
    readonly className: string | null;
    readonly reclaimPolicy: 'Retain' | 'Delete';
  };
  readonly ha: HaSettings;
  readonly durability: 'standard' | 'strict';
  /** The voters' PodDisruptionBudget allows no disruption for now. */
  readonly forbidsEvictions?: boolean;
  /** A policy or a user has changed a standard label of a member's pod. */
  readonly hasRelabeledPod?: boolean;
  readonly routing: CompleteMysqlClusterSpec['routing'];
  readonly networkPolicy?: CompleteMysqlClusterSpec['networkPolicy'];
  readonly initSql?: CompleteMysqlClusterSpec['initSql'];
  /** The user's labels and annotations for the claims. */
  readonly claims?: Pick<CompleteMysqlClusterSpec['storage'], 'labels' | 'annotations'>;
  readonly sites?: Sites;
  /** `spec.tls.extraNames` */
  readonly extraNames?: readonly string[] | undefined;
  /** The members report a standby, whatever `sites` asks for. */
  readonly isStandby?: boolean;
  /** `spec.bootstrap.migrate` has not cut over yet. */
  readonly migrates?: boolean;
  readonly classicHashing: boolean;
  readonly backup?: ClusterBackupSpec;
  /** The volume store that a new cluster restores from. The cutover's restart unmounts it. */
  readonly sourceClaim?: string;
  /** For the scratch cluster of a table restore: the cluster that gets the tables. */
  readonly restoresTablesOf?: string;
  /** See `ClusterConfig`. */
  readonly fromSnapshot?: readonly string[];
  /** Absent: the pods have no sidecar. */
  readonly exporter?: ExporterSpec;
  readonly pod: CompleteMysqlClusterSpec['pod'];
  /** The value of the annotation that requests a rolling restart, or empty. */
  readonly restart: string;
  /** See `IGNORED_RESTART_ANNOTATION`. */
  readonly ignoredRestarts?: { readonly voters: string; readonly readers: string };
  readonly operator: OperatorModel;
  /**
   * Digests of the Secrets that pods read at startup. A change restarts the pods. Null if the
   * Secret does not exist yet.
   */
  readonly secrets: { readonly tls: string | null; readonly credentials: string | null };
  /** The ConfigMap records the digest of the credentials, which no longer follows their Secret. */
  readonly pinsCredentials?: boolean;
  /** See `PASSWORDS_ANNOTATION`. It restarts no pod. */
  readonly passwordsRevision?: string;
}

export interface OperatorModel {
  /** Image with the agent and its installer. */
  readonly agentImage: string;
  /** Namespace that the controller runs in: it may talk to the agents. */
  readonly namespace: string;
  /** All pods run on one machine by design, as in a local cluster. */
  readonly isSingleMachine?: boolean;
}

/** An object that should exist, with its resource type. */
export interface DesiredObject {
  readonly resource: Resource;
  readonly object: ObjectToWrite & {
    readonly metadata: { readonly name: string; readonly namespace: string };
  };
}
