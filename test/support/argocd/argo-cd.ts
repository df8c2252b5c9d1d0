/** Argo CD's own libraries as a child process. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

export const ARGO_MANAGER = 'argocd-controller';

/**
 * `ask` takes one request at a time (see lib/binaries/kube/gitops/argocd/evaluate.go), and throws Argo CD's errors.
 * @param program the file of argocd-core
 */
export function startArgoCd(program, kubeconfig) {
  const child = spawn(program, ['evaluate', kubeconfig]);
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
      if (done) throw new Error(`argocd-core has ended: ${log}`);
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
