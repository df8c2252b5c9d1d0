/** One member of the model: an agent, what it remembers on disk and in memory, and its mysqld. */

import type { Promised } from '../../../src/ha/core/choose.ts';
import type { CopyView } from '../../../src/ha/core/clone.ts';
import {
  type ClusterState,
  EMPTY_CLUSTER,
  type PrimaryTerm,
} from '../../../src/ha/core/cluster-log.ts';
import type { MemberView } from '../../../src/ha/core/member-step.ts';
import { acknowledges, type VoterChange } from '../../../src/ha/core/voter-change.ts';
import type { MemberRecord } from '../../../src/ha/disk/member-file.ts';
import { Mysql, type Tx } from './mysql.ts';
import type { Rules } from './rules.ts';

export interface ForThisStart {
  readonly epoch: number;
  readonly generation: number;
}

/** A member step with several stages. Any event can occur between two stages. */
export type Job =
  | { readonly kind: 'promise'; readonly epoch: number; stage: number }
  | {
      readonly kind: 'promote';
      readonly epoch: number;
      readonly primaryTerm: PrimaryTerm;
      stage: number;
      barrier: Tx | null;
      /** When it last began to wait for something. */
      since: number;
    }
  | {
      readonly kind: 'follow';
      readonly epoch: number;
      readonly primaryTerm: PrimaryTerm;
      stage: number;
    }
  | {
      readonly kind: 'become-whole';
      readonly epoch: number;
      readonly primaryTerm: PrimaryTerm;
      stage: number;
      mark: Tx | null;
    }
  | {
      readonly kind: 'rewind';
      readonly epoch: number;
      readonly primaryTerm: PrimaryTerm;
      stage: number;
    }
  | {
      readonly kind: 'reseed';
      readonly epoch: number;
      readonly primaryTerm: PrimaryTerm;
      stage: number;
    }
  | {
      readonly kind: 'hand-over';
      readonly epoch: number;
      readonly to: string;
      /** Set for a site switchover, whose stages it runs instead. */
      readonly proceed?: () => void;
      stage: number;
      readonly since: number;
    };

export interface Copy extends CopyView {
  stage: CopyView['stage'];
  approvedIn: number | null;
  usesOldData: boolean;
  readonly epoch: number;
  /** The member itself if it is a lead, which clones the other site. */
  readonly donor: string;
  /** The chance that a stage ends in one step. */
  readonly speed: number;
  transactions: readonly Tx[];
}

/** A voter change in progress on the primary. It runs concurrently with the member's steps. */
export interface ChangeJob {
  readonly epoch: number;
  readonly generation: number;
  readonly plan: VoterChange;
  stage: number;
  barrier: Tx | null;
}

export type Trim = Extract<
  ReturnType<typeof import('../../../src/ha/core/content.ts').planFollow>,
  { kind: 'trim' }
>;

/** The member's in-memory state that the protocol depends on. `reseed` is the rebuild reason. */
export class Memory {
  prepared: (ForThisStart & { readonly barrier: Tx | null }) | null = null;
  serving: ForThisStart | null = null;
  /** It no longer serves, and its clients are still connected. */
  withdrawn: ForThisStart | null = null;
  paused: { readonly epoch: number; readonly since: number } | null = null;
  proposedVersion = 0;
  recoversUntil = 0;
  following: ForThisStart | null = null;
  readable: ForThisStart | null = null;
  refused: number | null = null;
  reseed: string | null = null;
  mayRewind = false;
  copy: Copy | null = null;
  hasCopyFailed = false;
  quiesced: ForThisStart | null = null;
}

export class Node {
  readonly name: string;
  readonly mysql: Mysql;
  record: MemberRecord;
  memory = new Memory();
  job: Job | null = null;
  change: ChangeJob | null = null;
  /** It receives the log, as a raft voter or learner. */
  listens = true;
  agentUp = true;
  agentFrozen = false;
  /** Members of one group reach each other. */
  group = 0;
  state: ClusterState = EMPTY_CLUSTER;
  applied = 0;
  caughtUp = false;
  phaseSince = 0;
  leaseUntil = 0;
  /** Changes with a power loss. */
  boot = 0;
  /** Its acknowledgements that a primary has counted. Only the checks read this. */
  readonly acknowledgedEver = new Set<Tx>();
  /** As raft leader: the answers of this epoch. */
  answers = new Map<
    string,
    { readonly promised: Promised; readonly at: number; readonly epoch: number }
  >();

  constructor(name: string, uuid: string) {
    this.name = name;
    this.mysql = new Mysql(uuid);
    this.record = {
      formatVersion: 1,
      clusterId: 'model',
      member: name,
      incarnation: name,
      promise: 0,
      inService: null,
      lastPrimaryEpoch: null,
      amnesiaSinceEpoch: null,
      rebooted: false,
      bootId: 'boot-0',
      stoppedAndSynced: false,
      clonedSince: false,
      configVersion: 0,
      silence: null,
      hadData: true,
    };
  }

  get running(): boolean {
    return this.agentUp && !this.agentFrozen;
  }

  /** A slow start holds the member's turn, so the member neither acts nor promises. */
  isRecovering(now: number): boolean {
    return this.mysql.up && now < this.memory.recoversUntil;
  }

  /** Mirrors the agent's rule (I2, I12). */
  mayAcknowledge(rules: Pick<Rules, 'acknowledgementFollowsVersions' | 'readersAcknowledge'>) {
    const record = rules.acknowledgementFollowsVersions
      ? this.record
      : { configVersion: 0, silence: null };
    return acknowledges(this.name, this.state, record) || rules.readersAcknowledge;
  }

  holdsNow(marked: ForThisStart | null): number | null {
    return marked !== null && this.mysql.up && marked.generation === this.mysql.generation
      ? marked.epoch
      : null;
  }

  update(change: Partial<MemberRecord>): void {
    this.record = { ...this.record, ...change };
  }

  /** Mirrors the view that the agent builds. */
  view(now: number, rules: Rules, msPerStep = 100): MemberView {
    const { memory, mysql, record, state } = this;
    return {
      self: this.name,
      state,
      caughtUp: this.caughtUp,
      promise: record.promise,
      server: mysql.up ? 'up' : 'down',
      hasData: mysql.hasData,
      mayInitialise: false,
      inService: record.inService,
      prepared: this.holdsNow(memory.prepared),
      serving: this.holdsNow(memory.serving),
      mayHaveClients: this.holdsNow(memory.serving) ?? this.holdsNow(memory.withdrawn),
      following: this.holdsNow(memory.following),
      readable: this.holdsNow(memory.readable) === state.epoch,
      amnesiaSinceEpoch: record.amnesiaSinceEpoch,
      hasWrongReplicaSettings:
        mysql.receiver !== null && mysql.receiver.acknowledge !== this.mayAcknowledge(rules),
      refused: memory.refused,
      leaseValid: this.leaseUntil > now || !rules.aLeaseEnds,
      reseed: memory.reseed,
      unsound: null,
      mayRewind: memory.mayRewind,
      phaseForMs: (now - this.phaseSince) * msPerStep,
    };
  }
}
