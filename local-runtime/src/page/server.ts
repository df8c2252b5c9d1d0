import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import { messageOf } from '@radondb/runtime';
import { LOOPBACK } from '@radondb/runtime/command';
import { listen } from '@radondb/runtime/http';
import express, { type Express, type RequestHandler } from 'express';
import { renderDocument } from './document.ts';
import { historyRoutes } from './history.ts';
import { LoadSampler } from './load-sampler.ts';
import { isOwnUser } from './own-user.ts';
import { recentFindings } from './recent-findings.ts';
import { renderClusters, renderProblem } from './render.ts';
import { LOCAL_SOURCE, type PageSource, type ReadViews } from './source.ts';

export interface StatusPage {
  readonly url: string;
  close(): void;
}

/** Serves the status page on the loopback. @throws the system's error when the port is taken. */
export async function serveStatusPage(
  port: number,
  views: ReadViews,
  source: PageSource = LOCAL_SOURCE,
): Promise<StatusPage> {
  const server = createServer(pageApp(views, source));
  await listen(server, { host: LOOPBACK, port });
  const address = server.address();
  const taken = typeof address === 'object' && address !== null ? address.port : port;
  return {
    url: `http://${LOOPBACK}:${taken}/`,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

/** All routes are read-only. Only requests start readings, so a closed page costs the members nothing. */
function pageApp(readViews: ReadViews, source: PageSource): Express {
  const sampler = new LoadSampler(source);
  const findingsOf = recentFindings(source);
  const render = async (isTrusted: boolean): Promise<string> => {
    try {
      const views = await readViews();
      for (const member of views.flatMap(({ cluster }) => cluster.status?.members ?? []))
        void sampler.sample(member);
      return renderClusters(views, sampler.loads, source, isTrusted ? findingsOf : undefined);
    } catch (error) {
      return renderProblem(messageOf(error));
    }
  };
  const app = express();
  app.disable('x-powered-by');
  app.use(refuseForeignHosts);
  app.get('/', async (request, response) => {
    const nonce = randomBytes(16).toString('base64');
    response.setHeader(
      'content-security-policy',
      `default-src 'none'; style-src 'nonce-${nonce}'; script-src 'nonce-${nonce}'; connect-src 'self'; ` +
        "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
    );
    response.setHeader('cache-control', 'no-store');
    response.setHeader('x-content-type-options', 'nosniff');
    response.setHeader('referrer-policy', 'no-referrer');
    const body = await render(await isOwnUser(request.socket));
    response.type('html').send(renderDocument(body, nonce, source.command('status')));
  });
  // The stream ends after one event, so that no tab holds a connection.
  app.get('/events', async (request, response) => {
    const body = await render(await isOwnUser(request.socket));
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
    response.end(`retry: 1000\nevent: update\ndata: ${JSON.stringify(body)}\n\n`);
  });
  app.use(historyRoutes(readViews, source));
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
