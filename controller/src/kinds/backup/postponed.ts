/** A verification or proof stops for a backup, and later continues from its journal. Pure. */
import type { ConditionDraft } from '@radondb/api/status';
import { type BackupStatus, SCHEDULE_LABEL } from '@radondb/api/v1';
import type { StoredBackup } from '../stored-backups.ts';
import { BACKUP_REASONS as R } from './reasons.ts';

/** A verification may always run for this long, so a small database never postpones one. */
export const GRACE_SECONDS = 60;
/** An older backup keeps no priority, because its verification has more to replay every day. */
const CANDIDATES = 3;

export function secondsOfJob({ job }: BackupStatus, nowMs: number): number {
  return Math.max(0, Math.round((nowMs - Date.parse(job?.startedAt ?? '')) / 1_000)) || 0;
}

/** Work that is well under way goes before that of the newest Backup, or none might ever finish. */
export function firstInLine(waiting: readonly StoredBackup[]): StoredBackup | undefined {
  const isUnderWay = (it: StoredBackup) => (it.status?.postponed?.seconds ?? 0) > 2 * GRACE_SECONDS;
  return waiting.slice(-CANDIDATES).find(isUnderWay) ?? waiting.at(-1);
}

/** Whether backups follow each other so closely that none of the latest has been verified. */
export function isNeverVerified(all: readonly StoredBackup[]): boolean {
  const stored = all.filter(({ spec, status }) => spec.verify !== false && status?.id);
  const latest = stored.slice(-CANDIDATES - 1).map(({ status }) => status);
  return (
    latest.length > CANDIDATES &&
    latest.every((it) => it?.verification === undefined) &&
    latest.some((it) => it?.postponed !== undefined)
  );
}

/** The condition exists while a check has had to stop, and the next scheduled backup has started. */
export function checksOnSchedule(all: readonly StoredBackup[], proves: boolean): ConditionDraft[] {
  const tasks: unknown[] = proves ? ['verify', 'prove'] : ['verify'];
  const late = all.slice(-CANDIDATES).find(({ status }) => tasks.includes(status?.postponed?.task));
  const { postponed, startedAt = '', completedAt } = late?.status ?? {};
  const next = all.find(
    (it) => it.metadata.labels?.[SCHEDULE_LABEL] && (it.status?.startedAt ?? '') > startedAt,
  );
  if (postponed === undefined || next === undefined) return [];
  const until = (end = ''): number => Math.ceil((Date.parse(end) - Date.parse(startedAt)) / 60_000);
  const what = postponed.task === 'prove' ? 'proof' : 'verification';
  const message = `The ${what} of the Backup ${late?.metadata.name} had to stop after ${Math.ceil(postponed.seconds / 60)} min. That backup took ${until(completedAt)} min, and the next scheduled one started ${until(next.status?.startedAt)} min after its start. Take backups less often, or increase spec.backup.job.resources.`;
  return [{ type: 'ChecksOnSchedule', status: 'False', reason: R.checksBehind, message }];
}
