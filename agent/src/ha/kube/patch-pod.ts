import { join } from 'node:path';
import { timeoutSignal } from '@radondb/runtime';
import { type ApiServerAddress, callApiServer } from '@radondb/runtime/http';
import type { PodIdentity } from '../../config/pod-settings.ts';

const CALL_MS = 5_000;

export interface PodPatch {
  readonly pod: string;
  readonly value: object;
  /** Patches the status subresource, whose conditions are merged by type. */
  readonly of?: 'status';
}

export function apiServerOf({ apiServer, serviceAccountFolder }: PodIdentity): ApiServerAddress {
  return {
    ...apiServer,
    caFile: join(serviceAccountFolder, 'ca.crt'),
    tokenFile: join(serviceAccountFolder, 'token'),
  };
}

/**
 * @returns the pod as JSON, or null if it does not exist
 * @throws Error if the API server is unreachable or refuses
 */
export async function patchPod(
  identity: PodIdentity,
  { pod, value, of }: PodPatch,
  signal: AbortSignal,
): Promise<string | null> {
  const { namespace } = identity;
  const { status, text } = await callApiServer(
    apiServerOf(identity),
    {
      method: 'PATCH',
      path: `/api/v1/namespaces/${namespace}/pods/${pod}${of === undefined ? '' : `/${of}`}`,
      headers: {
        'content-type': `application/${of === undefined ? '' : 'strategic-'}merge-patch+json`,
      },
      signal: timeoutSignal(CALL_MS, signal),
    },
    value,
  );
  if ((status < 200 || status >= 300) && status !== 404)
    throw new Error(`patching pod ${pod}: HTTP status ${status}`);
  return status === 404 ? null : text;
}
