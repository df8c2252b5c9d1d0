/** The one thing that an agent asks of the Kubernetes API: a change to a pod of its cluster. */
import { readFile } from 'node:fs/promises';
import { request } from 'node:https';
import { join } from 'node:path';
import type { PodIdentity } from '../config/pod-settings.ts';

const CALL_MS = 5_000;

export interface PodPatch {
  readonly pod: string;
  readonly value: object;
  /** Of the status: conditions are merged by their types. */
  readonly of?: 'status';
}

/** @throws Error when the API server is away or refuses. A pod that does not exist needs no change. */
export async function patchPod(
  identity: PodIdentity,
  { pod, value, of }: PodPatch,
  signal: AbortSignal,
): Promise<void> {
  const { apiServer, namespace, serviceAccountFolder } = identity;
  // Read each time: the kubelet renews the token.
  const [token, ca] = await Promise.all([
    readFile(join(serviceAccountFolder, 'token'), 'utf8'),
    readFile(join(serviceAccountFolder, 'ca.crt')),
  ]);
  const body = JSON.stringify(value);
  await new Promise<void>((resolve, reject) => {
    const outgoing = request(
      {
        ...{ host: apiServer.host, port: apiServer.port, ca, method: 'PATCH' },
        path: `/api/v1/namespaces/${namespace}/pods/${pod}${of === undefined ? '' : `/${of}`}`,
        headers: {
          authorization: `Bearer ${token.trim()}`,
          'content-type': `application/${of === undefined ? '' : 'strategic-'}merge-patch+json`,
          'content-length': Buffer.byteLength(body),
        },
        signal: AbortSignal.any([signal, AbortSignal.timeout(CALL_MS)]),
      },
      (response) => {
        response.resume();
        const status = response.statusCode ?? 0;
        if ((status >= 200 && status < 300) || status === 404) resolve();
        else reject(new Error(`patching pod ${pod}: HTTP status ${status}`));
      },
    );
    outgoing.on('error', reject);
    outgoing.end(body);
  });
}
