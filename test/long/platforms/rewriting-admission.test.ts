/** A real API server rewrites the resources in the StatefulSet, as GKE Autopilot does. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { it } from 'node:test';
import { CURRENT_ROOT } from '../../compatibility/released.ts';
import { apiCall } from '../../integration/controller/api-call.ts';
import { startController } from '../../integration/controller/controller-process.ts';
import { FakeNodes } from '../../integration/controller/fake-nodes.ts';
import { startControlPlane } from '../../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../../support/kube/find.ts';
import { kubectl } from '../../support/kube/kubectl.ts';
import { eventually } from '../../support/wait.ts';

const ADMISSION = 'admissionregistration.k8s.io/v1';
const RIGHTS = ['service-account', 'cluster-role', 'cluster-role-binding', 'role', 'role-binding'];
const expression =
  "[JSONPatch{op: 'add', path: '/spec/template/spec/containers/0/resources/requests/cpu', value: '500m'}]";
const POLICY = {
  matchConstraints: {
    resourceRules: [
      {
        apiGroups: ['apps'],
        apiVersions: ['v1'],
        resources: ['statefulsets'],
        operations: ['CREATE', 'UPDATE'],
      },
    ],
  },
  reinvocationPolicy: 'Never',
  mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression } }],
};
const skip = await whyNoControlPlane();

it('the controller stops applying a StatefulSet that admission rewrites', { skip }, async (t) => {
  const plane = await startControlPlane({ signal: AbortSignal.timeout(180_000) });
  const nodes = new FakeNodes(plane, 'default');
  let controller = null;
  t.after(async () => {
    await controller?.kill('SIGKILL');
    await nodes.end();
    await plane.stop();
  });
  nodes.start();
  const run = async (...args) => {
    const { code, stdout, stderr } = await kubectl(plane, args);
    assert.equal(code, 0, stderr);
    return stdout;
  };
  for (const [kind, plural, spec] of [
    ['MutatingAdmissionPolicy', 'mutatingadmissionpolicies', POLICY],
    ['MutatingAdmissionPolicyBinding', 'mutatingadmissionpolicybindings', { policyName: 'cpu' }],
  ]) {
    const object = { apiVersion: ADMISSION, kind, metadata: { name: 'cpu' }, spec };
    await apiCall(plane, 'POST', `/apis/${ADMISSION}/${plural}`, object);
  }
  const file = (name) => `--filename=${join(CURRENT_ROOT, 'manifests', name)}`;
  const base = ['namespace', ...RIGHTS.map((it) => `controller-${it}`), 'webhook-rbac'];
  await run('apply', file('crds'), ...base.map((it) => file(`base/${it}.yaml`)));
  await run('wait', '--for=condition=Established', file('crds'));
  const token = (await run('create', 'token', '-n', 'radondb-system', 'radondb-controller')).trim();
  controller = startController(await plane.kubeconfigFor({ token }), {});
  await run('apply', '-n', 'default', file('samples/cluster.yaml'));
  await run('wait', '-n', 'default', '--for=condition=Ready', '--timeout=120s', 'myc/demo');
  assert.match(await run('get', '-n', 'default', 'sts/demo', '-o', 'yaml'), /cpu: 500m/);

  const applies = async () =>
    (await run('get', '--raw', '/metrics')).match(
      /^apiserver_request_total.*"statefulsets".*"APPLY".*/gm,
    );
  const before = await applies();
  assert.ok(before.length > 0);
  const port = /"port":(\d+).*controller runs/.exec(controller.log())[1];
  const reconciles = async () => {
    const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    const counts = text.matchAll(/^controller_runtime_reconcile_total.*"mysqlcluster".* (\d+)$/gim);
    return counts.reduce((sum, [, count]) => sum + Number(count), 0);
  };
  // The first one may have begun before the applies were counted.
  const wanted = (await reconciles()) + 2;
  await eventually('two more reconciles', async () => (await reconciles()) >= wanted, {
    everyMs: 500,
  });
  assert.deepEqual(await applies(), before);
});
