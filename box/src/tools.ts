import {
  type FetchProgress,
  findKubeParts,
  findMysqld,
  findOnPath,
  LOCAL_CONTROL_PLANE,
  type MysqlInstallation,
} from '@radondb/tools';
import type { ControlPlanePrograms } from './kube/control-plane.ts';

/** What is being fetched. */
export type ToolProgress = FetchProgress;

/** The programs of this machine that members are made of. */
export interface Tools {
  readonly mysqld: MysqlInstallation;
  readonly setpriv: string | null;
  /** A real control plane, when one was asked for. */
  readonly kube?: ControlPlanePrograms;
}

/** @throws ToolMissingError when there is no MySQL and none can be fetched; KubeMissingError when `kube` cannot be had */
export async function findTools(options: {
  readonly env: NodeJS.ProcessEnv;
  /** Whether a real etcd and kube-apiserver are wanted. They are never built here: that takes minutes. */
  readonly kube?: boolean;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: ToolProgress) => void;
}): Promise<Tools> {
  const { env, signal, onProgress } = options;
  // First: what is missing is told before anything is fetched.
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
