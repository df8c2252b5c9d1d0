/** The read-only HTTP endpoints for probes and Prometheus. They expose no secrets. */
import express, { type Express, type Response } from 'express';

export interface Probes {
  /** `live`: a restart would not help. `ready`: clients may be sent here. `why`: one sentence. */
  health(): { readonly live: boolean; readonly ready: boolean; readonly why: string };
  /** Prometheus text. */
  metrics(): Promise<string>;
  /** The response does not say why `metrics` has failed. */
  onMetricsError?(error: unknown): void;
}

export function createProbeApp(probes: Probes): Express {
  const app = express();
  app.disable('x-powered-by');
  app.disable('etag');
  app.get('/healthz', (_request, response) => {
    const { live, why } = probes.health();
    sendLine(response, live ? 200 : 503, live ? 'ok' : why);
  });
  app.get('/readyz', (_request, response) => {
    const { ready, why } = probes.health();
    sendLine(response, ready ? 200 : 503, ready ? 'ok' : why);
  });
  app.get('/metrics', async (_request, response) => {
    try {
      const text = await probes.metrics();
      response.set('content-type', 'text/plain; version=0.0.4; charset=utf-8').send(text);
    } catch (error) {
      probes.onMetricsError?.(error);
      sendLine(response, 500, 'the metrics could not be collected');
    }
  });
  app.use((_request, response) => {
    sendLine(response, 404, 'not found; use /healthz, /readyz or /metrics');
  });
  return app;
}

function sendLine(response: Response, status: number, line: string): void {
  response.status(status).type('text/plain').send(`${line}\n`);
}
