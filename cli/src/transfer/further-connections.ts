/** The connections that an import opens while it loads. */
import { aborted } from 'node:util';
import type { Login } from '@radondb/api';
import type { Connect } from '@radondb/transfer/import';
import type { Context } from '../context.ts';
import type { KubeOptions } from '../kube/kube-options.ts';
import { withEndpoint } from '../with-endpoint.ts';
import { connectToPrimary } from './connection.ts';

export function furtherConnections(
  context: Context,
  options: KubeOptions,
  name: string,
  primary: Login,
): { readonly connect: Connect; close(): void } {
  const closed = new AbortController();
  let replicas: Login | undefined;
  // In Kubernetes, the login leads to a forwarded port, which must stay open.
  const holdReplicas = (): Promise<Login> =>
    new Promise((resolve, reject) => {
      withEndpoint(context, options, { name, endpoint: 'replicas' }, (login) => {
        resolve(login);
        return aborted(closed.signal, login);
      }).catch(reject);
    });
  const connect: Connect = async (endpoint) => {
    if (endpoint === 'replicas') replicas ??= await holdReplicas();
    return await connectToPrimary((endpoint === 'replicas' && replicas) || primary, closed.signal);
  };
  return { connect, close: () => closed.abort() };
}
