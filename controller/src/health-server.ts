/** Serves probes and metrics over plain HTTP. It is read-only and exposes no secrets. */
import { createServer } from 'node:http';
import { listen } from '@radondb/runtime/http';
import { createProbeApp } from '@radondb/runtime/probes';
import type { Logger } from 'pino';
import type { Registry } from 'prom-client';

export interface HealthServer {
  readonly port: number;
  close(): Promise<void>;
}

/** @param isReady whether the caches have synced, so that this replica can take over at once */
export async function startHealthServer(options: {
  readonly host: string;
  readonly port: number;
  readonly registry: Registry;
  readonly logger: Logger;
  readonly isReady: () => boolean;
}): Promise<HealthServer> {
  const { host, port, registry, logger, isReady } = options;
  const app = createProbeApp({
    health: () => ({ live: true, ready: isReady(), why: 'the caches have not synced yet' }),
    metrics: () => registry.metrics(),
    onMetricsError: (error) => logger.error({ err: error }, 'cannot collect the metrics'),
  });
  const server = createServer(app);
  server.headersTimeout = 10_000;
  server.requestTimeout = 30_000;
  return {
    port: await listen(server, { host, port }),
    close: () =>
      new Promise((closed) => {
        server.close(() => closed());
        server.closeAllConnections();
      }),
  };
}
