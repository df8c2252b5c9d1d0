/** Starts either the built-in API server or a real etcd and kube-apiserver. */
import { join } from 'node:path';
import { messageOf } from '@radondb/runtime';
import type { Logger } from 'pino';
import { startApiServer } from '../api-server/index.ts';
import { writeFileAtomic } from '../files/write-file-atomic.ts';
import { type ControlPlanePrograms, startControlPlane } from '../kube/control-plane.ts';
import { renderKubeconfig } from '../kube/kubeconfig.ts';
import { requestServiceAccountToken } from '../kube/service-account-token.ts';
import { endProcessesOfKube } from '../processes/orphans.ts';
import { clientOf } from './connection.ts';
import { installRbac } from './definitions.ts';
import type { ApiAddress } from './supervise.ts';

/** The controller's namespace and service account. The webhooks exempt its writes. */
export const OPERATOR_NAMESPACE = 'radondb-system';
const CONTROLLER = 'radondb-controller';

export interface LocalApi extends ApiAddress {
  /** A token for our controller. */
  controllerToken(): Promise<string>;
  /** Starts the garbage collector and namespace controller. Call it after installing the CRDs. */
  startControllers(): Promise<void>;
  /** Resolves with the name of a process that exited unexpectedly, or with a fatal error. */
  readonly failed: Promise<string>;
  close(): Promise<void>;
}

export interface LocalApiOptions {
  readonly dataDir: string;
  /** Defaults to any free port. */
  readonly port?: number;
  /** The first three octets of every cluster IP: `127.x.y`. */
  readonly serviceNetwork: string;
  /** Folder with our manifests: `crds/` and `base/`. */
  readonly manifests: string;
  readonly logger: Logger;
  /** Cancels the startup. It also stops the built-in API server. */
  readonly signal: AbortSignal;
}

export async function startOwnApi(options: LocalApiOptions): Promise<LocalApi> {
  const { dataDir, logger: log, port = 0, serviceNetwork, signal } = options;
  const api = await startApiServer({ dataDir, port, serviceNetwork, log, signal });
  return {
    ...api,
    controllerToken: async () =>
      api.issueToken({
        username: `system:serviceaccount:${OPERATOR_NAMESPACE}:${CONTROLLER}`,
        groups: ['system:serviceaccounts', `system:serviceaccounts:${OPERATOR_NAMESPACE}`],
      }),
    // The built-in server already runs its controllers.
    startControllers: async () => await Promise.resolve(),
    failed: api.failed.then(messageOf),
  };
}

/**
 * @throws Error with the last log lines of the failed process, and with the code EADDRINUSE if the
 * port is in use
 */
export async function startKubeApi(
  options: LocalApiOptions & { readonly programs: ControlPlanePrograms },
): Promise<LocalApi> {
  const { dataDir, manifests, port, programs, serviceNetwork, signal, logger } = options;
  const folder = join(dataDir, 'kube');
  const ended = await endProcessesOfKube(folder);
  if (ended > 0) logger.warn({ ended }, 'an earlier etcd or kube-apiserver was ended');
  const plane = await startControlPlane({
    dataDir: folder,
    programs,
    signal,
    durable: true,
    ...(port === undefined || port === 0 ? {} : { port }),
    serviceNetwork: `${serviceNetwork}.0/24`,
  }).catch((error: unknown) => {
    if (!messageOf(error).includes('address already in use')) throw error;
    throw Object.assign(new Error(messageOf(error), { cause: error }), { code: 'EADDRINUSE' });
  });
  const { url, caPem, token } = plane;
  const kubeconfigPath = join(dataDir, 'kubeconfig');
  await writeFileAtomic(kubeconfigPath, renderKubeconfig(plane, { token }), { mode: 0o600 });
  logger.info({ url }, 'kube-apiserver started');
  return {
    url,
    caPem,
    token,
    kubeconfigPath,
    failed: plane.failed,
    controllerToken: async () => {
      const { client, close } = clientOf({ url, caPem, token });
      await installRbac(client, join(manifests, 'base'), signal).finally(close);
      const account = { namespace: OPERATOR_NAMESPACE, name: CONTROLLER };
      return await requestServiceAccountToken(plane, account, signal);
    },
    startControllers: async () => await plane.startControllers(),
    close: async () => await plane.stop(),
  };
}
