/** What the raft leader knows, and what it can decide. */
import type { FailoverRecord, MemberHealth } from '@radondb/api';
import type { ElectionSettings, HaSettings } from '@radondb/api/agent-protocol';
import type { Choice, Promised } from './choose.ts';
import type { ClusterState } from './cluster-log.ts';

/** The leader's current knowledge of one member. */
export interface MemberObservation {
  readonly health: MemberHealth | null;
  /** The age of `health`. */
  readonly reportAgeMs?: number;
  /** The time since its last raft message or health report. */
  readonly silentMs: number;
  /** How long its raft connection has been down; null while connected, and for the leader. */
  readonly disconnectedMs: number | null;
  /** Its address refuses new connections, which means that its agent has exited. */
  readonly gone?: boolean;
  /** How long it has not reported that it serves the current epoch. */
  readonly notServingMs: number;
  /** How long it has reported without interruption that it is fit (stalled-primary.ts). */
  readonly fitMs: number;
  /** How long it has reported the same state, and no new transaction in its relay log. */
  readonly unchangedMs: number;
  /** The time since it stopped serving, by its own report. Used only to date the outage. */
  readonly outageMs?: number;
  /** The recent scheduling delay of its agent or of the leader (see lateness.ts). */
  readonly lateMs?: number;
}

export interface LeaderView {
  readonly self: string;
  readonly state: ClusterState;
  readonly leaderForMs: number;
  /** The time since this agent was last cut off from a majority; absent if it never was. */
  readonly reconnectedForMs?: number;
  /** The time since this agent applied the current phase. */
  readonly phaseForMs: number;
  /** The time since a voter last reported a clone. The barrier may have to wait for that voter. */
  readonly noCloneForMs: number;
  /** The time since the elected member last reported progress, if it has. */
  readonly noProgressForMs?: number;
  /** How long the promises have been sufficient for an election; null if they are not. */
  readonly choosableForMs: number | null;
  readonly members: ReadonlyMap<string, MemberObservation>;
  readonly promises: readonly Promised[];
  /** Epochs begun since the last one that opened. */
  readonly unopenedEpochs: number;
  readonly founding: { readonly clusterId: string; readonly voters: readonly string[] };
  readonly failover: HaSettings['failover'];
  /** `spec.ha.flowControl.maxCatchUp`, unless flow control is off. */
  readonly maxCatchUpMs?: number | undefined;
  readonly election?: ElectionSettings | undefined;
}

export type LeaderDecision =
  | { readonly do: 'found' }
  | {
      readonly do: 'revoke';
      readonly cause: string;
      readonly noticedAgoMs: number;
      readonly reason?: FailoverRecord['reason'];
      readonly faster?: string;
    }
  | { readonly do: 'elect'; readonly choice: Extract<Choice, { kind: 'elect' }> }
  | { readonly do: 'transfer-leadership'; readonly to: string }
  | { readonly do: 'wait'; readonly reason: string; readonly message: string };
