/** The overlay for one namespace on a real kube-apiserver: the controller gets along with the rights that it has there, and no others. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import {
  type ControllerProcess,
  startController,
} from '../../integration/controller/controller-process.ts';
import { FakeNodes } from '../../integration/controller/fake-nodes.ts';
import { type ControlPlane, startControlPlane } from '../../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../../support/kube/find.ts';
import { kubectl } from '../../support/kube/kubectl.ts';

const MANIFESTS = fileURLToPath(new URL('../../../manifests/', import.meta.url));
const WITHIN_MS = 120_000;

describe('the operator for one namespace', { skip: await whyNoControlPlane() }, () => {
  let plane: ControlPlane;
  let nodes: FakeNodes | undefined;
  let controller: ControllerProcess | undefined;

  const run = async (...args: string[]): Promise<string> => {
    const result = await kubectl(plane, args);
    assert.equal(result.code, 0, `kubectl ${args.join(' ')}: ${result.stderr}`);
    return result.stdout;
  };

  before(async () => {
    plane = await startControlPlane({ signal: AbortSignal.timeout(WITHIN_MS) });
    await run('apply', '-k', `${MANIFESTS}overlays/namespaced`);
    await run('create', 'namespace', 'elsewhere');
    const token = await run('create', 'token', '-n', 'radondb-system', 'radondb-controller');
    const kubeconfig = await plane.kubeconfigFor({ token: token.trim() });
    nodes = new FakeNodes(plane, 'databases');
    nodes.start();
    // As the overlay's Deployment has it.
    controller = startController(kubeconfig, { RADONDB_WATCH_NAMESPACE: 'databases' });
  });
  after(async () => {
    await controller?.kill('SIGKILL');
    await nodes?.end();
    await plane?.stop();
  });

  it('makes the webhook its certificates, and then a cluster', async () => {
    const end = performance.now() + WITHIN_MS;
    const secret = ['get', '-n', 'radondb-system', 'secret/radondb-webhook-certificates'];
    while ((await kubectl(plane, secret)).code !== 0) {
      assert.ok(performance.now() < end, controller?.log());
      await sleep(100);
    }
    // Nobody is behind its Service here.
    await run(
      'delete',
      'validatingwebhookconfiguration,mutatingwebhookconfiguration',
      'radondb-webhook',
    );
    const sample = `${MANIFESTS}samples/single.yaml`;
    await run('apply', '-n', 'elsewhere', '-f', sample);
    await run('apply', '-n', 'databases', '-f', sample);
    await run('wait', '-n', 'databases', 'myc/single', '--for=condition=Ready', '--timeout=50s');
  });

  it('was refused nothing that it asked for, and looked at no other namespace', async () => {
    const refused = (controller?.log() ?? '').split('\n').filter((line) => /forbidden/i.test(line));
    assert.deepEqual(refused, []);
    const elsewhere = await run('get', '-n', 'elsewhere', 'myc/single', '-o', 'json');
    assert.deepEqual(JSON.parse(elsewhere).status, { observedGeneration: -1 });
    const made = await run('get', '-n', 'elsewhere', 'sts,svc,cm,secret', '-o', 'name');
    assert.doesNotMatch(made, /single/);
  });
});
