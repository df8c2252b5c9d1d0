import type { JobFailureReason } from '@radondb/api/backup';

/** A backup cannot be taken, read or deleted, for a reason that the user is told. */
export class BackupError extends Error {
  override readonly name = 'BackupError';
  readonly code: JobFailureReason;

  constructor(code: JobFailureReason, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}
