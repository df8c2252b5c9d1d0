import { parseDurationMs } from '@radondb/api';
import type { Housekeeping } from '@radondb/api/backup';
import { DEFAULT_BACKUP_MAX_AGE } from '@radondb/api/v1';
import { windowMsOf } from '../backups/retention-plan.ts';
import type { Job } from './job.ts';

const DAY_MS = 24 * 3_600_000;

/** The start of the window is restored from a backup that is up to one interval older. */
export async function describeShortLock(
  { store, signal }: Job,
  { policy, spec }: Housekeeping,
): Promise<string | undefined> {
  if (policy === undefined) return undefined;
  const intervalMs = parseDurationMs(spec?.backup?.maxAge ?? DEFAULT_BACKUP_MAX_AGE);
  const needed = Math.ceil((windowMsOf(policy) + intervalMs) / DAY_MS);
  const days = await store.lockDays?.({ signal });
  if (days === undefined || days >= needed) return undefined;
  return `The bucket locks objects for ${days} day(s), which does not protect the whole recovery window. Lock them for ${needed} days, which is the window plus spec.backup.maxAge`;
}
