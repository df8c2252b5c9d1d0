import {
  type FetchProgress,
  findKubeParts,
  findMysqld,
  findOnPath,
  LOCAL_CONTROL_PLANE,
  type MysqlInstallation,
} from '@radondb/binaries';
import type { ControlPlanePrograms } from './kube/control-plane.ts';

/** The progress of a download. */
export type ToolProgress = FetchProgress;

/** The external programs that the local runtime needs. */
export interface Tools {
  readonly mysqld: MysqlInstallation;
  readonly setpriv: string | null;
  /** Set only with `--kube`. */
  readonly kube?: ControlPlanePrograms;
}

/**
 * @throws ToolMissingError if MySQL can be neither found nor downloaded
 * @throws KubeMissingError if `kube` is set and a Kubernetes program is missing
 */
export async function findTools(options: {
  readonly env: NodeJS.ProcessEnv;
  /** Also finds etcd and kube-apiserver. They are not built here, because that takes minutes. */
  readonly kube?: boolean;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: ToolProgress) => void;
}): Promise<Tools> {
  const { env, signal, onProgress } = options;
  // Report missing Kubernetes programs before MySQL is downloaded.
  const kube = options.kube === true ? await findKube(env, signal) : undefined;
  const [mysqld, [setpriv]] = await Promise.all([
    findMysqld({ env, signal, onProgress }),
    findOnPath('setpriv', env),
  ]);
  return { mysqld, setpriv: setpriv ?? null, ...(kube !== undefined && { kube }) };
}

async function findKube(
  env: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<ControlPlanePrograms> {
  const found = await findKubeParts(LOCAL_CONTROL_PLANE, { env, signal, build: 'never' });
  return {
    etcd: found.etcd.file,
    kubeApiServer: found['kube-apiserver'].file,
    kubeControllerManager: found['kube-controller-manager'].file,
  };
}
