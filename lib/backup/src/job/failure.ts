import type { JobFailureReason } from '@radondb/api/backup';
import { codeOf, messageOf } from '@radondb/runtime';
import { BackupError } from '../errors.ts';

const REASONS: Readonly<Record<string, JobFailureReason>> = {
  STORE_NOT_FOUND: 'BackupDamaged',
  STORE_MISCONFIGURED: 'StoreMisconfigured',
  STORE_CREDENTIALS: 'StoreCredentialsRejected',
  STORE_DENIED: 'StoreAccessDenied',
  STORE_FULL: 'StoreFull',
  STORE_UNAVAILABLE: 'StoreUnavailable',
  MYSQLD_KILLED: 'Interrupted',
  ENOSPC: 'VolumeTooSmall',
};
/** Two messages and 50 IDs fit in a termination message. */
const MESSAGE_BYTES = 700;

export function failureOf(error: unknown): { reason: JobFailureReason; message: string } {
  const reason = error instanceof BackupError ? error.code : REASONS[codeOf(error)];
  return { reason: reason ?? 'JobFailed', message: shortened(messageOf(error)) };
}

/** Whether the next Job can continue the transfer, so that its files must stay. */
export function mayContinue(error: unknown, signal: AbortSignal): boolean {
  return (
    signal.aborted ||
    ['STORE_UNAVAILABLE', 'ClusterUnavailable', 'MYSQLD_KILLED'].includes(codeOf(error))
  );
}

/** The Job's log has the whole text. */
export function shortened(message: string): string {
  const bytes = Buffer.from(message.replaceAll(/\s+/g, ' '));
  if (bytes.length <= MESSAGE_BYTES) return bytes.toString();
  return `${bytes.subarray(0, MESSAGE_BYTES / 2).toString()} ... ${bytes.subarray(-MESSAGE_BYTES / 2).toString()}`;
}
