/** This member does not accept writes. Send the request to the primary. */
export class NotPrimaryError extends Error {
  readonly code = 'NOT_PRIMARY';
  /** The primary's name, where it is known. */
  readonly details: readonly string[];

  constructor(primary: string | null) {
    super(
      primary === null
        ? 'no primary is available: try again later'
        : `this member is not the primary: ask ${primary}`,
    );
    this.name = 'NotPrimaryError';
    this.details = primary === null ? [] : [primary];
  }
}

/** mysqld did not respond in time. The statements may still take effect, and a retry is safe. */
export class AccountsTimeoutError extends Error {
  readonly code = 'TIMEOUT';

  constructor(options?: ErrorOptions) {
    super(
      'the account changes timed out, and some statements may still take effect: try again',
      options,
    );
    this.name = 'AccountsTimeoutError';
  }
}

/**
 * Too few replicas are connected to acknowledge a statement, so it was not sent. A retry is safe.
 */
export class NobodyAcknowledgesError extends Error {
  readonly code = 'TIMEOUT';

  constructor(connected: number, wanted: number) {
    super(
      `${connected} of ${wanted} acknowledging replicas are connected: account changes wait for them, because MySQL blocks all logins while an account statement waits for acknowledgement`,
    );
    this.name = 'NobodyAcknowledgesError';
  }
}

export const READ_ONLY = 1290;
/**
 * Lock wait timeout, deadlock, interrupted query and query timeout. They can occur while an earlier
 * request still waits for acknowledgements.
 */
const TRANSIENT_ERRORS = [1205, 1213, 1317, 3024];

/** Whether a MySQL error is caused by the server's current state, so that a retry may succeed. */
export function isTransient(errno: number): boolean {
  return errno === READ_ONLY || TRANSIENT_ERRORS.includes(errno);
}
