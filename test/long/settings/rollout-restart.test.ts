/** The real `kubectl rollout restart`, with a real API server and the controller's own rights. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { it } from 'node:test';
import { CURRENT_ROOT } from '../../compatibility/released.ts';
import { startController } from '../../integration/controller/controller-process.ts';
import { FakeNodes } from '../../integration/controller/fake-nodes.ts';
import { startControlPlane } from '../../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../../support/kube/find.ts';
import { kubectl } from '../../support/kube/kubectl.ts';
import { waiting } from '../../support/wait.ts';

const RIGHTS = ['service-account', 'cluster-role', 'cluster-role-binding', 'role', 'role-binding'];
const RESTARTED_AT = 'kubectl.kubernetes.io/restartedAt';
const eventually = waiting({ withinMs: 300_000, everyMs: 500 });
const skip = await whyNoControlPlane();

it('kubectl rollout restart restarts the members once, and is kept on the proxy', {
  skip,
}, async (t) => {
  const plane = await startControlPlane({ signal: AbortSignal.timeout(300_000) });
  const nodes = new FakeNodes(plane, 'default');
  let controller = null;
  t.after(async () => {
    await controller?.kill('SIGKILL');
    await nodes.end();
    await plane.stop();
  });
  nodes.start();
  const run = async (...args) => {
    const { code, stdout, stderr } = await kubectl(plane, args, { timeoutMs: 330_000 });
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const get = async (name) => JSON.parse(await run('get', '-n', 'default', name, '-o', 'json'));
  const change = (spec) =>
    run('patch', '-n', 'default', 'myc/demo', '--type=merge', '-p', JSON.stringify({ spec }));
  const restarts = () => nodes.happened.filter((it) => /^demo-\d (went|handed over)/.test(it));
  const file = (name) => `--filename=${join(CURRENT_ROOT, 'manifests', name)}`;
  const base = ['namespace', ...RIGHTS.map((it) => `controller-${it}`), 'webhook-rbac'];
  await run('apply', file('crds'), ...base.map((it) => file(`base/${it}.yaml`)));
  await run('wait', '--for=condition=Established', file('crds'));
  const token = (await run('create', 'token', '-n', 'radondb-system', 'radondb-controller')).trim();
  const kubeconfig = await plane.kubeconfigFor({ token });
  controller = startController(kubeconfig, {});
  await run('apply', '-n', 'default', file('samples/cluster.yaml'));
  const schedule = `0 ${(new Date().getUTCHours() + 12) % 24} * * *`;
  await change({
    maintenance: { schedule, duration: '1h' },
    routing: { proxy: { enabled: true } },
  });
  await run('wait', '-n', 'default', '--for=condition=ProxyReady', '--timeout=300s', 'myc/demo');
  await run('wait', '-n', 'default', '--for=condition=Ready', '--timeout=300s', 'myc/demo');

  await run('rollout', 'restart', '-n', 'default', 'statefulset/demo', 'deployment/demo-proxy');
  await eventually('the first member restarts', () => restarts().length > 0, { everyMs: 10 });
  await controller.kill('SIGKILL');
  controller = startController(kubeconfig, {});
  const isDone = async () => (await get('myc/demo')).status.operations?.[0].state === 'Done';
  await eventually('the restart is done', isDone);

  // The controller applies both objects again, which must neither remove nor repeat the request.
  await change({ mysql: { config: { big_tables: true } }, routing: { proxy: { replicas: 3 } } });
  await eventually('the proxy is applied again', async () => {
    const { metadata, status } = await get('myc/demo');
    const { spec } = await get('deployment/demo-proxy');
    return spec.replicas === 3 && status.observedGeneration === metadata.generation;
  });
  for (const name of ['statefulset/demo', 'deployment/demo-proxy'])
    assert.match((await get(name)).spec.template.metadata.annotations[RESTARTED_AT], /^\d{4}-/);
  assert.equal((await get('myc/demo')).status.maintenance.pending, undefined);
  assert.deepEqual(restarts(), ['demo-2 went', 'demo-1 went', 'demo-0 handed over', 'demo-0 went']);
});
