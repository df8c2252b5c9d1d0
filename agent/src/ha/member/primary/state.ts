import type { GtidSet } from '@radondb/api';
import type { ReadOnlyReport } from '@radondb/api/agent-protocol';
import { type FlowState, NOT_THROTTLING } from '../../core/flow-control.ts';
import { CommitDelay } from '../../mysqld/sql/commit-delay.ts';
import type { EpochMark } from '../epoch-mark.ts';
import type { TimedStep } from '../stopwatch.ts';

interface PreparedEpoch extends EpochMark {
  readonly barrier: string;
  readonly steps: readonly TimedStep[];
  /** Rpl_semi_sync_source_no_tx when semi-sync was switched on for this epoch. */
  readonly unacknowledgedBefore: number;
}

interface LastWatermark {
  readonly epoch: number;
  readonly gtids: GtidSet;
  readonly purged: GtidSet;
  /** Unix milliseconds, or 0 if later writes may exist. */
  readonly atMs: number;
  /** False if clients were still connected. */
  readonly isFinal: boolean;
}

/** The state of the primary, or of the lead of a standby. */
export class PrimaryState {
  prepared: PreparedEpoch | null = null;
  /** The epoch that this member was elected for and cannot open. */
  refused: { readonly epoch: number; readonly why: string } | null = null;
  /** The member intends to accept clients. */
  serving: EpochMark | null = null;
  /** Set before mysqld opens, and cleared when it provably has no clients. See I7. */
  mayHaveClients: EpochMark | null = null;
  /** The agent keeps read_only on because of `spec.readOnly`. */
  readOnly: (EpochMark & ReadOnlyReport) | null = null;
  /** The `serving` whose writes are stopped for the cutover of a restore. */
  drained: EpochMark | null = null;
  /** What the archive must have before the agent exits. */
  lastWatermark: LastWatermark | null = null;
  /** The highest version of the voters that this member has proposed. */
  proposedVersion = 0;
  /** The acknowledgements that a commit waits for. It can exceed W while the voters change. */
  waitsFor = 0;
  /** The replicas that may connect, each with `Cluster.memberSince`; null if not in raft. */
  admitted: ReadonlyMap<string, number | null> = new Map();
  /** When this member last rotated its binlog, in monotonic milliseconds. */
  lastRotation: { readonly generation: number; readonly atMs: number } | null = null;
  /** Commits that are known to have returned without an acknowledgement. */
  unsafeCommits = 0;
  flow: FlowState = NOT_THROTTLING;
  readonly commitDelay = new CommitDelay();

  enterEpoch(): void {
    this.prepared = null;
    this.refused = null;
  }

  markPrepared(prepared: PreparedEpoch): void {
    this.prepared = prepared;
  }

  /** Prevents the current epoch from opening, or from opening again. */
  discardPreparation(): void {
    this.prepared = null;
  }

  refuse(epoch: number, why: string): void {
    this.refused = { epoch, why };
  }

  /** Call it before the statement that opens mysqld, which can take effect without an answer. */
  expectClients(mark: EpochMark): void {
    this.mayHaveClients = mark;
  }

  startServing(mark: EpochMark, isReadOnly: boolean): void {
    this.readOnly = isReadOnly ? { ...mark, isEnforced: false } : null;
    this.serving = mark;
  }

  /** The member no longer offers writes. Clients may still be connected. */
  stopServing(): void {
    this.serving = null;
  }

  confirmNoClients(): void {
    this.mayHaveClients = null;
  }

  /** Keeps the agent from reverting the super_read_only that `denyWrites` sets, unless it fails. */
  async drainForCutover(denyWrites: () => Promise<boolean>): Promise<boolean> {
    const { serving, drained: earlier } = this;
    let isDenied = false;
    this.drained = serving;
    try {
      isDenied = await denyWrites();
      return isDenied;
    } finally {
      this.drained = isDenied ? serving : earlier;
    }
  }

  recordReadOnly(readOnly: PrimaryState['readOnly']): void {
    this.readOnly = readOnly;
  }

  recordWatermark(watermark: LastWatermark | null): void {
    this.lastWatermark = watermark;
  }

  recordProposal(version: number): void {
    this.proposedVersion = version;
  }

  recordWaitCount(count: number): void {
    this.waitsFor = count;
  }

  recordAdmitted(admitted: PrimaryState['admitted']): void {
    this.admitted = admitted;
  }

  recordRotation(rotation: PrimaryState['lastRotation']): void {
    this.lastRotation = rotation;
  }

  recordFlow(flow: FlowState): void {
    this.flow = flow;
  }

  countUnsafeCommits(count: number): void {
    this.unsafeCommits += count;
  }
}
