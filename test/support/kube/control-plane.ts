/** A real Kubernetes API for tests, with kubectl. */
import {
  type ControlPlaneOptions as Options,
  type ControlPlane as RunningPlane,
  startControlPlane as start,
} from '../../../local-runtime/src/kube/control-plane.ts';
import { findControlPlane } from './find.ts';
import type { KubectlTarget } from './kubectl.ts';

/** A running control plane. Stop it in an `after` hook. */
export type ControlPlane = RunningPlane & KubectlTarget;
export type ControlPlaneOptions = Omit<Options, 'programs'>;

/** @throws KubeMissingError when a program is missing; Error with a log's end when one does not start. */
export async function startControlPlane(options: ControlPlaneOptions): Promise<ControlPlane> {
  const found = await findControlPlane();
  const programs = { etcd: found.etcd.file, kubeApiServer: found['kube-apiserver'].file };
  // Otherwise it dials the cluster IP of a webhook's Service, which is not on this machine.
  const apiServerArgs = ['--enable-aggregator-routing=true', ...(options.apiServerArgs ?? [])];
  const plane = await start({ ...options, apiServerArgs, programs });
  // Not copied: it says what runs now.
  return Object.assign(plane, { kubectlFile: found.kubectl.file });
}
