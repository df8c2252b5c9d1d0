import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { amount, count, flag, text, textOrNull } from './parts.ts';
import { refusing } from './protocol-error.ts';

/** Hand the primaryship over, planned. */
export interface SwitchoverRequest {
  /** The member to become primary; null: the best one. */
  readonly to: string | null;
  /** Milliseconds after which it is given up and taken back. */
  readonly timeoutMs: number;
  /** The new primary may run a newer MySQL series, which makes an upgrade irreversible. */
  readonly allowsNewerSeries?: boolean;
}

/** `POST /v1/applied`, from a primary to the member that is to take over: answered when that has applied all of it, or with an error when time is up. */
export interface AppliedRequest {
  /** GTID set of the primary. */
  readonly executed: string;
  readonly timeoutMs: number;
  /** It takes over next: whatever can be prepared while clients still write is prepared. Absent: it does not, or not yet. */
  readonly isNext?: boolean;
}

/** It is done. */
export interface SwitchoverAnswer {
  readonly from: string;
  readonly to: string;
  readonly epoch: number;
  /** Milliseconds without writes: since clients were told to leave. */
  readonly writesShutMs: number;
}

/** The body of every HTTP answer that is an error. */
export interface ApiError {
  /** Stable; for programs. */
  readonly code: string;
  /** For people; says what to do. */
  readonly message: string;
  readonly details: readonly string[];
}

const timeoutMs = Type.Number({
  exclusiveMinimum: 0,
  'x-radondb-message': 'must be more than 0 milliseconds',
});

const switchoverRequestSchema = Type.Object({
  to: textOrNull,
  timeoutMs,
  allowsNewerSeries: Type.Optional(flag),
});

const appliedRequestSchema = Type.Object({
  executed: text,
  timeoutMs,
  isNext: Type.Optional(flag),
});

const switchoverAnswerSchema = Type.Object({
  from: text,
  to: text,
  epoch: count,
  writesShutMs: amount,
});

const apiErrorSchema = Type.Object({ code: text, message: text, details: Type.Array(text) });

/** @throws ProtocolError listing everything that is wrong. */
export const parseSwitchoverRequest: (value: unknown) => SwitchoverRequest = makeParser(
  switchoverRequestSchema,
  refusing('SwitchoverRequest'),
);

/** @throws ProtocolError listing everything that is wrong. */
export const parseAppliedRequest: (value: unknown) => AppliedRequest = makeParser(
  appliedRequestSchema,
  refusing('AppliedRequest'),
);

/** @throws ProtocolError listing everything that is wrong. */
export const parseSwitchoverAnswer: (value: unknown) => SwitchoverAnswer = makeParser(
  switchoverAnswerSchema,
  refusing('SwitchoverAnswer'),
);

/** @throws ProtocolError listing everything that is wrong. */
export const parseApiError: (value: unknown) => ApiError = makeParser(
  apiErrorSchema,
  refusing('ApiError'),
);
