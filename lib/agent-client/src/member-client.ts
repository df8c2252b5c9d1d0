import { MEMBER_PORTS } from '@radondb/api';
import { type AgentCall, type AgentClient, createAgentClient } from '@radondb/api/agent-protocol';
import { MemberConnections } from './connections.ts';
import type { MemberTarget } from './member-target.ts';
import { PeerRefusedError, PeerUnreachableError } from './peer-errors.ts';
import { sendToPeer } from './peer-request.ts';

export type { MemberTarget, OperatorIdentity } from './member-target.ts';

export interface MemberCallOptions {
  readonly signal: AbortSignal;
  /** Covers connecting, the request and the response. */
  readonly timeoutMs: number;
}

/** Methods reject with MemberError, ProtocolError (an invalid response) or the signal's reason. */
export interface MemberClient
  extends AgentClient<'operator', MemberTarget, [options: MemberCallOptions]> {
  /** Drops every connection. */
  close(): void;
}

/** The member is unreachable or returned an error. The message includes the agent's own. */
export class MemberError extends Error {
  override readonly name = 'MemberError';
  /** The agent's error code, such as REFUSED, or UNREACHABLE if there was no response. */
  readonly code: string;
  /** The agent's error details. For NOT_PRIMARY, they name the primary if it is known. */
  readonly details: readonly string[];

  constructor(message: string, code: string, cause?: unknown, details: readonly string[] = []) {
    super(message, { cause });
    this.code = code;
    this.details = details;
  }
}

export function createMemberClient(): MemberClient {
  const connections = new MemberConnections();
  const send = (target: MemberTarget, call: AgentCall, options: MemberCallOptions) =>
    connections.with(target, async (agent) => {
      const { member, host, port = MEMBER_PORTS.api } = target;
      const peer = { name: member, host, apiPort: port };
      try {
        // An operator's call is never sent twice: the caller observes the member again instead.
        return await sendToPeer({ ...call, ...options, agent, peer, idempotent: false });
      } catch (error) {
        options.signal.throwIfAborted();
        throw memberError(member, error, options.timeoutMs);
      }
    });
  return { ...createAgentClient('operator', send), close: () => connections.close() };
}

function memberError(member: string, error: unknown, timeoutMs: number): MemberError {
  if (error instanceof PeerRefusedError) {
    const { code, status, explanation, details } = error;
    if (code === 'BAD_ANSWER')
      return new MemberError(`${member} answers with HTTP status ${status}`, code, error);
    const extra = details.filter((it) => !explanation.includes(it));
    const more = extra.length === 0 ? '' : ` (${extra.join('; ')})`;
    return new MemberError(`${member}: ${explanation}${more}`, code, undefined, details);
  }
  const { reason = '', cause = error } = error instanceof PeerUnreachableError ? error : {};
  if (reason === 'ANSWER_TOO_LARGE')
    return new MemberError(`${member} sent a response that is too large`, 'BAD_ANSWER');
  const why = reason === 'TIMEOUT' ? `no answer within ${timeoutMs} ms` : String(cause);
  return new MemberError(`${member} does not answer: ${why}`, 'UNREACHABLE', cause);
}
