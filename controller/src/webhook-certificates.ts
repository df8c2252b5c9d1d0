/**
 * The leading controller maintains the webhook's certificates, so the webhook needs no write
 * access.
 */

import { tryParseJson } from '@radondb/api';
import type { Transport, WriteGuard } from '@radondb/kube';
import {
  CERTIFICATE_NAMES,
  DEFAULT_CERTIFICATE_TIMES,
  type KubeCall,
  keepCertificates,
  kubeCertificateStore,
} from '@radondb/kube/webhook-certificates';
import type { Logger } from 'pino';

/** The name of the Service in the manifests. */
const SERVICE = 'radondb-webhook';
const TIMEOUT_MS = 10_000;

/** Runs until the signal aborts. It never rejects: failures are logged and retried. */
export async function keepWebhookCertificates(options: {
  /** Where the controller and the webhook run. */
  readonly namespace: string;
  readonly transport: Transport;
  /** The leader's term: nothing is written after it. */
  readonly guard: WriteGuard;
  readonly signal: AbortSignal;
  readonly logger: Logger;
}): Promise<void> {
  const { namespace, transport, guard, signal, logger } = options;
  await keepCertificates({
    store: kubeCertificateStore(kubeCall(transport, guard), {
      ...CERTIFICATE_NAMES,
      namespace,
    }),
    wishes: {
      names: [`${SERVICE}.${namespace}.svc`],
      times: DEFAULT_CERTIFICATE_TIMES,
    },
    // The API server verifies these certificates, so its clock decides.
    now: () => Date.now() + transport.serverAheadMs(),
    signal,
    log: logger,
  });
}

function kubeCall(transport: Transport, guard: WriteGuard): KubeCall {
  return async ({ method, path, body, contentType }, signal) => {
    const { status, text } = await transport.send({
      method,
      path,
      signals: [signal, guard.signal],
      timeoutMs: TIMEOUT_MS,
      idempotent: method === 'GET',
      ...(body === undefined
        ? {}
        : { body: JSON.stringify(body), contentType: contentType ?? 'application/json' }),
      ...(method === 'GET' ? {} : { beforeSend: () => guard.assertHeld() }),
    });
    return { status, body: tryParseJson(text) ?? null };
  };
}
