import type { GtidSet } from '@radondb/api';
import type { BacklogHistory } from '../../core/backlog.ts';
import type { StoppedApplier } from '../../core/repair.ts';
import type { EpochMark } from '../epoch-mark.ts';

interface Following extends EpochMark {
  /** Whether the receiver was started with semi-sync enabled. */
  readonly acknowledging: boolean;
  readonly host: string;
  /** The `Cluster.memberSince` from which its replication password was derived. */
  readonly memberSince: number;
  readonly delaySeconds: number;
}

/** The primary's executed set, and when its health report arrived. */
export interface PrimaryReport {
  readonly primary: string;
  readonly executed: GtidSet;
  readonly atMs: number;
}

/** A replica's read sessions outlive their epoch. `epoch` is the one that it has promised since. */
export interface KeptReaders extends EpochMark {
  readonly promisedAtMs: number;
  /** It was within `maxLag` when the last primary stopped. */
  readonly wasFresh: boolean;
  /** The former primary had no unacknowledged transaction, so none can become void. */
  readonly isSwitchover: boolean;
  /** All of its transactions are in the history of the elected member. */
  readonly isVerified: boolean;
  /** It has blocked its clients for a promotion. */
  readonly isClosed: boolean;
}

/** The state of replication on this member. Times are monotonic milliseconds. */
export class ReplicaState {
  following: Following | null = null;
  /** Clients may read here. */
  readable: EpochMark | null = null;
  /** Takes the place of `readable` from a promise until the new epoch's base is applied. */
  keptReaders: KeptReaders | null = null;
  /** When a majority of the voters last reported no later epoch than this member's. */
  epochConfirmedAtMs = Number.NEGATIVE_INFINITY;
  /** A promise has begun and has not proven the receiver stopped, so it must be repeated (I3). */
  receiverUncertain = false;
  stoppedApplier: StoppedApplier | null = null;
  /** The latest time whose transactions are all applied here; null if none is known. */
  upToDateAtMs: number | null = null;
  /** The primary's reports whose transactions are not all applied here yet, oldest first. */
  primaryReports: readonly PrimaryReport[] = [];
  /** Recent samples of the relay log backlog, for one start of mysqld. */
  backlog: { readonly generation: number; readonly history: BacklogHistory } | null = null;

  /** The receiver is proven stopped (I3). */
  enterEpoch(): void {
    this.following = null;
    this.receiverUncertain = false;
  }

  markFollowing(following: Following): void {
    this.following = following;
  }

  /** Makes the member's next step configure and start replication again. */
  invalidateChannel(): void {
    this.following = null;
  }

  markReceiverUncertain(): void {
    this.receiverUncertain = true;
  }

  startServing(mark: EpochMark): void {
    this.readable = mark;
    this.keptReaders = null;
  }

  /** The member no longer offers reads. Clients may still be connected. */
  stopServing(): void {
    this.keepReaders(null);
  }

  /** If the promotion is revoked, the member offers reads like a replica that was never elected. */
  closeForPromotion(): void {
    this.keepReaders(this.keptReaders && { ...this.keptReaders, isClosed: true });
  }

  keepReaders(kept: KeptReaders | null): void {
    this.readable = null;
    this.keptReaders = kept;
  }

  confirmEpoch(nowMs: number): void {
    this.epochConfirmedAtMs = nowMs;
  }

  recordApplier(stopped: StoppedApplier | null): void {
    this.stoppedApplier = stopped;
  }

  recordLag(upToDateAtMs: number | null, unapplied: readonly PrimaryReport[]): void {
    this.upToDateAtMs = upToDateAtMs;
    this.primaryReports = unapplied;
  }

  recordBacklog(backlog: ReplicaState['backlog']): void {
    this.backlog = backlog;
  }
}
