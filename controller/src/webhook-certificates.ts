/** The webhook's certificates are looked after by the controller that leads: the webhook itself writes nothing. */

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

/** The Service, as the manifests call it. */
const SERVICE = 'radondb-webhook';
const TIMEOUT_MS = 10_000;

/** Until the signal aborts. Never rejects: what fails is logged and tried again. */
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
    ...{ now: () => Date.now(), signal, log: logger },
  });
}

function kubeCall(transport: Transport, guard: WriteGuard): KubeCall {
  return async ({ method, path, body, contentType }, signal) => {
    const { status, text } = await transport.send({
      ...{ method, path, signals: [signal, guard.signal], timeoutMs: TIMEOUT_MS },
      idempotent: method === 'GET',
      ...(body === undefined
        ? {}
        : { body: JSON.stringify(body), contentType: contentType ?? 'application/json' }),
      ...(method === 'GET' ? {} : { beforeSend: () => guard.assertHeld() }),
    });
    return { status, body: tryParseJson(text) ?? null };
  };
}
