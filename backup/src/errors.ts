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

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The `code` of an error, such as ENOENT, or an empty string. */
export function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : '';
}

/** A size for a message, such as `1.5 GiB`. */
export function formatBytes(bytes: number): string {
  const [size, unit] = bytes >= 1024 ** 3 ? [1024 ** 3, 'GiB'] : [1024 ** 2, 'MiB'];
  return `${(bytes / size).toFixed(1)} ${unit}`;
}
