/** Writes the service account files that Kubernetes mounts into a pod: token, CA and namespace. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { KubeObject } from '@radondb/kube';
import { readText } from '@radondb/runtime/files';
import { Tokens } from '../api-server/http/authenticate.ts';
import type { ApiAddress } from '../control-plane/supervise.ts';
import { writeFileAtomic } from '../files/write-file-atomic.ts';
import { podSpecOf } from '../kube/pod-spec.ts';
import { requestServiceAccountToken } from '../kube/service-account-token.ts';

/** A token for a pod's service account. */
export type IssueToken = (
  account: { readonly namespace: string; readonly name: string },
  pod: KubeObject,
) => Promise<string>;

/** @param apiFolder the folder of the built-in API server, whose key signs the tokens */
export function tokensOfOwnApi(apiFolder: string): IssueToken {
  return async ({ namespace, name }) => {
    const key = (await readText(join(apiFolder, 'token.key'))) ?? '';
    return new Tokens(Buffer.from(key, 'hex')).issue({
      username: `system:serviceaccount:${namespace}:${name}`,
      groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`],
    });
  };
}

/** Caches the token of each pod, so that an agent can restart while the API server is down. */
export function tokensOfKube(api: ApiAddress, signal: AbortSignal): IssueToken {
  const known = new Map<string, string>();
  return async (account, { metadata: { uid } }) => {
    const token = known.get(uid) ?? (await requestServiceAccountToken(api, account, signal));
    known.set(uid, token);
    return token;
  };
}

/** @returns the folder */
export async function serviceAccountFolder(
  pod: KubeObject,
  options: { readonly issue: IssueToken; readonly folder: string; readonly caPem: string },
): Promise<string> {
  const { namespace = 'default' } = pod.metadata;
  const { serviceAccountName = 'default' } = podSpecOf(pod);
  const token = await options.issue({ namespace, name: serviceAccountName }, pod);
  const folder = join(options.folder, namespace, serviceAccountName);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await writeFileAtomic(join(folder, 'token'), token, { mode: 0o600 });
  await writeFileAtomic(join(folder, 'ca.crt'), options.caPem);
  await writeFileAtomic(join(folder, 'namespace'), namespace);
  return folder;
}
