import type { GtidSet } from '@radondb/api';

/** A promise with parsed GTID sets: a member's content, read after it was fenced. */
export interface Promised {
  readonly member: string;
  readonly content: GtidSet;
  readonly executed: GtidSet;
  readonly purged: GtidSet;
  readonly uuid: string;
  /** I8: everything that it ever acknowledged is still on its disk. */
  readonly whole: boolean;
  /** The last epoch in which this disk was primary; null after a clone or a wipe. */
  readonly lastPrimaryEpoch: number | null;
  /** False if it cannot be promoted, for example because its mysqld does not start. */
  readonly candidate: boolean;
  /** Its mysqld is running, so a promotion needs no restart. */
  readonly live: boolean;
  readonly priority: number;
  /** The estimated time to apply `content` − `executed`. Absent: unknown. */
  readonly catchUpMs?: number;
  /** The estimated time to start its mysqld. Absent: `RESTART_MS`. */
  readonly restartMs?: number;
  readonly hasCrashedTwice?: boolean;
  readonly hasSlowDisk?: boolean;
  /** The MySQL series of its mysqld. Absent: unknown. */
  readonly series?: string;
}
