import { type ClientRequest, get as httpGet } from 'node:http';
import { get as httpsGet } from 'node:https';
import type { TokenAccess } from './service-account-token.ts';

const ANSWER_WITHIN_MS = 2_000;

/** Whether the single-node etcd has elected itself leader. */
export async function isEtcdHealthy(socketPath: string): Promise<boolean> {
  return await isOk(httpGet({ socketPath, path: '/health' }));
}

export async function isApiServerReady(server: TokenAccess): Promise<boolean> {
  const { caPem: ca, token } = server;
  const headers = { authorization: `Bearer ${token}` };
  // Use a new connection, because a pooled one may belong to a server that has exited.
  const options = { ca, headers, agent: false };
  return await isOk(httpsGet(`${server.url}/readyz`, options));
}

async function isOk(request: ClientRequest): Promise<boolean> {
  return await new Promise((resolve) => {
    request.once('response', (answer) => {
      answer.resume();
      answer.once('close', () => resolve(answer.complete && answer.statusCode === 200));
    });
    request.once('error', () => resolve(false));
    request.setTimeout(ANSWER_WITHIN_MS, () => request.destroy(new Error('no answer')));
  });
}
