/** Describes the progress and the result of a restore. */

import { formatBytes } from '../quantity.ts';
import type { RestoreStatus } from '../v1/restore.ts';
import type { Restored, RestoreProgress } from '../v1/restore-status.ts';

/** In a new cluster, the restored data counts as the result of this epoch, and the next one opens first. */
export const RESTORED_EPOCH = 1;
export const STORE_EMPTY = 'StoreEmpty';

/** Such as `Downloading: 120.0 MiB of 480.0 MiB, 36 s left`. */
export function describeRestoreProgress(progress: RestoreProgress | undefined): string {
  if (progress === undefined) return 'Starting';
  const { step, bytesDone, bytesTotal, secondsLeft } = progress;
  if (bytesTotal === 0) return step;
  const done = `${step}: ${formatBytes(bytesDone)} of ${formatBytes(bytesTotal)}`;
  if (secondsLeft === undefined) return done;
  return `${done}, ${secondsLeft < 120 ? `${secondsLeft} s` : `${Math.round(secondsLeft / 60)} min`} left`;
}

export function describeRestored(restored: Restored | undefined): string {
  if (restored === undefined) return 'The data is restored.';
  const { backup, transactions, time, preparedXa, events, accounts, lockedAccounts } = restored;
  const sentences = [
    `Restored backup ${backup} and ${transactions} archived transactions, up to ${time}.`,
  ];
  if (preparedXa.length > 0)
    sentences.push(
      `Prepared XA transactions hold locks until you commit or roll them back: ${preparedXa.join('; ')}.`,
    );
  if (events.length > 0)
    sentences.push(`These scheduled events run unless they are held: ${events.join(', ')}.`);
  if (accounts !== undefined)
    sentences.push(
      `These accounts keep their restored passwords unless a MysqlUser takes them over: ${accounts.join(', ')}. An account whose MysqlUser no longer exists is locked until then.`,
    );
  if (lockedAccounts !== undefined)
    sentences.push(
      `These accounts were deleted or got a new password after that point, and are locked: ${lockedAccounts.join(', ')}.`,
    );
  return [...sentences, ...(restored.warnings ?? [])].join(' ');
}

/** Whether the restore has ended, and no member keeps staged data or an undo copy for it. */
export function isFinished(status: Pick<RestoreStatus, 'phase'> | undefined): boolean {
  return status?.phase === 'Confirmed' || status?.phase === 'Undone' || status?.phase === 'Failed';
}
