/** Continuing would violate an invariant. The caller must fence the server and report it. */
export class UnsafeServerError extends Error {
  override readonly name = 'UnsafeServerError';
  readonly code = 'UNSAFE_SERVER';
}

/** The operation is not possible in the current state of mysqld or its data directory. */
export class MysqldStateError extends Error {
  override readonly name = 'MysqldStateError';
  readonly code = 'MYSQLD_STATE';
}

/** Recovery did not roll back exactly what was truncated. mysqld is down and must be cloned. */
export class RewindFailedError extends Error {
  override readonly name = 'RewindFailedError';
  readonly code = 'REWIND_FAILED';
}
