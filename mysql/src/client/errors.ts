/** mysqld did not answer within the deadline, or there is none. What it was asked may still happen. */
export class MysqlUnreachableError extends Error {
  readonly code = 'MYSQL_UNREACHABLE';

  constructor(what: string, options?: ErrorOptions) {
    super(what, options);
    this.name = 'MysqlUnreachableError';
  }
}

/** mysqld answered with an error. Never holds the statement's text: that may contain a password. */
export class MysqlStatementError extends Error {
  readonly code = 'MYSQL_STATEMENT';
  /** MySQL's number, such as 1290. */
  readonly errno: number;

  constructor(what: string, errno: number) {
    super(what);
    this.name = 'MysqlStatementError';
    this.errno = errno;
  }
}

/** Clone's own check before it copies. */
const ER_CLONE_DISK_SPACE = 3873;

/** With the donor's words: what it lacks is not to be had here. */
const ER_CLONE_DONOR = 3862;

const NO_SPACE = /No space left on device|\berrno:? 28\b/i;

/** A donor serves one clone at a time, and reports ER_CLONE_TOO_MANY_CONCURRENT_CLONES to others. */
export function isDonorBusy(error: unknown): boolean {
  const isFromDonor = error instanceof MysqlStatementError && error.errno === ER_CLONE_DONOR;
  return isFromDonor && /\b3634\b/.test(error.message);
}

/** A clone failed; the data that was there before is there still. */
export class CloneError extends Error {
  readonly code = 'CLONE';
  /** There is too little room for another copy beside that data. */
  readonly hasNoRoom: boolean;

  constructor(what: string, options?: ErrorOptions) {
    super(what, options);
    this.name = 'CloneError';
    this.hasNoRoom = isOutOfSpace(options?.cause);
  }
}

function isOutOfSpace(cause: unknown): boolean {
  if (!(cause instanceof Error)) return false;
  if ('code' in cause && cause.code === 'ENOSPC') return true;
  const errno = cause instanceof MysqlStatementError ? cause.errno : null;
  return (
    errno === ER_CLONE_DISK_SPACE || (errno !== ER_CLONE_DONOR && NO_SPACE.test(cause.message))
  );
}
