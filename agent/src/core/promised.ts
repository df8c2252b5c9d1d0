import type { GtidSet } from '@radondb/api';

/** A promise with its sets parsed: what one member holds, read after it was fenced. */
export interface Promised {
  readonly member: string;
  readonly content: GtidSet;
  readonly executed: GtidSet;
  readonly purged: GtidSet;
  readonly uuid: string;
  /** I8: everything that it ever acknowledged is still on its disk. */
  readonly whole: boolean;
  /** The epoch this very disk was primary of, not cloned or wiped since. */
  readonly lastPrimaryEpoch: number | null;
  /** False when it cannot serve (no disk space, its mysqld does not start). */
  readonly candidate: boolean;
  /** Its mysqld is up: promoting it takes no start. */
  readonly live: boolean;
  readonly priority: number;
  /** The estimated time to apply `content` − `executed`. Absent: unknown. */
  readonly catchUpMs?: number;
  /** The MySQL series of its mysqld. Absent: unknown. */
  readonly series?: string;
}
