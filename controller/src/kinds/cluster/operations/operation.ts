/** The interface that every operation implements. See docs/development/extending.md. */

import type { MemberClient, MemberTarget } from '@radondb/agent-client';
import type { BadRequest, OperationName, OperationRequest, OperationStatus } from '@radondb/api';
import type { ClusterView } from '@radondb/api/status';
import type { KubeObject } from '@radondb/kube';
import type { PodFacts } from '../facts/pods.ts';
import type { DdlWait } from '../rollout/ddl-wait.ts';
import type { RolloutStep } from '../rollout/next-step.ts';
import type { TlsState } from '../tls/state.ts';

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
  /**
   * Null if no rollout was planned, as when the cluster is paused, invalid or lacks its Secrets.
   */
  readonly rollout: RolloutStep | null;
  /** What `kubectl rollout restart` has requested. */
  readonly rolloutRestarts?: readonly (OperationRequest | BadRequest)[];
  /** The unfinished changes that need the maintenance window. Absent: unknown. */
  readonly pending?: readonly string[] | undefined;
  /** The DDL statement that delays switchovers, restarts and evictions, or null if none does. */
  readonly ddl: DdlWait | null;
  readonly tls: TlsState;
  readonly isPaused: boolean;
  readonly isValid: boolean;
  /** See `VersionedDefaults`. */
  readonly repairsNumbering?: boolean;
  readonly verifiesWeekly?: boolean;
  /**
   * The ID of the recovery or restore that is restarting the cluster from one member's data (see
   * ../cluster-id.ts). Null if there is none, or while the members are stopped for it.
   */
  readonly recovery: string | null;
}

export type RequestOf<Name extends OperationName> = Extract<OperationRequest, { operation: Name }>;

/** Every method is pure. Only `call.send` has effects. */
export interface Operation<Request = OperationRequest> {
  /** The `action` of its Kubernetes events, in UpperCamelCase. */
  readonly action: string;
  /** Whether a new request has to wait until this running operation has ended. */
  conflictsWith(running: OperationStatus): boolean;
  /** @returns why the request is refused and what the user can do, or null to start it */
  validate(request: Request, input: OperationsInput): string | null;
  /** @returns the operation's own fields of its first entry in `status.operations` */
  start(
    request: Request,
    input: OperationsInput,
  ): Partial<OperationStatus> & { readonly message: string };
  /**
   * Called on every reconcile while the operation runs.
   * @param request null when the annotation was removed or now has another ID
   * @returns the same `record` when nothing has changed
   */
  poll(record: OperationStatus, request: Request | null, input: OperationsInput): OperationStatus;
  readonly call?: AgentCall<Request>;
}

/** A request to an agent. It is sent only after the operation has been stored as Running. */
export interface AgentCall<Request> {
  /** The reconcile that sends it then restarts no pod, because its plan is out of date. */
  readonly changesPrimary: boolean;
  /**
   * @param isNew whether this reconcile started the operation
   * @returns the member to call now, or null if no call is due
   */
  recipient(record: OperationStatus, isNew: boolean, input: OperationsInput): string | null;
  /** @returns the updated record, or the same `record` if the outcome is not known yet */
  send(record: OperationStatus, request: Request, context: CallContext): Promise<OperationStatus>;
}

export interface CallContext {
  readonly members: MemberClient;
  /** Null when the recipient's pod has no address. */
  readonly target: MemberTarget | null;
  readonly signal: AbortSignal;
  /** RFC 3339. */
  readonly now: () => string;
}

/** A call that is due, as data. */
export interface OperationOrder {
  readonly member: string;
  readonly changesPrimary: boolean;
  readonly record: OperationStatus;
  readonly request: OperationRequest;
  /** All of `status.operations`, as stored before the call. */
  readonly records: readonly OperationStatus[];
}
