/**
 * The history cannot be checked, for example because a key was reused. This is a bug in the caller.
 */
export class InvalidHistoryError extends Error {
  override readonly name = 'InvalidHistoryError';
  readonly code = 'INVALID_HISTORY';
}
