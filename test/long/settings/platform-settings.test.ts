/**
 * Pod, Service and policy settings on a real kube-apiserver that enforces the restricted Pod
 * Security Standard and, as OpenShift does, owner references. Pods and agents are simulated.
 */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseAllDocuments } from 'yaml';
import {
  type ControllerProcess,
  startController,
} from '../../integration/controller/controller-process.ts';
import { FakeNodes } from '../../integration/controller/fake-nodes.ts';
import { type ControlPlane, startControlPlane } from '../../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../../support/kube/find.ts';
import { waiting } from '../../support/wait.ts';
import { applyKinds, mustSucceed } from '../../support/webhook/registered.ts';

const MANIFESTS = fileURLToPath(new URL('../../../manifests/', import.meta.url));
const SPEC = {
  storage: { annotations: { tier: 'gold' }, labels: { team: 'shop' } },
  routing: {
    service: { loadBalancerSourceRanges: ['10.0.0.0/8'], externalTrafficPolicy: 'Local' },
    any: { type: 'LoadBalancer', loadBalancerClass: 'example.com/lb', nodePort: 30_306 },
  },
  networkPolicy: {
    clients: [{ podSelector: {} }, { ipBlock: { cidr: '10.0.0.0/8', except: ['10.1.0.0/16'] } }],
    metrics: [{ namespaceSelector: { matchLabels: { team: 'monitoring' } } }],
  },
  pod: {
    imagePullSecrets: [{ name: 'registry' }],
    imagePullPolicy: 'Always',
    securityContext: { omitDefaultIds: true },
    env: [
      { name: 'EMPTY', value: '' },
      { name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
    ],
    volumes: [
      { name: 'rules', configMap: { name: 'rules', items: [{ key: 'a', path: 'a' }] } },
      { name: 'spool', emptyDir: { sizeLimit: '1024Mi' } },
      { name: 'shared', persistentVolumeClaim: { claimName: 'shared', readOnly: false } },
    ],
    volumeMounts: [{ name: 'shared', mountPath: '/mnt/shared', readOnly: false }],
    sidecars: [
      {
        name: 'shipper',
        image: 'shipper:1',
        args: [],
        ports: [{ containerPort: 2020 }],
        resources: { limits: { cpu: 1 } },
      },
    ],
  },
};

describe('platform settings', { skip: await whyNoControlPlane() }, () => {
  let plane: ControlPlane;
  let nodes: FakeNodes;
  let controller: ControllerProcess;
  const run = (command, stdin) =>
    mustSucceed(plane, command.split(' '), stdin && JSON.stringify(stdin));
  const get = async (what) => JSON.parse(await run(`get ${what} -o json`));
  const patch = (spec) => run(`patch myc demo --type=merge -p ${JSON.stringify({ spec })}`);
  const until = waiting({
    withinMs: 90_000,
    everyMs: 300,
    explain: () => controller.log().slice(-3_000),
  });
  const podIds = async () => (await get('pods')).items.map(({ metadata }) => metadata.uid);

  before(async () => {
    plane = await startControlPlane({
      signal: AbortSignal.timeout(120_000),
      apiServerArgs: ['--enable-admission-plugins=OwnerReferencesPermissionEnforcement'],
    });
    await applyKinds(plane);
    const built = await mustSucceed(plane, ['kustomize', `${MANIFESTS}overlays/openshift`]);
    const objects = parseAllDocuments(built).map((it) => it.toJS());
    assert.doesNotMatch(JSON.stringify(objects.filter((it) => it.kind === 'Deployment')), /65532/);
    const items = objects.filter(({ kind }) => /Namespace|ServiceAccount|Role/.test(kind));
    await run('apply -f -', { apiVersion: 'v1', kind: 'List', items });
    await run('label namespace default pod-security.kubernetes.io/enforce=restricted');
    const token = await run('create token -n radondb-system radondb-controller');
    controller = startController(await plane.kubeconfigFor({ token: token.trim() }));
    nodes = new FakeNodes(plane, 'default');
    nodes.start();
    await run('apply -f -', {
      apiVersion: 'radondb.com/v1',
      kind: 'MysqlCluster',
      metadata: { name: 'demo' },
      spec: SPEC,
    });
    await until('Ready', async () =>
      (await get('myc demo')).status?.conditions?.some(
        (it) => it.type === 'Ready' && it.status === 'True',
      ),
    );
  });
  after(async () => {
    await controller?.kill('SIGKILL');
    await nodes?.end();
    await plane?.stop();
  });

  it('are accepted, and the controller then comes to rest', async () => {
    assert.equal((await get('svc demo-any')).spec.ports[0].nodePort, 30_306);
    assert.equal((await get('pvc data-demo-0')).metadata.annotations.tier, 'gold');
    const applies = async () =>
      (await run('get --raw /metrics'))
        .split('\n')
        .filter((it) =>
          /^apiserver_request_total.*resource="(statefulsets|services|networkpolicies|persistentvolumeclaims)".*"APPLY"/.test(
            it,
          ),
        );
    await until('no more writes', async () => {
      const earlier = await applies();
      await sleep(3_000);
      return earlier.length > 0 && String(await applies()) === String(earlier);
    });
  });

  it('can be taken back without a restart', async () => {
    const pods = await podIds();
    await patch({
      routing: null,
      networkPolicy: { enabled: false },
      storage: { annotations: null },
    });
    await until('no policy', async () => (await get('netpol')).items.length === 0);
    await until('ClusterIP', async () => (await get('svc demo-any')).spec.type === 'ClusterIP');
    // No garbage collector runs here to release the pods of the old StatefulSet.
    await until(
      'the deletion',
      async () => (await get('sts demo')).metadata.deletionTimestamp !== undefined,
    );
    await run('patch sts demo --type=merge -p {"metadata":{"finalizers":null}}');
    await until('a new StatefulSet', async () => (await get('sts')).items.length === 1);
    assert.equal(
      (await get('sts demo')).spec.volumeClaimTemplates[0].metadata.annotations,
      undefined,
    );
    assert.deepEqual(await podIds(), pods);
  });

  it('let the controller change the owners of claims and Secrets', async () => {
    for (const [reclaimPolicy, owners] of [
      ['Delete', 1],
      ['Retain', 0],
    ]) {
      await patch({ storage: { reclaimPolicy } });
      await until(reclaimPolicy, async () => {
        const { items } = await get('pvc/data-demo-0 secret/demo-internal');
        return items.every(({ metadata }) => (metadata.ownerReferences ?? []).length === owners);
      });
    }
  });
});
