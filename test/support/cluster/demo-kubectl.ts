import assert from 'node:assert/strict';
import { join } from 'node:path';
import { findControlPlane } from '../kube/find.ts';
import { kubectl } from '../kube/kubectl.ts';
import type { DemoCluster } from './radondb-command.ts';

/** kubectl for a local cluster. It returns the standard output of a command that must succeed. */
export async function kubectlOf(demo: DemoCluster) {
  const target = {
    kubectlFile: (await findControlPlane()).kubectl.file,
    adminKubeconfigPath: join(demo.data, 'kubeconfig'),
    directory: demo.folder,
  };
  return async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await kubectl(target, args);
    assert.equal(code, 0, stderr);
    return stdout;
  };
}

/** Lets a test block an applier for as long as it needs. By default, the agent ends such a session. */
export async function keepBlockingSessions(demo: DemoCluster) {
  const patch = JSON.stringify({ spec: { ha: { endBlockingSessions: 'none' } } });
  await (await kubectlOf(demo))('patch', 'myc', 'demo', '--type=merge', '-p', patch);
}
