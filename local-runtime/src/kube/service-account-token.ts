/** Requests a service account token through the TokenRequest API, as a kubelet does. */

import { isRecord } from '@radondb/api';
import { createTransport } from '@radondb/kube';

/** The token stays in one user's data folder, and should last as long as that folder. */
const EXPIRATION_SECONDS = 10 * 365 * 24 * 3_600;
const ANSWER_WITHIN_MS = 10_000;

/** @throws the abort reason, or an Error with the response of the API server */
export async function requestServiceAccountToken(
  api: { readonly url: string; readonly token: string; readonly caPem: string },
  account: { readonly namespace: string; readonly name: string },
  signal: AbortSignal,
): Promise<string> {
  const transport = createTransport({
    server: new URL(api.url),
    credentials: async () =>
      await Promise.resolve({
        headers: { authorization: `Bearer ${api.token}` },
        tls: { ca: api.caPem },
      }),
    refresh: () => {},
  });
  const [namespace, name] = [account.namespace, account.name].map(encodeURIComponent);
  try {
    const { status, text } = await transport.send({
      method: 'POST',
      path: `/api/v1/namespaces/${namespace}/serviceaccounts/${name}/token`,
      body: JSON.stringify({
        apiVersion: 'authentication.k8s.io/v1',
        kind: 'TokenRequest',
        spec: { expirationSeconds: EXPIRATION_SECONDS },
      }),
      contentType: 'application/json',
      signals: [signal],
      timeoutMs: ANSWER_WITHIN_MS,
      idempotent: true,
    });
    const token = status < 300 ? tokenIn(JSON.parse(text)) : null;
    if (token !== null) return token;
    throw new Error(`no token for ${account.namespace}/${account.name}: ${status} ${text}`);
  } finally {
    transport.close();
  }
}

function tokenIn(answer: unknown): string | null {
  const status = isRecord(answer) ? answer['status'] : null;
  const token = isRecord(status) ? status['token'] : null;
  return typeof token === 'string' ? token : null;
}
