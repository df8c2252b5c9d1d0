import { Type } from 'typebox';
import { amount, count, flag, type Infer, text, textOrNull } from './parts.ts';
import { parserOf } from './protocol-error.ts';

const timeoutMs = Type.Number({
  exclusiveMinimum: 0,
  'x-radondb-message': 'must be more than 0 milliseconds',
});

/** `POST /v1/switchover`: a planned change of primary. */
const switchoverRequestSchema = Type.Object({
  /** The member to promote. Null selects the best candidate. */
  to: textOrNull,
  /** After this time, the switchover is canceled and rolled back. */
  timeoutMs,
  /** The new primary may run a newer MySQL series, which makes an upgrade irreversible. */
  allowsNewerSeries: Type.Optional(flag),
});
export type SwitchoverRequest = Infer<typeof switchoverRequestSchema>;

/**
 * `POST /v1/applied`, from the primary to the target of a switchover. The target responds when it
 * has applied `executed`, or with an error after the timeout.
 */
const appliedRequestSchema = Type.Object({
  /** GTID set of the primary. */
  executed: text,
  timeoutMs,
  /** The member is promoted next, and should prepare for that while clients can still write. */
  isNext: Type.Optional(flag),
});
export type AppliedRequest = Infer<typeof appliedRequestSchema>;

/** The result of a completed switchover. */
const switchoverAnswerSchema = Type.Object({
  from: text,
  to: text,
  epoch: count,
  /** The write outage, measured from when the switchover began to pause clients. */
  writesShutMs: amount,
});
export type SwitchoverAnswer = Infer<typeof switchoverAnswerSchema>;

/** The body of every HTTP error response. */
const apiErrorSchema = Type.Object({
  /** Stable and machine-readable. */
  code: text,
  /** Human-readable, including what to do. */
  message: text,
  details: Type.Array(text),
});
export type ApiError = Infer<typeof apiErrorSchema>;

export const parseSwitchoverRequest = parserOf('SwitchoverRequest', switchoverRequestSchema);
export const parseAppliedRequest = parserOf('AppliedRequest', appliedRequestSchema);
export const parseSwitchoverAnswer = parserOf('SwitchoverAnswer', switchoverAnswerSchema);
export const parseApiError = parserOf('ApiError', apiErrorSchema);
