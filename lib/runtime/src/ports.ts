/**
 * Fields first, then a constant message: pino's order. Fields never hold a secret, a packet or a
 * query.
 */
export interface EventLog {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
}

export interface Logger extends EventLog {
  error(fields: object, message: string): void;
}

/** Monotonic milliseconds for intervals, unix milliseconds for people. */
export interface Clock {
  monotonicMs(): number;
  unixMs(): number;
}
