/** Talks to the agents' HTTPS API, as an operator: the certificate of the cluster's own CA says so, on both sides. */
import type { IncomingMessage } from 'node:http';
import { type Agent, request } from 'node:https';
import { MEMBER_PORTS, parseApiError } from '@radondb/api';
import { type AgentCall, type AgentClient, createAgentClient } from '@radondb/api/agent-protocol';
import { MemberConnections } from './connections.ts';
import type { MemberTarget } from './member-target.ts';

export type { MemberTarget, OperatorIdentity } from './member-target.ts';

export interface MemberCallOptions {
  readonly signal: AbortSignal;
  /** For connection, request and answer together. */
  readonly timeoutMs: number;
}

/** Methods reject with MemberError, ProtocolError (the answer is not what the protocol says) or the signal's reason. */
export interface MemberClient
  extends AgentClient<'operator', MemberTarget, [options: MemberCallOptions]> {
  /** Drops every connection. */
  close(): void;
}

/** The member did not answer, or said no; the message says which, in its own words. */
export class MemberError extends Error {
  override readonly name = 'MemberError';
  /** The agent's code, as in REFUSED; UNREACHABLE when there was no answer. */
  readonly code: string;
  /** The agent's; of NOT_PRIMARY the primary's name, where it is known. */
  readonly details: readonly string[];

  constructor(message: string, code: string, cause?: unknown, details: readonly string[] = []) {
    super(message, { cause });
    this.code = code;
    this.details = details;
  }
}

/** Longest answer that is read. Bytes. */
const ANSWER_LIMIT = 16 * 1024 * 1024;
export function createMemberClient(): MemberClient {
  const connections = new MemberConnections();
  const send = async (target: MemberTarget, what: AgentCall, options: MemberCallOptions) =>
    await connections.with(target, (agent) => call(agent, target, { ...what, ...options }));
  return { ...createAgentClient('operator', send), close: () => connections.close() };
}

async function call(
  agent: Agent,
  target: MemberTarget,
  options: AgentCall & MemberCallOptions,
): Promise<unknown> {
  const { method, path, body, signal, timeoutMs } = options;
  signal.throwIfAborted();
  const payload = body === undefined ? undefined : Buffer.from(JSON.stringify(body));
  // Of its own, and over with the call: AbortSignal.timeout would go on, a hundred a second, and make an error each in the end.
  const until = new AbortController();
  const late = setTimeout(() => until.abort(), timeoutMs);
  const aborted = (): void => until.abort();
  signal.addEventListener('abort', aborted, { once: true });
  const to = { host: target.host, port: target.port ?? MEMBER_PORTS.api, signal: until.signal };
  try {
    return await new Promise((resolve, reject) => {
      const outgoing = request(
        {
          ...{ agent, method, path, ...to },
          ...(payload === undefined
            ? {}
            : {
                headers: { 'content-type': 'application/json', 'content-length': payload.length },
              }),
        },
        (response) => {
          readAnswer(target, response).then(resolve, reject);
        },
      );
      outgoing.on('error', reject);
      outgoing.end(payload);
    });
  } catch (error) {
    if (signal.aborted) throw signal.reason;
    if (error instanceof MemberError) throw error;
    const why = until.signal.aborted ? `no answer within ${timeoutMs} ms` : String(error);
    throw new MemberError(`${target.member} does not answer: ${why}`, 'UNREACHABLE', error);
  } finally {
    clearTimeout(late);
    signal.removeEventListener('abort', aborted);
  }
}

async function readAnswer({ member }: MemberTarget, response: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response) {
    size += chunk.length;
    if (size > ANSWER_LIMIT) throw new MemberError(`${member} answers without end`, 'BAD_ANSWER');
    chunks.push(chunk);
  }
  const text = Buffer.concat(chunks).toString('utf8');
  const status = response.statusCode ?? 0;
  const value = parseJson(text);
  if (status === 204 || (status >= 200 && status < 300 && value !== undefined)) return value;
  try {
    const { code, message, details } = parseApiError(value);
    const more = details.length === 0 ? '' : ` (${details.join('; ')})`;
    throw new MemberError(`${member}: ${message}${more}`, code, undefined, details);
  } catch (error) {
    if (error instanceof MemberError) throw error;
    throw new MemberError(`${member} answers with HTTP status ${status}`, 'BAD_ANSWER', error);
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
