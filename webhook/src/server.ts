/** The HTTPS server, with certificate reloading, limits for slow clients and graceful shutdown. */

import { createServer, type Server } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type KeyAndCertificate, readCertificate } from '@radondb/kube/x509';
import { listen } from '@radondb/runtime/http';
import { createProbeApp } from '@radondb/runtime/probes';
import type { TlsHolder } from './certificates/tls-source.ts';
import { createWebhookHandler, type WebhookHandlerOptions } from './handler.ts';
import { type Address, close } from './http/close.ts';
import { guardConnections } from './http/connection-guard.ts';
import { SILENT } from './log.ts';
import { createWebhookMetrics } from './metrics.ts';
import { KINDS } from './review/kinds/table.ts';

export interface ServerLimits {
  readonly maximumConnections: number;
  /** The timeout of a TLS handshake. */
  readonly handshakeMs: number;
  /** For the headers of a request. */
  readonly headersMs: number;
  /** For a whole request. kube-apiserver gives up after five seconds. */
  readonly requestMs: number;
  /**
   * Longer than kube-apiserver's idle timeout of 90 s, so that it never reuses a closed connection.
   */
  readonly idleMs: number;
  /** How often the timeouts of headers and requests are checked. */
  readonly checkMs: number;
}

export const DEFAULT_SERVER_LIMITS: ServerLimits = Object.freeze({
  maximumConnections: 1_000,
  handshakeMs: 5_000,
  headersMs: 5_000,
  requestMs: 10_000,
  idleMs: 120_000,
  checkMs: 1_000,
});

export interface WebhookOptions extends Omit<WebhookHandlerOptions, 'metrics'> {
  readonly tls: TlsHolder;
  readonly listen: Address;
  /** Plain HTTP with `/healthz`, `/readyz` and `/metrics`. Absent: none. */
  readonly health?: Address;
  readonly limits?: Partial<ServerLimits>;
}

export interface RunningWebhook {
  readonly port: number;
  /** Undefined without `health`. */
  readonly healthPort: number | undefined;
  /** Makes `/readyz` fail. Requests are still answered. */
  retire(): void;
  /** Stops listening, and waits up to `deadlineMs` (default 10 s) for running requests. */
  close(deadlineMs?: number): Promise<void>;
}

/**
 * Resolves when the server is listening.
 *
 * @throws a listen error such as EADDRINUSE, or a TLS error if the key does not match
 */
export async function startWebhook(options: WebhookOptions): Promise<RunningWebhook> {
  const { tls, log = SILENT } = options;
  // Compile the schemas now, so that the first review does not wait for that.
  for (const { validate } of KINDS) validate({}, {});
  const limits = { ...DEFAULT_SERVER_LIMITS, ...options.limits };
  let retired = false;
  let openConnections = (): number => 0;
  const metrics = createWebhookMetrics(() => openConnections());
  const app = createWebhookHandler({ ...options, metrics });
  const server = createHttpsServer(
    {
      ...secureOptions(tls.current()),
      handshakeTimeout: limits.handshakeMs,
      connectionsCheckingInterval: limits.checkMs,
    },
    (request, response) => {
      // Make keep-alive clients reconnect, so that they move to another pod.
      if (retired) response.setHeader('connection', 'close');
      app(request, response);
    },
  );
  applyLimits(server, limits);
  openConnections = guardConnections(server, limits.maximumConnections);
  server.on('tlsClientError', (error: NodeJS.ErrnoException) => {
    log.debug({ code: error.code }, 'TLS handshake failed');
  });
  const recordExpiry = (pair: KeyAndCertificate): void => {
    metrics.certificate(readCertificate(pair.certificate)?.validToDate.getTime() ?? 0);
  };
  recordExpiry(tls.current());
  const unsubscribe = tls.onChange((pair) => {
    // This affects only new handshakes. Open connections continue.
    server.setSecureContext(secureOptions(pair));
    recordExpiry(pair);
  });
  const whyNotReady = (): string | undefined => {
    if (retired) return 'the webhook is about to stop';
    return isValidNow(tls.current()) ? undefined : 'the certificate is not valid now';
  };
  const health = createServer(
    { connectionsCheckingInterval: limits.checkMs },
    createProbeApp({
      health() {
        const why = whyNotReady();
        return { live: true, ready: why === undefined, why: why ?? '' };
      },
      metrics: () => metrics.text(),
      onMetricsError: (error) => log.error({ err: error }, 'cannot collect the metrics'),
    }),
  );
  applyLimits(health, limits);
  guardConnections(health, limits.maximumConnections);
  const stop = async (deadlineMs: number): Promise<void> => {
    retired = true;
    unsubscribe();
    await Promise.all(
      [server, health].filter((it) => it.listening).map((it) => close(it, deadlineMs)),
    );
  };
  try {
    const healthPort = options.health && (await listen(health, options.health));
    const port = await listen(server, options.listen);
    return {
      port,
      healthPort,
      retire: () => {
        retired = true;
      },
      close: (deadlineMs = 10_000) => stop(deadlineMs),
    };
  } catch (error) {
    await stop(0);
    throw error;
  }
}

function secureOptions({ certificate, key }: KeyAndCertificate) {
  // setSecureContext resets every option that is not passed again.
  return { cert: certificate, key, minVersion: 'TLSv1.2' } as const;
}

function applyLimits(server: Server, limits: ServerLimits): void {
  server.headersTimeout = limits.headersMs;
  server.requestTimeout = limits.requestMs;
  server.keepAliveTimeout = limits.idleMs;
}

function isValidNow({ certificate }: KeyAndCertificate): boolean {
  const x509 = readCertificate(certificate);
  const now = Date.now();
  return (
    x509 !== undefined && x509.validFromDate.getTime() <= now && now < x509.validToDate.getTime()
  );
}
