/** `kubectl scale` from one voter to five and back, on real servers, while a client writes. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findControlPlane, whyNoControlPlane } from '../../../support/kube/find.ts';
import { kubectl as runKubectl } from '../../../support/kube/kubectl.ts';
import { type SteadyWriter, steadyWriter } from '../../../support/workloads/steady-writer.ts';

const ONE_VOTER = fileURLToPath(
  new URL('../../../support/cluster/one-voter.yaml', import.meta.url),
);
const skip = await whyNoControlPlane();

describe('a cluster that is scaled while clients write', { skip }, () => {
  let demo: DemoCluster;
  let kubectl: (...args: readonly string[]) => Promise<string>;
  let writer: SteadyWriter;

  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '-f', ONE_VOTER);
    const { kubectl: tool } = await findControlPlane();
    const target = {
      kubectlFile: tool.file,
      adminKubeconfigPath: join(demo.data, 'kubeconfig'),
      directory: demo.folder,
    };
    kubectl = async (...args) => {
      const { code, stdout, stderr } = await runKubectl(target, args, {
        stdin: '',
        timeoutMs: 120_000,
      });
      assert.equal(code, 0, `kubectl ${args.join(' ')}: ${stdout}${stderr}`);
      return stdout.trim();
    };
    await kubectl('wait', '--for=condition=Ready', 'myc/demo', '--timeout=100s');
    const login = await demo.login();
    writer = await steadyWriter(login);
  });
  after(async () => {
    await writer?.close();
    await demo.close();
  });

  const scale = async (replicas: number): Promise<void> => {
    await kubectl('scale', 'myc', 'demo', `--replicas=${replicas}`);
    await demo.eventually(
      `${replicas} voters`,
      async () => {
        const status = JSON.parse(await kubectl('get', 'myc', 'demo', '-o', 'json')).status;
        const pods = (await kubectl('get', 'pods', '-o', 'name')).split('\n');
        const ready = status.conditions.find((it: { type: string }) => it.type === 'Ready');
        return (
          ready.status === 'True' &&
          status.readyMembers === `${replicas}/${replicas}` &&
          pods.length === replicas
        );
      },
      240_000,
    );
  };

  for (const replicas of [3, 5, 3, 1]) {
    it(`to ${replicas}: by kubectl alone, without a restart of who is there`, async (t) => {
      const earlier = new Map(
        ((await demo.status()).members ?? []).map((it) => [it.name, it.local?.mysqldPid]),
      );
      writer.measure();
      await scale(replicas);
      const { longestStallMs, written } = writer.measure();
      t.diagnostic(
        `to ${replicas}: ${written} writes, longest time without one ${longestStallMs} ms`,
      );
      assert.ok(written > 0);
      for (const member of (await demo.status()).members ?? []) {
        const pid = earlier.get(member.name);
        if (pid !== undefined) assert.equal(member.local?.mysqldPid, pid, member.name);
      }
    });
  }

  it('has every write that was acknowledged, and the volumes of those that left', async () => {
    await writer.stop();
    writer.assertStored(await demo.sql('SELECT n FROM app.steady'));
    const claims = await kubectl('get', 'pvc', '-o', 'name');
    assert.equal(claims.split('\n').length, 5);
  });
});
