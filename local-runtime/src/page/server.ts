import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import { LOOPBACK } from '@radondb/runtime/command';
import { listen } from '@radondb/runtime/http';
import express, { type Express, type RequestHandler, type Response } from 'express';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { renderDocument } from './document.ts';
import { historyRoutes } from './history.ts';
import { LoadSampler } from './load-sampler.ts';
import { renderClusters } from './render.ts';
import { LOCAL_SOURCE, type PageSource } from './source.ts';

/** The minimum interval between updates. Faster ones would be unreadable. */
const SHORTEST_UPDATE_MS = 200;
const KEEP_AWAKE_MS = 15_000;
const SAMPLE_MS = 2_000;

export interface StatusPage {
  readonly url: string;
  /** Something that the page shows has changed. */
  update(): void;
  close(): void;
}

/** Serves the status page on the loopback. @throws the system's error when the port is taken. */
export async function serveStatusPage(
  port: number,
  views: () => readonly ClusterView[],
  source: PageSource = LOCAL_SOURCE,
): Promise<StatusPage> {
  const readers = new Set<Response>();
  const sampler = new LoadSampler(source);
  const render = (): string => renderClusters(views(), sampler.loads, source);
  const server = createServer(pageApp(render, readers, views, source));
  await listen(server, { host: LOOPBACK, port });
  const address = server.address();
  const taken = typeof address === 'object' && address !== null ? address.port : port;
  let last = '';
  let timer: NodeJS.Timeout | null = null;
  const push = (): void => {
    timer = null;
    if (readers.size === 0) return;
    const event = updateEvent(render());
    if (event === last) return;
    last = event;
    for (const reader of readers) reader.write(event);
  };
  const awake = setInterval(() => {
    for (const reader of readers) reader.write(': awake\n\n');
  }, KEEP_AWAKE_MS).unref();
  const update = (): void => {
    timer ??= setTimeout(push, SHORTEST_UPDATE_MS).unref();
  };
  const sampling = setInterval(() => {
    // The charts cost the members nothing while nobody has the page open.
    if (readers.size === 0) return;
    for (const member of views().flatMap(({ cluster }) => cluster.status?.members ?? []))
      void sampler.sample(member).then(update);
  }, SAMPLE_MS).unref();
  return {
    url: `http://${LOOPBACK}:${taken}/`,
    update,
    close: () => {
      clearInterval(sampling);
      clearInterval(awake);
      if (timer !== null) clearTimeout(timer);
      server.close();
      server.closeAllConnections();
    },
  };
}

/** Serves the page and its event stream. All routes are read-only. */
function pageApp(
  render: () => string,
  readers: Set<Response>,
  views: () => readonly ClusterView[],
  source: PageSource,
): Express {
  const app = express();
  app.disable('x-powered-by');
  app.use(refuseForeignHosts);
  app.get('/', (_request, response) => {
    const nonce = randomBytes(16).toString('base64');
    response.setHeader(
      'content-security-policy',
      `default-src 'none'; style-src 'nonce-${nonce}'; script-src 'nonce-${nonce}'; connect-src 'self'; ` +
        "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
    );
    response.setHeader('cache-control', 'no-store');
    response.setHeader('x-content-type-options', 'nosniff');
    response.setHeader('referrer-policy', 'no-referrer');
    response.type('html').send(renderDocument(render(), nonce, source.command('status')));
  });
  app.get('/events', (_request, response) => {
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
    response.write(updateEvent(render()));
    readers.add(response);
    response.once('close', () => readers.delete(response));
  });
  app.use(historyRoutes(views, source));
  app.use((_request, response) => {
    response.status(404).type('text').send('There is only one page here: /\n');
  });
  return app;
}

/**
 * Accepts only loopback names in the Host header. Otherwise another site could read the page by
 * resolving its own name to 127.0.0.1 (DNS rebinding).
 */
const refuseForeignHosts: RequestHandler = (request, response, next) => {
  const host = (request.headers.host ?? '').replace(/:\d+$/, '');
  if (host === LOOPBACK || host === 'localhost') {
    next();
    return;
  }
  response.status(421).type('text').send('Open this page at 127.0.0.1 or localhost\n');
};

function updateEvent(body: string): string {
  return `event: update\ndata: ${JSON.stringify(body)}\n\n`;
}
