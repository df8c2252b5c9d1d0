import { Type } from 'typebox';
import { amount, flag, text } from './parts.ts';

/** A period of which every moment can be restored, in Unix milliseconds. */
export interface ArchiveWindow {
  readonly fromMs: number;
  readonly toMs: number;
}

/** What the primary reports about the binlog archive. GTID sets are texts. */
export interface ArchiveReport {
  /** What the store has in segments, or in backups instead. Members may purge it (B5). */
  readonly archived: string;
  /** Settled transactions that the archiver has passed and the store lacks. */
  readonly missing: string;
  /** The time since the archive last had every acknowledged transaction. */
  readonly lagMs: number;
  /** Oldest first. Absent until the archiver has read the store. */
  readonly windows?: readonly ArchiveWindow[];
  /** `NoBackup` or `ArchiveGap`: new transactions cannot be restored without another backup. */
  readonly backupNeeded?: string;
  readonly problem?: { readonly reason: string; readonly message: string };
  readonly refusesDeletes?: boolean;
  /** The bucket is versioned, so a delete frees no space. */
  readonly keepsVersions?: boolean;
}

export const archiveReportSchema = Type.Object({
  archived: text,
  missing: text,
  lagMs: amount,
  windows: Type.Optional(Type.Array(Type.Object({ fromMs: amount, toMs: amount }))),
  backupNeeded: Type.Optional(text),
  problem: Type.Optional(Type.Object({ reason: text, message: text })),
  refusesDeletes: Type.Optional(flag),
  keepsVersions: Type.Optional(flag),
});
