/** Errors of requests to a peer. */
import type { ApiError } from '@radondb/api';

/**
 * There was no response: the connection was refused or broke, TLS failed, or the request timed out.
 */
export class PeerUnreachableError extends Error {
  readonly code = 'PEER_UNREACHABLE';
  readonly peer: string;
  /** Whether the host refused the connection, which means that the agent is not running. */
  readonly refused: boolean;
  /** A system error code such as ECONNRESET, or TIMEOUT. */
  readonly reason: string;

  constructor(peer: string, reason: string, cause?: unknown) {
    super(`${peer} does not answer: ${reason}`, { cause });
    this.name = 'PeerUnreachableError';
    this.peer = peer;
    this.reason = reason;
    this.refused = reason === 'ECONNREFUSED';
  }
}

/** The peer returned an error, with its `code` and `details`, or an invalid body (BAD_ANSWER). */
export class PeerRefusedError extends Error {
  readonly peer: string;
  /** HTTP status. */
  readonly status: number;
  readonly code: string;
  readonly details: readonly string[];
  /** The peer's own message. */
  readonly explanation: string;

  constructor(
    peer: string,
    status: number,
    answer: Pick<ApiError, 'code' | 'message' | 'details'>,
  ) {
    super(`${peer} refused: ${answer.message}`);
    this.name = 'PeerRefusedError';
    this.peer = peer;
    this.status = status;
    this.code = answer.code;
    this.details = answer.details;
    this.explanation = answer.message;
  }
}
