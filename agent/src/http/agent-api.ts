/**
 * The agent's API under /v1, for its peers and for operators. It knows HTTP and the protocol's types; what a request does
 * is up to `deps`. Serve it with `listenHttps`: without a client certificate everything is refused.
 */
import type { Socket } from 'node:net';
import {
  type AccountsAnswer,
  type AccountsRequest,
  type ApiError,
  type AppliedRequest,
  type MemberHealth,
  type MemberReport,
  type PromiseAnswer,
  type PromiseRequest,
  parseAccountsRequest,
  parseAppliedRequest,
  parseMarkRequest,
  parseMemberHealth,
  parsePromiseRequest,
  parseSwitchoverRequest,
  type SwitchoverAnswer,
  type SwitchoverRequest,
} from '@radondb/api';
import {
  type ConfigureRequest,
  parseConfigureRequest,
} from '@radondb/api/agent-protocol/configure';
import { parseFenceRequest } from '@radondb/api/agent-protocol/fence';
import {
  type MembersRequest,
  parseMembersRequest,
  parseSilenceRequest,
  type SilenceRequest,
} from '@radondb/api/agent-protocol/members';
import { parseRebuildRequest, type RebuildRequest } from '@radondb/api/agent-protocol/rebuild';
import express, {
  type Express,
  type NextFunction,
  type Request,
  type RequestHandler,
  type Response,
} from 'express';
import type { RouteSource } from '../proxy/route-table.ts';
import type { EventLog } from '../runtime/event-log.ts';
import { ApiFailureError, describeFailure } from './api-failure.ts';
import { type Caller, callerOf } from './caller.ts';
import { prepareParsers } from './prepare-parsers.ts';
import { streamRoutes } from './route-stream.ts';

/**
 * What the API does. Signals abort when the caller goes away. Errors thrown with a `code` become a status: NOT_LEADER 421
 * (`leader` in the details), NOT_PRIMARY 421 (the primary in the details), REFUSED 409, TIMEOUT 504, others 500; `details` is handed on.
 */
export interface AgentApiDeps {
  report(): Promise<MemberReport> | MemberReport;
  readonly routes: RouteSource;
  /** `caller` is the member that asks. */
  promise(request: PromiseRequest, caller: string, signal: AbortSignal): Promise<PromiseAnswer>;
  /** Called for a member's report about itself only. `socket` has the addresses of both ends. */
  health(
    health: MemberHealth,
    caller: string,
    socket: Pick<Socket, 'remoteAddress' | 'localAddress'>,
  ): void;
  switchover(request: SwitchoverRequest, signal: AbortSignal): Promise<SwitchoverAnswer>;
  /** Resolves when this member has applied all of that. Without it `POST /v1/applied` is not found. */
  applied?(request: AppliedRequest, signal: AbortSignal): Promise<void>;
  /** Has this primary write a transaction now; its GTID (I8). Without it `POST /v1/mark` is not found. */
  mark?(epoch: number): Promise<string>;
  /** Accounts and schemas, on the open primary. Without it `POST /v1/accounts` is not found. */
  accounts?(request: AccountsRequest, signal: AbortSignal): Promise<AccountsAnswer>;
  /** Who should vote, kept in the cluster log. Without it `POST /v1/members` is not found. */
  members?(request: MembersRequest): Promise<void>;
  /** Replaces this member's data by a clone of the primary's. Without it `POST /v1/rebuild` is not found. */
  rebuild?(request: RebuildRequest, signal: AbortSignal): Promise<void>;
  /** This voter is to leave. Without it `POST /v1/silence` is not found. */
  silence?(request: SilenceRequest): Promise<void>;
  /** Applies settings without a restart. Without it `POST /v1/configure` is not found. */
  configure?(request: ConfigureRequest): Promise<void>;
  /** Keeps clients out of this replica, or lets them in. Without it `POST /v1/fence` is not found. */
  fence?(fenced: boolean): Promise<void>;
  /** Restarts mysqld. Without it `POST /v1/restart` is not found. */
  restart?(signal: AbortSignal): Promise<void>;
  readonly log?: EventLog;
}

/** Largest body of a request. Bytes. */
export const BODY_LIMIT_BYTES = 1024 * 1024;

/** An express app, not listening. */
export function createAgentApi(deps: AgentApiDeps): Express {
  prepareParsers(
    parsePromiseRequest,
    parseMemberHealth,
    parseSwitchoverRequest,
    parseAppliedRequest,
  );
  const app = express();
  app.disable('x-powered-by');
  app.disable('etag');
  const body = express.json({ limit: BODY_LIMIT_BYTES, inflate: false, strict: false });
  const anyone = admit('member', 'operator');
  const members = admit('member');
  const operators = admit('operator');

  // What keeps a peer's connection warm; it answers before anything else could be slow.
  app.get('/v1/ping', anyone, (_request, response) => {
    response.status(204).end();
  });
  app.get('/v1/status', anyone, async (_request, response) => {
    response.json(await deps.report());
  });
  app.get('/v1/route', anyone, (_request, response) => streamRoutes(response, deps.routes));
  app.post('/v1/promise', members, body, async (request, response) => {
    const wanted = parsePromiseRequest(request.body);
    const { name } = requireCaller(request);
    response.json(await deps.promise(wanted, name, goneSignal(response)));
  });
  app.post('/v1/health', members, body, (request, response) => {
    const health = parseMemberHealth(request.body);
    const { name } = requireCaller(request);
    if (health.member !== name) {
      throw new ApiFailureError(403, 'FORBIDDEN', 'a member reports its own health only');
    }
    deps.health(health, name, request.socket);
    response.status(204).end();
  });
  app.post('/v1/switchover', anyone, body, async (request, response) => {
    const wanted = parseSwitchoverRequest(request.body);
    response.json(await deps.switchover(wanted, goneSignal(response)));
  });
  app.post('/v1/applied', members, body, async (request, response, next) => {
    if (deps.applied === undefined) return next();
    await deps.applied(parseAppliedRequest(request.body), goneSignal(response));
    response.status(204).end();
  });
  app.post('/v1/mark', members, body, async (request, response, next) => {
    if (deps.mark === undefined) return next();
    response.json({ gtid: await deps.mark(parseMarkRequest(request.body).epoch) });
  });
  app.post('/v1/accounts', operators, body, async (request, response, next) => {
    if (deps.accounts === undefined) return next();
    const wanted = parseAccountsRequest(request.body);
    response.json(await deps.accounts(wanted, goneSignal(response)));
  });
  app.post('/v1/members', operators, body, async (request, response, next) => {
    if (deps.members === undefined) return next();
    await deps.members(parseMembersRequest(request.body));
    response.status(204).end();
  });
  app.post('/v1/rebuild', operators, body, async (request, response, next) => {
    if (deps.rebuild === undefined) return next();
    await deps.rebuild(parseRebuildRequest(request.body), goneSignal(response));
    response.status(204).end();
  });
  app.post('/v1/silence', members, body, async (request, response, next) => {
    if (deps.silence === undefined) return next();
    await deps.silence(parseSilenceRequest(request.body));
    response.status(204).end();
  });
  app.post('/v1/configure', operators, body, async (request, response, next) => {
    if (deps.configure === undefined) return next();
    await deps.configure(parseConfigureRequest(request.body));
    response.status(204).end();
  });
  app.post('/v1/fence', operators, body, async (request, response, next) => {
    if (deps.fence === undefined) return next();
    await deps.fence(parseFenceRequest(request.body).fenced);
    response.status(204).end();
  });
  app.post('/v1/restart', anyone, async (_request, response, next) => {
    if (deps.restart === undefined) return next();
    await deps.restart(goneSignal(response));
    response.status(204).end();
  });
  app.use(admit('member', 'operator'), (request) => {
    throw new ApiFailureError(404, 'NOT_FOUND', `nothing answers ${request.method} here`);
  });
  app.use(answerFailure(deps.log));
  return app;
}

/** Lets these callers pass, before a body is read. */
function admit(...kinds: readonly Caller['kind'][]): RequestHandler {
  return (request, _response, next) => {
    if (!kinds.includes(requireCaller(request).kind)) {
      throw new ApiFailureError(403, 'FORBIDDEN', `only a ${kinds.join(' or ')} may do this`);
    }
    next();
  };
}

function requireCaller(request: Request): Caller {
  const caller = callerOf(request.socket);
  if (caller !== null) return caller;
  const message = 'the client certificate names neither member/<name> nor operator/<name>';
  throw new ApiFailureError(403, 'FORBIDDEN', message);
}

/** Aborts when the connection closes before the answer has been sent. */
function goneSignal(response: Response): AbortSignal {
  const controller = new AbortController();
  const gone = (): void => {
    if (!response.writableFinished) controller.abort(new Error('the caller went away'));
  };
  // It may have left while its body was being parsed: then 'close' has been and will not come again.
  if (response.destroyed || response.closed) gone();
  else response.once('close', gone);
  return controller.signal;
}

/** Express knows an error handler by its four parameters. */
function answerFailure(log: EventLog | undefined) {
  return (error: unknown, request: Request, response: Response, _next: NextFunction): void => {
    const { status, body, unexpected } = describeFailure(error);
    if (unexpected) log?.warn({ error, method: request.method, path: request.path }, 'API failed');
    if (response.headersSent || response.destroyed) {
      response.destroy();
      return;
    }
    // The rest of a body that was not read would be taken for the next request.
    if (!request.complete) response.set('connection', 'close');
    response.status(status).json(body satisfies ApiError);
  };
}
