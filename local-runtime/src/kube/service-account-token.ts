/** Requests a service account token through the TokenRequest API, as a kubelet does. */

import { recordOf } from '@radondb/api';
import { createTransport, type Transport } from '@radondb/kube';

/** The token stays in one user's data folder, and should last as long as that folder. */
const EXPIRATION_SECONDS = 10 * 365 * 24 * 3_600;
const ANSWER_WITHIN_MS = 10_000;

export interface TokenAccess {
  readonly url: string;
  readonly token: string;
  readonly caPem: string;
}

export function tokenTransport({ url, token, caPem: ca }: TokenAccess): Transport {
  const credentials = { headers: { authorization: `Bearer ${token}` }, tls: { ca } };
  return createTransport({
    server: new URL(url),
    credentials: async () => credentials,
    refresh: () => {},
  });
}

/** @throws the abort reason, or an Error with the response of the API server */
export async function requestServiceAccountToken(
  api: TokenAccess,
  account: { readonly namespace: string; readonly name: string },
  signal: AbortSignal,
): Promise<string> {
  const transport = tokenTransport(api);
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
    const token = status < 300 && recordOf(recordOf(JSON.parse(text))['status'])['token'];
    if (typeof token === 'string') return token;
    throw new Error(`no token for ${account.namespace}/${account.name}: ${status} ${text}`);
  } finally {
    transport.close();
  }
}
