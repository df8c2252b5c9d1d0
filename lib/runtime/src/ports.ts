/** Fields first, then a constant message: pino's order. */
export interface Logger {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

/** Monotonic milliseconds for intervals, unix milliseconds for people. */
export interface Clock {
  monotonicMs(): number;
  unixMs(): number;
}
