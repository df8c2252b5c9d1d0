/** The actions of a plan. They are plain data, and `apply.ts` executes them. */

import type { MysqlClusterStatus, OperationStatus } from '@radondb/api';
import type { ConfigureRequest, MembersRequest, SitesRequest } from '@radondb/api/agent-protocol';
import type { ObjectToWrite, OwnerReference, Resource } from '@radondb/kube';
import type { SecretTexts } from '@radondb/kube/clusters';
import type { Cluster } from '../../certificates/certificates.ts';
import type { CertificateDecision } from '../../certificates/decide.ts';
import type { OperationOrder } from './operations/operation.ts';
import type { DesiredObject } from './resources/model.ts';
import type { SecretOwner } from './resources/secrets.ts';
import type { StageOrder } from './restore/stage.ts';

/** Event reasons are a stable API, because programs may match on them. */
export const EVENT_REASONS = Object.freeze({
  /** The resources of a new cluster were created. */
  created: 'Created',
  /** A member is restarted: the note names the cause. */
  memberRestarting: 'MemberRestarting',
  /** The controller switched the primary over, for example to restart it. */
  switchover: 'Switchover',
  /** Such a switchover was refused or failed. */
  switchoverFailed: 'SwitchoverFailed',
  /** A member closed client sessions: the note names the cause. */
  sessionsClosed: 'SessionsClosed',
  /** The kernel killed mysqld or its container for lack of memory. */
  outOfMemory: 'OutOfMemory',
  /** Certificates were issued or an authority was changed. */
  certificatesRenewed: 'CertificatesRenewed',
  /** Passwords were generated. */
  credentialsGenerated: 'CredentialsGenerated',
  /** The application's account has a new password. */
  credentialsRotated: 'CredentialsRotated',
  /** The StatefulSet was recreated without restarting its pods. */
  statefulSetRecreated: 'StatefulSetRecreated',
  /** Dynamic settings could not be applied to a member. */
  settingsFailed: 'SettingsFailed',
  /** A membership change was sent to the primary. */
  scaling: 'Scaling',
  /** The request for a membership change failed. */
  scalingFailed: 'ScalingFailed',
  /** A volume expansion was requested. */
  volumeResized: 'VolumeResized',
  /** The replacement of the volumes has started or finished. */
  volumeReplacement: 'VolumeReplacement',
  volumeDeleted: 'VolumeDeleted',
  /** The claim of a new member was created from a VolumeSnapshot. */
  volumeFromSnapshot: 'VolumeFromSnapshot',
  /** A storage condition has a new reason that may need the user. */
  storageProblem: 'StorageProblem',
  /** The API server refused an object of the cluster. */
  applyFailed: 'ApplyFailed',
  /** An object that the cluster does not own has a name that it needs. */
  nameTaken: 'NameTaken',
  /** The stored spec is not valid: nothing is changed. */
  invalidSpec: 'InvalidSpec',
  /** A member was fenced or unfenced on request. */
  memberFenced: 'MemberFenced',
  memberUnfenced: 'MemberUnfenced',
  /** A request to fence or unfence failed: the note says why. */
  fenceFailed: 'FenceFailed',
  /** A planned operation that was asked for by annotation has succeeded. */
  operationDone: 'OperationDone',
  /** An operation was not started: the note says why and what to do. */
  operationRefused: 'OperationRefused',
  /** An operation started and then failed. */
  operationFailed: 'OperationFailed',
  /** quorumLossPolicy: degrade begins a recovery. */
  majorityGivenUp: 'MajorityGivenUp',
  /** A migration has entered another phase. */
  migrationProgress: 'MigrationProgress',
  /** A migration cannot continue: the note says why and what to do. */
  migrationBlocked: 'MigrationBlocked',
  /** A migration has cut over: the note names the source's accounts that cannot log in. */
  accountsNotMigrated: 'AccountsNotMigrated',
  /** An upgrade of MySQL has entered a phase that needs no action. */
  upgrading: 'Upgrading',
  /** The precheck or the backup keeps an upgrade from starting. */
  upgradeBlocked: 'UpgradeBlocked',
  /** An upgrade has stopped after at least one member got the new image. */
  upgradeFailed: 'UpgradeFailed',
  /** The operator's default image is a newer patch than the members run. */
  updateAvailable: 'UpdateAvailable',
  upgradeCompleted: 'UpgradeCompleted',
  /** An upgrade was rolled back, or withdrawn before it started. */
  upgradeRolledBack: 'UpgradeRolledBack',
  /** Another primary was elected. */
  failover: 'Failover',
  /** A change waits for the maintenance window, or has stopped waiting. */
  maintenanceDeferred: 'MaintenanceDeferred',
  maintenanceStarted: 'MaintenanceStarted',
  /** A primary has stopped before the archive had its last transactions. It regards the pod. */
  archiveIncomplete: 'ArchiveIncomplete',
  /** A row comparison has found a difference. */
  membersDiffer: 'MembersDiffer',
  /** A non-promotable voter is the primary. */
  nonPromotablePrimary: 'NonPromotablePrimary',
  /** The steps of reader autoscaling. */
  readersAdded: 'ReadersAdded',
  readerDraining: 'ReaderDraining',
  readerKept: 'ReaderKept',
  readerRemoved: 'ReaderRemoved',
  readerLimitReached: 'ReaderLimitReached',
  /** The scratch cluster of a table restore or a drill was deleted: the note says what is left. */
  scratchExpired: 'ScratchExpired',
});
export type EventReason = (typeof EVENT_REASONS)[keyof typeof EVENT_REASONS];

export interface PlannedEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: EventReason;
  /** UpperCamelCase: what was done. */
  readonly action: string;
  readonly note: string;
}

export type Action =
  /** Creates a missing Secret with random passwords. */
  | { readonly do: 'generate-internal'; readonly owner: SecretOwner; readonly replaces?: boolean }
  | { readonly do: 'generate-credentials'; readonly owner: SecretOwner; readonly rotation: string }
  /** A new password in the Secret of the application's account; the rest is kept. */
  | {
      readonly do: 'rotate-credentials';
      readonly owner: SecretOwner;
      readonly rotation: string;
      readonly overlaps: boolean;
    }
  | {
      readonly do: 'renew-certificates';
      readonly owner: SecretOwner;
      readonly cluster: Cluster;
      readonly decision: CertificateDecision;
      /** Nothing in the existing Secrets is kept. */
      readonly replaces?: boolean;
      /** Keys of the authority's Secret. They can hold a private key, so never log them. */
      readonly changes: SecretTexts;
    }
  /** A failure of these two does not block later actions. The next plan retries them. */
  | { readonly do: 'publish'; readonly desired: DesiredObject }
  | {
      readonly do: 'publish-patch';
      readonly resource: Resource;
      readonly name: string;
      readonly patch: Readonly<Record<string, unknown>>;
    }
  /**
   * Sets the owner of a Secret: the MysqlCluster, or none if the volumes are retained. It also
   * protects the Secret from pruning by Argo CD.
   */
  | {
      readonly do: 'own-secret';
      readonly name: string;
      readonly uid: string;
      readonly owners: readonly OwnerReference[];
    }
  | { readonly do: 'apply'; readonly desired: DesiredObject }
  | {
      readonly do: 'apply-claim';
      readonly claim: ObjectToWrite;
      /** Set if the claim asks for another size. */
      readonly resize?: {
        /** Recorded if the API server accepts it. */
        readonly event: PlannedEvent;
        /** The claim with its present size, on which a refusal is noted. */
        readonly unchanged: ObjectToWrite;
        /** The refusal that is noted already. */
        readonly refusal: string | null;
      };
    }
  | {
      readonly do: 'create-claim';
      readonly claim: ObjectToWrite;
      readonly snapshot: string;
      readonly event: PlannedEvent;
    }
  | {
      readonly do: 'delete-claim';
      readonly name: string;
      readonly preconditions: { readonly uid: string; readonly resourceVersion?: string };
      readonly event: PlannedEvent;
    }
  /** Deletes the StatefulSet and orphans its pods. The next plan creates it again. */
  | { readonly do: 'recreate-stateful-set'; readonly name: string; readonly uid: string }
  | {
      readonly do: 'delete-network-policy' | 'delete-service';
      readonly name: string;
      readonly uid: string;
    }
  | {
      readonly do: 'delete-pod';
      readonly name: string;
      readonly uid: string;
      readonly gracePeriodSeconds?: number;
    }
  | { readonly do: 'flush'; readonly member: string }
  /** Applies dynamic settings to a running member. */
  | { readonly do: 'configure'; readonly member: string; readonly request: ConfigureRequest }
  /** Sets the desired membership. The agents record it in the cluster log and carry it out. */
  | { readonly do: 'set-members'; readonly member: string; readonly request: MembersRequest }
  | { readonly do: 'set-read-only'; readonly member: string; readonly readOnly: boolean }
  | {
      readonly do: 'set-sites';
      readonly members: readonly string[];
      readonly request: SitesRequest;
    }
  /** The settings are in the observation, because a plan must not contain a password. */
  | { readonly do: 'set-migration'; readonly members: readonly string[]; readonly isHeld?: true }
  | { readonly do: 'stage-restore'; readonly member: string; readonly order: StageOrder }
  | {
      readonly do: 'switchover';
      readonly from: string;
      /** Without a goal: the target, if some voters must not take over. */
      readonly to?: string;
      /** Absent: to any member, so that `from` can be restarted. A null `to` is the best one. */
      readonly goal?: { readonly to: string | null; readonly why: string };
    }
  | { readonly do: 'fence'; readonly member: string; readonly fenced: boolean }
  /** Writes `status.operations`. */
  | { readonly do: 'store-operations'; readonly records: readonly OperationStatus[] }
  /** A call to an agent on behalf of an operation that is stored as Running. */
  | { readonly do: 'order-operation'; readonly order: OperationOrder }
  | { readonly do: 'event'; readonly event: PlannedEvent };

export interface Plan {
  /** Executed in order. After a failure, the remaining actions are left to the next plan. */
  readonly actions: readonly Action[];
  readonly status: MysqlClusterStatus;
  /** A summary for the log. */
  readonly outcome: string;
  readonly requeueAfterMs: number;
}

export function normalEvent(reason: EventReason, action: string, note: string): Action {
  return { do: 'event', event: { type: 'Normal', reason, action, note } };
}
