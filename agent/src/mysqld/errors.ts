/** Going on would break an invariant: a setting does not read back as set, or a relay log would be dropped. Fence, and say so. */
export class UnsafeServerError extends Error {
  readonly code = 'UNSAFE_SERVER';

  constructor(what: string) {
    super(what);
    this.name = 'UnsafeServerError';
  }
}

/** The files of a running mysqld were asked for, or a start of one that runs. A mistake of the caller. */
export class MysqldStateError extends Error {
  readonly code = 'MYSQLD_STATE';

  constructor(what: string) {
    super(what);
    this.name = 'MysqldStateError';
  }
}

/** A binlog was cut and the start on it did not undo exactly what was cut off: this data must be replaced by a clone. mysqld is down. */
export class RewindFailedError extends Error {
  readonly code = 'REWIND_FAILED';

  constructor(what: string) {
    super(what);
    this.name = 'RewindFailedError';
  }
}
