/**
 * Recognizes a pod that was copied together with its ConfigMap, before the controller has seen it.
 * Its configuration and certificates are those of the original, so it must not contact anyone.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ClusterConfig, recordOf } from '@radondb/api';
import { timeoutSignal } from '@radondb/runtime';
import { callApiServer } from '@radondb/runtime/http';
import type { PodIdentity } from '../../config/pod-settings.ts';
import { apiServerOf } from '../kube/patch-pod.ts';

const ANSWER_MS = 3_000;

/**
 * Returns null unless there is evidence of a copy. The API server is asked only if the
 * ServiceAccount has another UID, which is also the case after it was deleted and created again.
 */
export async function whyCopied(
  { home, serviceAccountUid }: Pick<ClusterConfig, 'home' | 'serviceAccountUid'>,
  identity: PodIdentity | null,
): Promise<string | null> {
  if (home === undefined || identity === null || identity.isLocal) return null;
  if (identity.namespace !== home.namespace)
    return `its configuration belongs to the namespace ${home.namespace}`;
  const own = await mountedAccountUid(identity).catch(() => undefined);
  if (own === undefined || own === (serviceAccountUid ?? own)) return null;
  if ((await namespaceUid(identity).catch(() => undefined)) === home.uid) return null;
  return 'its configuration was written for another ServiceAccount, and the API server does not confirm that the namespace is the same';
}

async function mountedAccountUid({ serviceAccountFolder }: PodIdentity): Promise<unknown> {
  const [, claims = ''] = (await readFile(join(serviceAccountFolder, 'token'), 'utf8')).split('.');
  const bound = recordOf(JSON.parse(Buffer.from(claims, 'base64url').toString()))['kubernetes.io'];
  return recordOf(recordOf(bound)['serviceaccount'])['uid'];
}

async function namespaceUid(identity: PodIdentity): Promise<unknown> {
  const { text } = await callApiServer(apiServerOf(identity), {
    path: `/api/v1/namespaces/${identity.namespace}`,
    headers: {},
    signal: timeoutSignal(ANSWER_MS),
  });
  return recordOf(recordOf(JSON.parse(text))['metadata'])['uid'];
}
