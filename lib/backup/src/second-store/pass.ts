import type { Housekeeping } from '@radondb/api/backup';
import type { Job } from '../job/job.ts';
import type { Store } from '../store/store.ts';

export interface CopyOrder extends Pick<Housekeeping, 'spec' | 'recipients' | 'replaces'> {
  /** The first store. It is only read. */
  readonly source: Store;
  /** The retention of the second store. */
  readonly windowMs: number;
  /** No segment waits for its merge, and backups that were found damaged are read again. */
  readonly isComplete?: boolean | undefined;
  /** While backups are transferred, the archive is copied again whenever this resolves. */
  readonly pause?: ((signal: AbortSignal) => Promise<void>) | undefined;
}

/** One run for one timeline. `store` is the second store. */
export interface Pass extends Job, CopyOrder {
  /** What all timelines of the run have transferred. */
  readonly moved: { backups: number; segments: number; bytes: number };
}
