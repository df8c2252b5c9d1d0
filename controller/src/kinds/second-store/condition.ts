/** The condition BackupCopied. Pure. */
import { formatBytes } from '@radondb/api';
import type { ConditionDraft } from '@radondb/api/status';
import type { BackupCopyStatus } from '@radondb/api/v1';
import { sentence } from '../backup/conditions.ts';
import { inCurrentTimeline } from '../backup/protection.ts';
import { isSnapshot } from '../stored-backups.ts';
import type { CopyObservation } from './plan.ts';

const WITHIN_MS = 15 * 60_000;

/** A failed Job gives the condition its own reason. */
export const COPY_REASONS = Object.freeze({
  copied: 'Copied',
  pending: 'CopyPending',
  behind: 'CopyBehind',
});

export function backupCopied(
  seen: CopyObservation,
  { copiedUntil, lastRun }: BackupCopyStatus,
): ConditionDraft {
  const hasSnapshots = inCurrentTimeline(seen.cluster, seen.backups).some(isSnapshot);
  const draft = (reason: string, summary: string): ConditionDraft => ({
    type: 'BackupCopied',
    status: reason === COPY_REASONS.copied ? 'True' : 'False',
    reason,
    message: [
      summary,
      lastRun?.message && sentence(lastRun.message),
      hasSnapshots && 'Backups that are volume snapshots cannot be copied.',
      activityOf(seen, reason !== COPY_REASONS.copied),
    ]
      .filter(Boolean)
      .join(' '),
  });
  if (copiedUntil === undefined)
    return draft(
      lastRun?.reason ?? COPY_REASONS.pending,
      'The second store is not up to date yet.',
    );
  const state = `The second store has what the first had at ${copiedUntil}`;
  if (lastRun?.reason !== undefined) return draft(lastRun.reason, `${state}.`);
  return Math.abs(seen.nowMs - Date.parse(copiedUntil)) <= WITHIN_MS
    ? draft(COPY_REASONS.copied, `${state}.`)
    : draft(COPY_REASONS.behind, `${state}, and is more than 15 minutes behind.`);
}

function activityOf({ cluster, job }: CopyObservation, isAwaited: boolean): string {
  if (cluster.spec.paused) return 'No copy starts while the cluster is paused.';
  if (job === undefined && isAwaited) return 'If no Job starts, see the events of the cluster.';
  if (job?.state.state === 'starting' && isAwaited) return sentence(job.state.why);
  const progress = job?.state.state === 'running' ? job.state.progress : undefined;
  const { message, bytesDone = 0, bytesTotal } = progress ?? {};
  if (message === undefined) return '';
  if (bytesTotal === undefined) return isAwaited ? sentence(message) : '';
  return `${message}: ${formatBytes(bytesDone)} of ${formatBytes(bytesTotal)}.`;
}
