/**
 * Serves `AGENT_ENDPOINTS` to peers and operators. It knows HTTP; the handlers do the work. Serve
 * it with `listenHttps`: every request without a client certificate is refused.
 */

import type { IncomingMessage } from 'node:http';
import { type Caller, callerOf } from '@radondb/agent-client';
import type { ApiError } from '@radondb/api';
import {
  AGENT_ENDPOINTS,
  type AnswerOf,
  type Endpoint,
  type EndpointName,
  type RequestOf,
} from '@radondb/api/agent-protocol';
import type { RouteSource } from '@radondb/proxy';
import type { EventLog } from '@radondb/runtime';
import express, {
  type Express,
  type NextFunction,
  type Request,
  type RequestHandler,
  type Response,
} from 'express';
import { ApiFailureError, describeFailure } from './api-failure.ts';
import { streamRoutes } from './route-stream.ts';

export interface Call {
  readonly caller: Caller;
  /** Aborts when the caller goes away. */
  readonly signal: AbortSignal;
  /** Only the handler of an endpoint that streams writes to it. */
  readonly response: Response;
}

/**
 * An endpoint without a handler is not found. The `code` of a thrown error becomes the status:
 * NOT_LEADER and NOT_PRIMARY 421, REFUSED 409, TIMEOUT 504, any other 500.
 */
export type AgentHandlers = {
  readonly [Name in EndpointName]?: (
    request: RequestOf<Name>,
    call: Call,
  ) => AnswerOf<Name> | Promise<AnswerOf<Name>>;
};

export const BODY_LIMIT_BYTES = 1024 * 1024;

/** Whether a request with a member's certificate comes from that member itself (I15). */
export type MemberCheck = (request: IncomingMessage) => Promise<boolean>;

/** The check itself calls `instance`, and backup Jobs use the certificate of the first member. */
const UNCHECKED: ReadonlySet<string> = new Set<EndpointName>([
  'instance',
  'backupDonor',
  'backupCheck',
]);

/** Returns the app without starting a listener. */
export function createAgentApi(
  handlers: AgentHandlers,
  {
    routes,
    log,
    isMember,
  }: { readonly routes: RouteSource; readonly log?: EventLog; readonly isMember?: MemberCheck },
): Express {
  const app = express();
  app.disable('x-powered-by');
  app.disable('etag');
  const body = express.json({ limit: BODY_LIMIT_BYTES, inflate: false, strict: false });
  const all: AgentHandlers = {
    ...handlers,
    ping: () => {},
    route: (_request, { response }) => streamRoutes(response, routes),
    health: (report, call) => {
      if (report.member !== call.caller.name)
        throw new ApiFailureError(403, 'FORBIDDEN', 'a member may report only its own health');
      return handlers.health?.(report, call);
    },
  };
  for (const [name, endpoint] of Object.entries<Endpoint>(AGENT_ENDPOINTS)) {
    const handler = all[name as EndpointName] as Handler | undefined;
    const steps = [admit(...endpoint.callers)];
    if (isMember && !UNCHECKED.has(name)) steps.push(refuseDuplicates(isMember));
    if (endpoint.request !== undefined) steps.push(body);
    if (handler !== undefined) steps.push(serve(endpoint, handler));
    app[endpoint.method === 'GET' ? 'get' : 'post'](endpoint.path, steps);
  }
  app.use(admit('member', 'operator'), (request) => {
    throw new ApiFailureError(404, 'NOT_FOUND', `no ${request.method} endpoint at this path`);
  });
  app.use(answerFailure(log));
  return app;
}

type Handler = (request: object | undefined, call: Call) => unknown;

function serve(endpoint: Endpoint, handler: Handler): RequestHandler {
  return async (request, response) => {
    const call = { caller: requireCaller(request), signal: goneSignal(response), response };
    const answer = await handler(endpoint.request?.(request.body), call);
    if (endpoint.streams) return;
    if (endpoint.answer === undefined) response.status(204).end();
    else response.json(answer);
  };
}

/** Rejects all other callers before the body is read. */
function admit(...kinds: readonly Caller['kind'][]): RequestHandler {
  return (request, _response, next) => {
    if (!kinds.includes(requireCaller(request).kind)) {
      throw new ApiFailureError(403, 'FORBIDDEN', `only a ${kinds.join(' or ')} may do this`);
    }
    next();
  };
}

function refuseDuplicates(isMember: MemberCheck): RequestHandler {
  return async (request, _response, next) => {
    const { kind, name } = requireCaller(request);
    if (kind === 'member' && !(await isMember(request)))
      throw new ApiFailureError(
        403,
        'FORBIDDEN',
        `the caller is not the current process of ${name} in this cluster`,
      );
    next();
  };
}

function requireCaller(request: Request): Caller {
  const caller = callerOf(request.socket);
  if (caller !== null) return caller;
  const message = 'the client certificate does not name a member, an operator or a proxy';
  throw new ApiFailureError(403, 'FORBIDDEN', message);
}

/** A normal cancellation. For example, a leader stops waiting for promises once it has enough. */
class CallerGoneError extends Error {}

/** Aborts when the connection closes before the answer has been sent. */
function goneSignal(response: Response): AbortSignal {
  const controller = new AbortController();
  const gone = (): void => {
    if (!response.writableFinished)
      controller.abort(new CallerGoneError('the caller disconnected'));
  };
  // If the caller disconnected while the body was parsed, 'close' has already been emitted.
  if (response.destroyed || response.closed) gone();
  else response.once('close', gone);
  return controller.signal;
}

/** Express recognizes an error handler by its four parameters. */
function answerFailure(log: EventLog | undefined) {
  return (error: unknown, request: Request, response: Response, _next: NextFunction): void => {
    const { status, body, unexpected } = describeFailure(error);
    const cause = error instanceof Error && error.name === 'AbortError' ? error.cause : error;
    if (unexpected && !(cause instanceof CallerGoneError))
      log?.warn({ error, method: request.method, path: request.path }, 'agent API request failed');
    if (response.headersSent || response.destroyed) {
      response.destroy();
      return;
    }
    // The rest of a body that was not read would be taken for the next request.
    if (!request.complete) response.set('connection', 'close');
    response.status(status).json(body satisfies ApiError);
  };
}
