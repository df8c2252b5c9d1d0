/** The Kubernetes API that the control plane serves: our own, or a real etcd and kube-apiserver in its place. */
import { join } from 'node:path';
import { messageOf } from '@radondb/runtime';
import type { Logger } from 'pino';
import { startApiServer } from '../api-server/index.ts';
import { kubeconfig } from '../api-server/kubeconfig.ts';
import { writeFileAtomic } from '../files/write-file-atomic.ts';
import { type ControlPlanePrograms, startControlPlane } from '../kube/control-plane.ts';
import { requestServiceAccountToken } from '../kube/service-account-token.ts';
import { endProcessesOfKube } from '../processes/orphans.ts';
import { clientOf } from './connection.ts';
import { installRights } from './definitions.ts';

/** Where the controller would run, and as whom: the webhooks leave alone what it writes. */
export const OPERATOR_NAMESPACE = 'radondb-system';
const CONTROLLER = 'radondb-controller';

export interface LocalApi {
  readonly url: string;
  readonly kubeconfigPath: string;
  readonly caPem: string;
  /** Of an administrator. */
  readonly token: string;
  /** A token for our controller. */
  controllerToken(): Promise<string>;
  /** What follows owners and empties namespaces; to be called when our definitions are there. */
  startControllers(): Promise<void>;
  /** Resolves with what has ended without being asked, or cannot go on as it is. */
  readonly failed: Promise<string>;
  close(): Promise<void>;
}

export interface LocalApiOptions {
  readonly dataDir: string;
  /** Default: any free one. */
  readonly port?: number;
  /** Three numbers of the loopback. */
  readonly serviceNetwork: string;
  /** Folder with our manifests. */
  readonly manifests: string;
  readonly logger: Logger;
  /** Ends a start, and an API in this process. */
  readonly signal: AbortSignal;
}

export async function startOwnApi(options: LocalApiOptions): Promise<LocalApi> {
  const { dataDir, logger: log, port = 0, serviceNetwork, signal } = options;
  const api = await startApiServer({ dataDir, port, serviceNetwork, log, signal });
  return {
    ...api,
    controllerToken: async () =>
      await Promise.resolve(
        api.issueToken({
          username: `system:serviceaccount:${OPERATOR_NAMESPACE}:${CONTROLLER}`,
          groups: ['system:serviceaccounts', `system:serviceaccounts:${OPERATOR_NAMESPACE}`],
        }),
      ),
    // They are part of it.
    startControllers: async () => await Promise.resolve(),
    failed: api.failed.then(messageOf),
  };
}

/** @throws Error with the end of a program's log; its code is EADDRINUSE when somebody has the port */
export async function startKubeApi(
  options: LocalApiOptions & { readonly programs: ControlPlanePrograms },
): Promise<LocalApi> {
  const { dataDir, manifests, port, programs, serviceNetwork, signal, logger } = options;
  const folder = join(dataDir, 'kube');
  const ended = await endProcessesOfKube(folder);
  if (ended > 0) logger.warn({ ended }, 'an earlier etcd or kube-apiserver was ended');
  const plane = await startControlPlane({
    ...{ dataDir: folder, programs, signal, durable: true },
    ...(port === undefined || port === 0 ? {} : { port }),
    serviceNetwork: `${serviceNetwork}.0/24`,
  }).catch((error: unknown) => {
    if (!messageOf(error).includes('address already in use')) throw error;
    throw Object.assign(new Error(messageOf(error), { cause: error }), { code: 'EADDRINUSE' });
  });
  const { url, caPem, token } = plane;
  const kubeconfigPath = join(dataDir, 'kubeconfig');
  await writeFileAtomic(kubeconfigPath, kubeconfig({ url, caPem, token }), { mode: 0o600 });
  logger.info({ url }, 'kube-apiserver started');
  return {
    ...{ url, caPem, token, kubeconfigPath, failed: plane.failed },
    controllerToken: async () => {
      const { client, close } = clientOf({ url, caPem, token });
      await installRights(client, join(manifests, 'base'), signal).finally(close);
      const account = { namespace: OPERATOR_NAMESPACE, name: CONTROLLER };
      return await requestServiceAccountToken(plane, account, signal);
    },
    startControllers: async () => await plane.startControllers(),
    close: async () => await plane.stop(),
  };
}
