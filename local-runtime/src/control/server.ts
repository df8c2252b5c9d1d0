import { randomBytes, timingSafeEqual } from 'node:crypto';
import { chmod, rm } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import {
  type MysqlCluster,
  ProtocolError,
  parseSwitchoverRequest,
  type SwitchoverAnswer,
  type SwitchoverRequest,
} from '@radondb/api';
import { messageOf } from '@radondb/runtime';
import { CommandError, LOOPBACK, NotFoundError } from '@radondb/runtime/command';
import { listen } from '@radondb/runtime/http';
import express, { type ErrorRequestHandler, type Express, type RequestHandler } from 'express';
import type { ClusterView } from '../cluster/cluster-view.ts';
import type { DataFolderLayout } from '../data-folder/layout.ts';
import {
  type ControlAddress,
  mayUseSocket,
  removeControlAddress,
  writeControlAddress,
} from './address.ts';

/** The state of the local runtime. */
export interface RuntimeInfo {
  readonly pid: number;
  readonly phase: 'starting' | 'running' | 'stopping';
  /** The URL of the status page, or null until it is served. */
  readonly page: string | null;
  readonly clusters: readonly string[];
}

/** The operations behind the control API. */
export interface RuntimeControl {
  info(): RuntimeInfo;
  clusters(): readonly MysqlCluster[];
  views(): readonly ClusterView[];
  /** Resolves when `clusters` and `views` are up to date. */
  refresh?(): Promise<void>;
  /** @throws CommandError when it is refused or fails. */
  switchover(cluster: string, order: SwitchoverRequest): Promise<SwitchoverAnswer>;
  /** Begins to stop everything. */
  down(): void;
}

export interface ControlServer {
  close(): Promise<void>;
}

/** Serves the control API and writes its address to the data folder, for the owner only. */
export async function serveControl(
  layout: DataFolderLayout,
  control: RuntimeControl,
): Promise<ControlServer> {
  const token = randomBytes(32).toString('hex');
  const useSocket = mayUseSocket(layout);
  const app = controlApp(control, useSocket ? null : token);
  const server = createServer(app);
  await removeControlAddress(layout);
  const address = await openAddress(server, useSocket ? layout.controlSocket : null, token);
  await writeControlAddress(layout, address);
  return {
    close: async () => {
      await removeControlAddress(layout);
      server.close();
      server.closeAllConnections();
    },
  };
}

export function controlApp(control: RuntimeControl, token: string | null): Express {
  const app = express();
  app.disable('x-powered-by');
  if (token !== null) app.use(requireToken(token));
  app.use(express.json({ limit: '64kb' }));
  app.get('/v1/info', (_request, response) => {
    response.json(control.info());
  });
  app.get('/v1/clusters', async (_request, response) => {
    await control.refresh?.();
    response.json({ items: control.clusters() });
  });
  app.get('/v1/views', async (_request, response) => {
    await control.refresh?.();
    response.json({ items: control.views() });
  });
  app.post('/v1/clusters/:name/switchover', async (request, response) => {
    const order = parseSwitchoverRequest(request.body);
    response.json(await control.switchover(request.params.name, order));
  });
  app.post('/v1/down', (_request, response) => {
    response.status(202).json({});
    control.down();
  });
  app.use((request, response) => {
    response
      .status(404)
      .json({ code: 'not-found', message: `there is no ${request.path}`, details: [] });
  });
  app.use(answerError);
  return app;
}

const answerError: ErrorRequestHandler = (error: unknown, _request, response, next) => {
  if (response.headersSent) {
    next(error);
    return;
  }
  const code = error instanceof CommandError ? error.code : 'failed';
  const status =
    error instanceof NotFoundError
      ? 404
      : error instanceof ProtocolError
        ? 400
        : error instanceof CommandError
          ? 409
          : 500;
  response.status(status).json({ code, message: messageOf(error), details: [] });
};

function requireToken(token: string): RequestHandler {
  const expected = Buffer.from(`Bearer ${token}`);
  return (request, response, next) => {
    const given = Buffer.from(request.headers.authorization ?? '');
    if (given.length === expected.length && timingSafeEqual(given, expected)) {
      next();
      return;
    }
    response.status(401).json({ code: 'token', message: 'wrong token', details: [] });
  };
}

async function openAddress(
  server: Server,
  socket: string | null,
  token: string,
): Promise<ControlAddress> {
  if (socket === null)
    return { kind: 'port', port: await listen(server, { host: LOOPBACK, port: 0 }), token };
  await rm(socket, { force: true });
  await listen(server, { path: socket });
  await chmod(socket, 0o600);
  return { kind: 'socket', path: socket };
}
