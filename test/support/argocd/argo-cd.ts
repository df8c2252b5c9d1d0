/** Argo CD's own code (tools/argocd) as a child process. The first build takes several minutes. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { runCommand } from '@radondb/tools';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const PROGRAM = join(ROOT, '.build/argocd');

export const ARGO_MANAGER = 'argocd-controller';

async function go(...args) {
  const env = { ...process.env, CGO_ENABLED: '0', GOFLAGS: '', GOWORK: 'off' };
  const cwd = join(ROOT, 'tools/argocd');
  const { code, stdout, stderr } = await runCommand({ file: 'go', args }, { env, cwd });
  assert.equal(code, 0, stderr);
  return stdout.trim();
}

/** @returns the path of Argo CD's CRD for Applications */
export async function buildArgoCd() {
  await go('build', '-buildvcs=false', '-trimpath', '-ldflags', '-s -w', '-o', PROGRAM, '.');
  const module = await go('list', '-m', '-f', '{{.Dir}}', 'github.com/argoproj/argo-cd/v3');
  return join(module, 'manifests/crds/application-crd.yaml');
}

/** `ask` takes one request at a time (see tools/argocd/main.go) and throws Argo CD's errors. */
export function startArgoCd(kubeconfig) {
  const child = spawn(PROGRAM, [kubeconfig]);
  const closed = once(child, 'close');
  let log = '';
  child.stderr.on('data', (text) => {
    log += text;
  });
  const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    async ask(request) {
      child.stdin.write(`${JSON.stringify(request)}\n`);
      const { done, value } = await answers.next();
      if (done) throw new Error(`tools/argocd has ended: ${log}`);
      const { error, result } = JSON.parse(value);
      if (error !== undefined) throw new Error(error);
      return result;
    },
    async stop() {
      child.stdin.end();
      await closed;
    },
  };
}
