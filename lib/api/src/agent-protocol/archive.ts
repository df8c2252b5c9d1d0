import { Type } from 'typebox';
import { amount, flag, type Infer, text } from './parts.ts';

/**
 * The reason of a primary that stops before the archive has its last transactions. It also begins
 * the termination message of its container.
 */
export const ARCHIVE_INCOMPLETE = 'ArchiveIncomplete';
/** A file with the same message, which stays on the member's volume until its next start. */
export const ARCHIVE_INCOMPLETE_FILE = 'agent/archive-incomplete.txt';

/** What the last listing of the store has found. Times are Unix milliseconds. */
export interface StoreCheck {
  readonly atMs: number;
  /** `consistentAt` of the oldest and the newest backup that is complete and has not failed. */
  readonly backups?: { readonly fromMs: number; readonly toMs: number };
  /** Every segment has been looked for since this time. */
  readonly archiveAtMs?: number;
}

/** A period of which every moment can be restored, in Unix milliseconds. */
const windowSchema = Type.Object({ fromMs: amount, toMs: amount });
export type ArchiveWindow = Infer<typeof windowSchema>;

/** Transactions of a replaced timeline that the cluster lacks, and the command that restores them. */
const laterWritesSchema = Type.Object({
  timeline: text,
  transactions: amount,
  untilMs: amount,
  command: text,
});
export type LaterWrites = Infer<typeof laterWritesSchema>;

/** What the primary reports about the binlog archive. GTID sets are texts. */
export const archiveReportSchema = Type.Object({
  /** What the store has in segments, or in backups instead. Members may purge it (B5). */
  archived: text,
  /** Settled transactions that the archiver has passed and the store lacks. */
  missing: text,
  /** The time since the archive last had every acknowledged transaction. */
  lagMs: amount,
  /** Oldest first. Absent until the archiver has read the store. */
  windows: Type.Optional(Type.Array(windowSchema)),
  /**
   * `NoBackup`, `ArchiveGap` or `Upgraded`: new transactions cannot be restored without another
   * backup.
   */
  backupNeeded: Type.Optional(text),
  problem: Type.Optional(Type.Object({ reason: text, message: text })),
  check: Type.Optional(
    Type.Object({
      location: text,
      atMs: amount,
      backups: Type.Optional(Type.Object({ fromMs: amount, toMs: amount })),
      archiveAtMs: Type.Optional(amount),
    }),
  ),
  laterWrites: Type.Optional(Type.Array(laterWritesSchema)),
  refusesDeletes: Type.Optional(flag),
  /** The bucket is versioned, so a delete frees no space. */
  keepsVersions: Type.Optional(flag),
});
export type ArchiveReport = Infer<typeof archiveReportSchema>;
