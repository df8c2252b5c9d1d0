/** The controller on a real kube-apiserver, under an admission policy and with a clock that jumps. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import {
  type ControllerProcess,
  startController,
} from '../../../integration/controller/controller-process.ts';
import { FakeNodes } from '../../../integration/controller/fake-nodes.ts';
import { type ControlPlane, startControlPlane } from '../../../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../../../support/kube/find.ts';
import { kubectl } from '../../../support/kube/kubectl.ts';
import { waiting } from '../../../support/wait.ts';

const MANIFESTS = fileURLToPath(new URL('../../../../manifests/', import.meta.url));
const RIGHTS = ['service-account', 'cluster-role', 'cluster-role-binding', 'role', 'role-binding'];
const POLICY = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: services }
spec:
  matchConstraints:
    resourceRules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [services] }]
  validations: [{ expression: "object.metadata.name != 'demo-any'", message: This selector is taken }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: services }
spec: { policyName: services, validationActions: [Deny] }
`;
/** Each SIGUSR2 moves the clock of the process 300 days ahead, or back again. */
const JUMP = `const now = Date.now; let ms = 0; Date.now = () => now() + ms;
  process.on('SIGUSR2', () => { ms = ms === 0 ? 300 * 86400000 : 0; });`;

describe('the controller on a real kube-apiserver', { skip: await whyNoControlPlane() }, () => {
  let plane: ControlPlane;
  let nodes: FakeNodes;
  let controller: ControllerProcess;

  const run = async (args: readonly string[], stdin?: string): Promise<string> => {
    const result = await kubectl(plane, args, stdin === undefined ? {} : { stdin });
    assert.equal(result.code, 0, `kubectl ${args.join(' ')}: ${result.stderr}`);
    return result.stdout;
  };
  const get = async (...what) => JSON.parse(await run(['get', ...what, '-o', 'json']));
  const conditionOf = async (type: string) =>
    (await get('-n', 'shop', 'myc/demo')).status?.conditions?.find((it) => it.type === type);
  const until = waiting({
    withinMs: 180_000,
    everyMs: 500,
    explain: () => controller?.log().slice(-3_000),
  });

  before(async () => {
    plane = await startControlPlane({ signal: AbortSignal.timeout(180_000) });
    await run(['apply', '-f', '-'], POLICY);
    await run(['apply', '-f', `${MANIFESTS}crds`]);
    await run(['wait', '--for=condition=Established', '--timeout=60s', '-f', `${MANIFESTS}crds`]);
    for (const name of ['namespace', 'webhook-rbac', ...RIGHTS.map((it) => `controller-${it}`)])
      await run(['apply', '-f', `${MANIFESTS}base/${name}.yaml`]);
    await run(['create', 'namespace', 'shop']);
    const probe = ['create', 'service', 'clusterip', 'demo-any', '--tcp=1', '--dry-run=server'];
    await until('the policy is in force', async () =>
      (await kubectl(plane, probe)).stderr.includes('is taken'),
    );
    const token = await run(['create', 'token', '-n', 'radondb-system', 'radondb-controller']);
    nodes = new FakeNodes(plane, 'shop');
    nodes.start();
    const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(JUMP)}`;
    controller = startController(await plane.kubeconfigFor({ token: token.trim() }), {
      NODE_OPTIONS,
    });
  });
  after(async () => {
    await controller?.kill('SIGKILL');
    await nodes?.end();
    await plane?.stop();
  });

  it('starts a cluster although a Service is refused, and quotes the policy', async () => {
    await run(['apply', '-n', 'shop', '-f', `${MANIFESTS}samples/cluster.yaml`]);
    await until('it is ready', async () => (await conditionOf('Ready'))?.status === 'True');
    assert.match(
      (await conditionOf('ResourcesRefused')).message,
      /Service demo-any: .*This selector is taken/,
    );
    await run(['delete', 'validatingadmissionpolicybinding', 'services']);
    await until('the refusal has ended', async () => !(await conditionOf('ResourcesRefused')));
    const { items } = await get('-n', 'shop', 'services');
    assert.equal(items.length, 4);
    for (const { metadata, spec } of items) {
      const labels = Object.entries(spec.selector).map((it) => it.join('='));
      const pods = await get(
        '-n',
        'shop',
        'pods',
        '-l',
        labels.filter((it) => !it.startsWith('radondb.com/r')).join(),
      );
      assert.equal(pods.items.length, 3, metadata.name);
    }
  });

  it('reports a jump of its clock, and renews no certificate because of it', async () => {
    const secrets = async () =>
      (await get('secrets', '--all-namespaces')).items.map((it) => [
        it.metadata.name,
        it.metadata.resourceVersion,
      ]);
    const before = await secrets();
    controller.signal('SIGUSR2');
    const { message } = await until('it is reported', () => conditionOf('ClockSkew'));
    assert.match(message, /the API server is 300 d behind/);
    controller.signal('SIGUSR2');
    await until('it has ended', async () => !(await conditionOf('ClockSkew')));
    assert.deepEqual(await secrets(), before);
  });
});
