/** Continuing would violate an invariant. The caller must fence the server and report it. */
export class UnsafeServerError extends Error {
  readonly code = 'UNSAFE_SERVER';

  constructor(what: string) {
    super(what);
    this.name = 'UnsafeServerError';
  }
}

/** The operation is not possible in the current state of mysqld or its data directory. */
export class MysqldStateError extends Error {
  readonly code = 'MYSQLD_STATE';

  constructor(what: string) {
    super(what);
    this.name = 'MysqldStateError';
  }
}

/** Recovery did not roll back exactly what was truncated. mysqld is down and must be cloned. */
export class RewindFailedError extends Error {
  readonly code = 'REWIND_FAILED';

  constructor(what: string) {
    super(what);
    this.name = 'RewindFailedError';
  }
}
