/** Talks to the agents' HTTPS API, as an operator: the certificate of the cluster's own CA says so, on both sides. */
import type { IncomingMessage } from 'node:http';
import { type Agent, request } from 'node:https';
import {
  type AccountsAnswer,
  type AccountsRequest,
  type MemberReport,
  parseAccountsAnswer,
  parseApiError,
  parseMemberReport,
  parseSwitchoverAnswer,
  type SwitchoverAnswer,
  type SwitchoverRequest,
} from '@radondb/api';
import type { ConfigureRequest } from '@radondb/api/agent-protocol/configure';
import type { FenceRequest } from '@radondb/api/agent-protocol/fence';
import type { MembersRequest } from '@radondb/api/agent-protocol/members';
import type { RebuildRequest } from '@radondb/api/agent-protocol/rebuild';
import { MEMBER_PORTS } from '@radondb/api/cluster-config';
import { MemberConnections } from './connections.ts';

/** PEM texts: whom to trust, and who we are to this cluster. */
export interface OperatorIdentity {
  readonly ca: string;
  readonly certificate: string;
  readonly key: string;
}

/** A member and where it can be reached: its pod's address, which needs no DNS. */
export interface MemberTarget {
  /** Pod name: its certificate has to say `member/<name>`. */
  readonly member: string;
  /** `namespace/name` of its cluster. */
  readonly cluster: string;
  readonly host: string;
  readonly identity: OperatorIdentity;
}

export interface MemberCallOptions {
  readonly signal: AbortSignal;
  /** For connection, request and answer together. */
  readonly timeoutMs: number;
}

/** Methods reject with MemberError, ProtocolError (the answer is not what the protocol says) or the signal's reason. */
export interface MemberClient {
  status(target: MemberTarget, options: MemberCallOptions): Promise<MemberReport>;
  switchover(
    target: MemberTarget,
    order: SwitchoverRequest,
    options: MemberCallOptions,
  ): Promise<SwitchoverAnswer>;
  /** Accounts and schemas; the open primary only, others answer NOT_PRIMARY with its name in `details`. */
  accounts(
    target: MemberTarget,
    order: AccountsRequest,
    options: MemberCallOptions,
  ): Promise<AccountsAnswer>;
  /** Settings that need no restart. */
  configure(
    target: MemberTarget,
    request: ConfigureRequest,
    options: MemberCallOptions,
  ): Promise<void>;
  /** Who should vote. */
  setMembers(
    target: MemberTarget,
    request: MembersRequest,
    options: MemberCallOptions,
  ): Promise<void>;
  /** Keeps clients out of a replica, or lets them in. */
  fence(target: MemberTarget, request: FenceRequest, options: MemberCallOptions): Promise<void>;
  /** Replaces a replica's data by a clone of the primary's: the answer says that it is begun, the reports what comes of it. */
  rebuild(target: MemberTarget, request: RebuildRequest, options: MemberCallOptions): Promise<void>;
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
  const ask = async (target: MemberTarget, what: Call): Promise<unknown> =>
    await connections.with(target, async (agent) => await call(agent, target, what));
  return {
    status: async (target, options) =>
      parseMemberReport(await ask(target, { method: 'GET', path: '/v1/status', ...options })),
    switchover: async (target, order, options) =>
      parseSwitchoverAnswer(
        await ask(target, {
          ...{ method: 'POST', path: '/v1/switchover', body: order },
          ...options,
        }),
      ),
    accounts: async (target, order, options) =>
      parseAccountsAnswer(
        await ask(target, {
          ...{ method: 'POST', path: '/v1/accounts', body: order },
          ...options,
        }),
      ),
    configure: async (target, request, options) => {
      await ask(target, {
        ...{ method: 'POST', path: '/v1/configure', body: request },
        ...options,
      });
    },
    setMembers: async (target, request, options) => {
      await ask(target, {
        ...{ method: 'POST', path: '/v1/members', body: request },
        ...options,
      });
    },
    fence: async (target, request, options) => {
      await ask(target, {
        ...{ method: 'POST', path: '/v1/fence', body: request },
        ...options,
      });
    },
    rebuild: async (target, request, options) => {
      await ask(target, {
        ...{ method: 'POST', path: '/v1/rebuild', body: request },
        ...options,
      });
    },
    close: () => connections.close(),
  };
}

interface Call extends MemberCallOptions {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly body?: object;
}

async function call(agent: Agent, target: MemberTarget, options: Call): Promise<unknown> {
  const { method, path, body, signal, timeoutMs } = options;
  signal.throwIfAborted();
  const payload = body === undefined ? undefined : Buffer.from(JSON.stringify(body));
  // Of its own, and over with the call: AbortSignal.timeout would go on, a hundred a second, and make an error each in the end.
  const until = new AbortController();
  const late = setTimeout(() => until.abort(), timeoutMs);
  const aborted = (): void => until.abort();
  signal.addEventListener('abort', aborted, { once: true });
  const to = { host: target.host, port: MEMBER_PORTS.api, signal: until.signal };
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
