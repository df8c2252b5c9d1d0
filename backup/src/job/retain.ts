import { type JobResult, type Retention, timelineFolder } from '@radondb/api/backup';
import { deleteSegmentsWithin } from '../archiver/catalog.ts';
import { listBackups } from '../backups/catalog.ts';
import { planRetention } from '../backups/retention-plan.ts';
import { removeBackup } from './delete-backup.ts';
import { failureOf } from './failure.ts';
import type { Job } from './job.ts';

/** The `retain` task. What cannot be deleted is reported, and the rest is still deleted. */
export async function retain(
  job: Job,
  rules: Retention,
): Promise<NonNullable<JobResult['retention']>> {
  const { store, timeline, signal } = job;
  job.report({ phase: 'Deleting', message: 'Deleting expired backups and binary logs' });
  const errors: unknown[] = [];
  const deleted: string[] = [];
  const plan = planRetention(await listBackups(store, timeline, { signal }), rules, Date.now());
  for (const id of [...plan.expired, ...plan.abandoned]) {
    try {
      await removeBackup(job, id);
      if (plan.expired.includes(id)) deleted.push(id);
    } catch (error) {
      signal.throwIfAborted();
      errors.push(error);
    }
  }
  // A restore may have begun meanwhile, so the archive is pruned by a new listing.
  const catalog = await listBackups(store, timeline, { signal });
  const { covered } = planRetention(catalog, rules, Date.now());
  if (covered !== null) {
    await deleteSegmentsWithin(store, timelineFolder(timeline), covered, { signal }).catch(
      (error: unknown) => errors.push(error),
    );
  }
  signal.throwIfAborted();
  const [oldest] = [...catalog.backups.map(({ manifest }) => manifest), ...catalog.unusable]
    .map(({ id }) => id)
    .filter((id) => !rules.exempt?.includes(id))
    .toSorted();
  return {
    deleted,
    ...(oldest !== undefined && { oldest }),
    ...(errors.length > 0 && { problem: failureOf(errors[0]) }),
  };
}
