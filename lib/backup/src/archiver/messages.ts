/** What the agent and its archiver process tell each other. GTID sets travel as texts. */

import type { BackupConfig } from '@radondb/api';
import type { ArchiveWindow, LaterWrites, StoreCheck } from '@radondb/api/agent-protocol';
import type { ArchiveWriter } from './format.ts';

export interface ArchiverInput {
  readonly backup: BackupConfig;
  readonly clusterName: string;
  readonly clusterId: string;
  readonly member: string;
  readonly dataFolder: string;
  readonly writer: ArchiveWriter;
  /** With a hole, the process archives those transactions and ends. */
  readonly start: WatermarkMessage | HoleMessage;
  /** No watermark follows `start`. The process ends when it has archived that one. */
  readonly isLast?: boolean;
  /** The cluster's MySQL series. */
  readonly series?: string | undefined;
}

/** See `Hole`. */
export interface HoleMessage {
  readonly wanted: string;
  readonly purged: string;
  readonly within: string;
}

/** The settled transactions (B1). The set has all that were acknowledged before `atMs`. */
export interface WatermarkMessage {
  readonly gtids: string;
  readonly purged: string;
  readonly atMs: number;
  /** The same moment on the agent's monotonic clock. */
  readonly monotonicMs: number;
}

export interface ArchiverState {
  /** `monotonicMs` of the newest watermark that the archive has caught up with. */
  readonly caughtUpMs: number | null;
  /** What the store has in segments, or in the backups that retention relies on. */
  readonly archived: string;
  /** Older transactions that the store lacks. */
  readonly missing: string;
  /** Those of `missing` that the newest backup, or else the parent timeline, lacks too. */
  readonly unprotected: string;
  /** Null until the first survey of the archive. */
  readonly survey: {
    readonly hasBackup: boolean;
    /** The newest backup is of an earlier MySQL series. */
    readonly isUpgraded?: boolean;
    readonly windows: readonly ArchiveWindow[];
    readonly laterWrites?: readonly LaterWrites[] | undefined;
    readonly check?: StoreCheck | undefined;
    /** The GTID of a transaction after the newest backup that cannot be replayed. */
    readonly failedReplay?: string | undefined;
  } | null;
  /** Transactions in the store that this cluster never had; empty when there are none. */
  readonly foreign: string;
  /** The last failure of work that has not succeeded since. */
  readonly error: string | null;
  readonly refusesDeletes: boolean;
  readonly keepsVersions?: boolean;
  /** Totals since the process started. */
  readonly uploads: {
    readonly segments: number;
    readonly bytes: number;
    readonly failures: number;
  };
}
