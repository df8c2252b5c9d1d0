/** What a node is made of: Kubernetes' and containerd's programs from the cache, runc and the network plugins of the machine. */
import { access } from 'node:fs/promises';
import { findKubeParts, findOnPath, NODE_PARTS } from '@radondb/binaries';

export type Programs = Readonly<Record<(typeof NODE_PARTS)[number] | 'runc', string>> & {
  /** The folder with `bridge`, `host-local`, `portmap`, `loopback`. */
  readonly networkPlugins: string;
  /** If set, it enforces NetworkPolicies on each node. */
  readonly kubeRouter?: string;
};

const PLUGIN_FOLDERS = ['/usr/lib/cni', '/opt/cni/bin'];

/** @throws Error that says what to install */
export async function findPrograms(env: NodeJS.ProcessEnv): Promise<Programs> {
  const found = await findKubeParts(NODE_PARTS, { env, build: 'never' }).catch((cause: unknown) => {
    const said = cause instanceof Error ? cause.message : String(cause);
    throw new Error(`${said} (npm run tools -- --nodes builds all that a node needs)`, { cause });
  });
  const path = `${env['PATH'] ?? ''}:/usr/sbin:/sbin`;
  const [runc] = await findOnPath('runc', { ...env, PATH: path });
  const folders = await Promise.all(
    PLUGIN_FOLDERS.map(async (folder) =>
      (await access(`${folder}/bridge`).then(
        () => true,
        () => false,
      ))
        ? [folder]
        : [],
    ),
  );
  const [networkPlugins] = folders.flat();
  if (runc === undefined || networkPlugins === undefined)
    throw new Error(
      'a node needs runc and the CNI plugins: apt-get install runc containernetworking-plugins iptables',
    );
  const files = Object.fromEntries(NODE_PARTS.map((name) => [name, found[name].file]));
  return { ...files, runc, networkPlugins } as unknown as Programs;
}

/** @throws Error that says what to install */
export async function findKubeRouter(env: NodeJS.ProcessEnv): Promise<string> {
  const [file] = await findOnPath('kube-router', env);
  if (file !== undefined) return file;
  throw new Error('Enforcing NetworkPolicies needs kube-router on PATH. See test/e2e/README.md.');
}
