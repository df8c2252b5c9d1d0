/** The Helm chart by real helm: it is manifests/base, and what it installs, upgrades and leaves behind on a real kube-apiserver. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { findKubeParts } from '@radondb/binaries';
import { parseAllDocuments } from 'yaml';
import { FIRST_RELEASE, releasedRoot } from '../../compatibility/released.ts';
import { apiCall, type Json } from '../../integration/controller/api-call.ts';
import { type ControlPlane, startControlPlane } from '../../support/kube/control-plane.ts';
import { findControlPlane, whyNoControlPlane } from '../../support/kube/find.ts';
import { kubectl } from '../../support/kube/kubectl.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const CHART = join(ROOT, 'manifests/helm/radondb-mysql');
const WITHIN_MS = 120_000;
const NAMESPACE = 'operators';
const DEFINITION =
  '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/mysqlclusters.radondb.com';
const CLUSTER = '/apis/radondb.com/v1/namespaces/shop/mysqlclusters/demo';

const found = await findKubeParts(['helm'], { env: process.env, build: 'never' }).then(
  (it) => ({ file: it.helm.file }),
  (error: unknown) => ({ reason: error instanceof Error ? error.message : String(error) }),
);
const CI = process.env['CI'] === 'true';

describe('the Helm chart', {
  skip: CI ? false : 'reason' in found ? found.reason : await whyNoControlPlane(),
}, () => {
  let folder: string;
  let plane: ControlPlane;

  const helm = async (args: readonly string[]): Promise<{ ok: boolean; text: string }> => {
    assert.ok('file' in found, 'reason' in found ? found.reason : '');
    const home = (name: string) => join(folder, name);
    return await new Promise((resolve) =>
      execFile(
        found.file,
        [...args],
        {
          timeout: WITHIN_MS,
          maxBuffer: 64 * 1024 ** 2,
          env: {
            PATH: process.env['PATH'],
            HOME: folder,
            KUBECONFIG: plane.adminKubeconfigPath,
            ...{ HELM_CACHE_HOME: home('cache'), HELM_CONFIG_HOME: home('config') },
            HELM_DATA_HOME: home('data'),
          },
        },
        (error, stdout, stderr) =>
          resolve({ ok: error === null, text: error === null ? stdout : `${stdout}${stderr}` }),
      ),
    );
  };
  const ok = async (args: readonly string[]): Promise<string> => {
    const { ok: isOk, text } = await helm(args);
    assert.ok(isOk, `helm ${args.join(' ')}: ${text}`);
    return text;
  };
  const admin = async (args: readonly string[], stdin = ''): Promise<string> => {
    const { code, stdout, stderr } = await kubectl(plane, args, { stdin });
    assert.equal(code, 0, `kubectl ${args.join(' ')}: ${stderr}`);
    return stdout;
  };
  const template = async (namespace: string, values: readonly string[] = []): Promise<Json[]> =>
    objectsOf(await ok(['template', 'radondb', CHART, '--namespace', namespace, ...values]));

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'radondb-helm-'));
    plane = await startControlPlane({ signal: AbortSignal.timeout(WITHIN_MS) });
  });
  after(async () => {
    await plane?.stop();
    await rm(folder, { recursive: true, force: true });
  });

  it('is what helm lint takes', async () => {
    assert.match(await ok(['lint', '--strict', CHART]), /0 chart\(s\) failed/);
  });

  it('with its default values is manifests/base and the kinds, and the namespace is helm’s to make', async () => {
    const { kubectl: program } = await findControlPlane();
    const { stdout } = await kubectl({ ...plane, kubectlFile: program.file }, [
      'kustomize',
      join(ROOT, 'manifests'),
    ]);
    const base = objectsOf(stdout).filter((it) => it.kind !== 'Namespace');
    const rendered = await template('radondb-system');
    const definitions = rendered.filter((it) => it.kind === 'CustomResourceDefinition');
    assert.equal(definitions.length, (await readdir(join(ROOT, 'manifests/crds'))).length - 1);
    for (const { metadata } of definitions) {
      assert.equal(metadata.annotations['helm.sh/resource-policy'], 'keep');
      assert.equal(
        metadata.annotations['argocd.argoproj.io/sync-options'],
        'Prune=false,Delete=false',
      );
      delete metadata.annotations['helm.sh/resource-policy'];
    }
    assert.deepEqual(rendered.toSorted(byId), base.toSorted(byId));
  });

  it('every value changes what its name says, and kube-apiserver takes the result', async () => {
    const digest = `sha256:${'ab'.repeat(32)}`;
    await writeFile(
      join(folder, 'values.json'),
      JSON.stringify({
        images: {
          operator: { repository: 'mirror:5000/a/operator', tag: 'x', pullPolicy: 'Always' },
          agent: { repository: 'mirror/agent', digest },
          mysql: { '9.7': 'mirror/mysql:9.7.4' },
        },
        imagePullSecrets: [{ name: 'login' }],
        controller: { replicas: 1, logLevel: 'debug', nodeSelector: { a: 'b' } },
        webhook: {
          replicas: 3,
          port: 10_260,
          healthPort: 10_261,
          hostNetwork: true,
          tolerations: [{ key: 'k', operator: 'Exists' }],
          affinity: { nodeAffinity: {} },
          resources: { limits: { memory: '1Gi' } },
        },
        priorityClass: { name: 'system-cluster-critical', create: false },
        networkPolicies: { enabled: false },
        crds: { install: false },
        openshift: true,
        // Rancher adds these to every release.
        global: { cattle: { clusterId: 'local' }, systemDefaultRegistry: '' },
      }),
    );
    const objects = await template(NAMESPACE, ['--values', join(folder, 'values.json')]);
    const kinds = objects.map((it) => it.kind);
    for (const left of ['NetworkPolicy', 'PriorityClass', 'CustomResourceDefinition'])
      assert.ok(!kinds.includes(left), left);
    assert.ok(!JSON.stringify(objects).includes('radondb-system'));
    assert.doesNotMatch(JSON.stringify(objects), /runAsUser|fsGroup/);
    assert.match(
      JSON.stringify(objects),
      /"secrets","persistentvolumeclaims"\],"verbs":\["delete"/,
    );
    const [controller, webhook] = ['controller', 'webhook'].map((name) =>
      objects.find((it) => it.kind === 'Deployment' && it.metadata.name === `radondb-${name}`),
    );
    const pod = controller.spec.template.spec;
    assert.equal(controller.spec.replicas, 1);
    assert.equal(pod.priorityClassName, 'system-cluster-critical');
    assert.deepEqual([pod.nodeSelector, pod.imagePullSecrets], [{ a: 'b' }, [{ name: 'login' }]]);
    assert.equal(pod.containers[0].image, 'mirror:5000/a/operator:x');
    assert.equal(pod.containers[0].imagePullPolicy, 'Always');
    const env = Object.fromEntries(pod.containers[0].env.map((it: Json) => [it.name, it.value]));
    assert.equal(env['RADONDB_AGENT_IMAGE'], `mirror/agent@${digest}`);
    assert.equal(
      env['RADONDB_MYSQL_IMAGES'],
      '8.4=docker.io/library/mysql:8.4.13.1,9.7=mirror/mysql:9.7.4',
    );
    assert.equal(env['RADONDB_LOG_LEVEL'], 'debug');
    assert.equal(webhook.spec.replicas, 3);
    const { hostNetwork, containers } = webhook.spec.template.spec;
    assert.equal(hostNetwork, true);
    assert.deepEqual(webhook.spec.strategy.rollingUpdate, { maxUnavailable: 1, maxSurge: 0 });
    assert.deepEqual(containers[0].ports, [
      { name: 'https', containerPort: 10_260 },
      { name: 'health', containerPort: 10_261 },
    ]);
    assert.deepEqual(containers[0].env.slice(-2), [
      { name: 'RADONDB_WEBHOOK_PORT', value: '10260' },
      { name: 'RADONDB_WEBHOOK_HEALTH_PORT', value: '10261' },
    ]);
    assert.deepEqual(webhook.spec.template.spec.tolerations, [{ key: 'k', operator: 'Exists' }]);
    assert.deepEqual(webhook.spec.template.spec.affinity, { nodeAffinity: {} });
    assert.equal(webhook.spec.template.spec.containers[0].resources.limits.memory, '1Gi');
    await admin(['create', 'namespace', NAMESPACE]);
    await admin(
      ['create', '--dry-run=server', '-f', '-'],
      objects.map((it) => JSON.stringify(it)).join('\n'),
    );
  });

  it('renders the monitors, rules and dashboards of manifests/monitoring on request', async () => {
    const enabled = (parts: readonly string[]) =>
      parts.flatMap((part) => ['--set', `monitoring.${part}.enabled=true`]);
    const only = ['--show-only', 'templates/monitoring.yaml'];
    const parsed = (objects: Json[]) =>
      objects.toSorted(byId).map(({ data = {}, ...rest }) => ({
        ...rest,
        data: Object.entries(data).map(([name, text]) => [name, JSON.parse(text)]),
      }));
    const all = enabled(['podMonitors', 'rules', 'dashboards']);
    assert.deepEqual(
      parsed(await template('radondb-system', [...only, ...all])),
      parsed(objectsOf(await admin(['kustomize', join(ROOT, 'manifests/monitoring')]))),
    );
    const settings = ['rules.labels.release=stack', 'dashboards.namespace=grafana'];
    const chosen = await template(NAMESPACE, [
      ...only,
      ...enabled(['rules', 'dashboards']),
      ...settings.flatMap((it) => ['--set', `monitoring.${it}`]),
    ]);
    assert.deepEqual(
      chosen.map(({ kind, metadata }) => [kind, metadata.namespace, metadata.labels.release]),
      [
        ['ConfigMap', 'grafana', undefined],
        ['PrometheusRule', NAMESPACE, 'stack'],
      ],
    );
  });

  it('renders the same with the released values, as helm upgrade --reuse-values does', async () => {
    const reusing = join(folder, 'reusing');
    await cp(CHART, reusing, { recursive: true });
    const released = join(
      await releasedRoot(FIRST_RELEASE),
      'manifests/helm/radondb-mysql/values.yaml',
    );
    await cp(released, join(reusing, 'values.yaml'));
    const reused = objectsOf(await ok(['template', 'radondb', reusing, '--namespace', NAMESPACE]));
    assert.deepEqual(reused, await template(NAMESPACE, ['--values', released]));
  });

  const BAD: readonly (readonly [string, RegExp])[] = [
    ['controller.replicas=0', /controller\/replicas|controller\.replicas/],
    ['webhook.replicas=many', /webhook\/replicas|webhook\.replicas/],
    ['controller.logLevel=loud', /controller\/logLevel|controller\.logLevel/],
    ['images.operator.pullPolicy=Sometimes', /pullPolicy/],
    ['images.agent.digest=latest', /images\/agent\/digest|images\.agent\.digest/],
    ['images.operator.repository=Upper Case', /images\/operator\/repository|repository/],
    ['controller.resources.limits.memory=much', /limits\/memory|limits\.memory/],
    ['watchNamespaces={Shop}', /watchNamespaces/],
    ['watchNamespaces={shop,shop}', /watchNamespaces/],
    ['watchNamespaces=shop', /watchNamespaces/],
    ['controler.replicas=2', /controler/],
    ['networkPolicies.enabled=perhaps', /networkPolicies\/enabled|networkPolicies\.enabled/],
  ];
  for (const [value, field] of BAD)
    it(`refuses ${value}, and names the field`, async () => {
      const answer = await helm(['template', 'radondb', CHART, '--set', value]);
      assert.equal(answer.ok, false);
      assert.match(answer.text, field);
    });

  it('installs, changes the kinds when it is upgraded, and an uninstall leaves kinds and clusters', async () => {
    await ok(['install', 'radondb', CHART, '--namespace', NAMESPACE]);
    await admin(['wait', '--for=condition=Established', '--timeout=30s', 'crd', '--all']);
    await admin(['create', 'namespace', 'shop']);
    // No webhook runs here. Whom its matchConditions leave out, in the release's namespace, needs none.
    const controller = `--as=system:serviceaccount:${NAMESPACE}:radondb-controller`;
    const sample = join(ROOT, 'manifests/samples/cluster.yaml');
    await admin(['create', '-n', 'shop', '-f', sample, controller, '--as-group=system:masters']);
    const { uid } = (await apiCall(plane, 'GET', CLUSTER)).metadata;

    const next = join(folder, 'next');
    await cp(CHART, next, { recursive: true });
    const kinds = join(next, 'templates/crds.yaml');
    const text = await readFile(kinds, 'utf8');
    const changed = text.replace(
      '    shortNames:\n      - myc\n',
      '    shortNames:\n      - myc\n      - mycluster\n',
    );
    assert.notEqual(changed, text);
    await writeFile(kinds, changed);
    await ok([
      'upgrade',
      'radondb',
      next,
      '--namespace',
      NAMESPACE,
      '--set',
      'controller.replicas=3',
    ]);
    const definition = await apiCall(plane, 'GET', DEFINITION);
    assert.deepEqual(definition.spec.names.shortNames, ['myc', 'mycluster']);
    const deployment = `/apis/apps/v1/namespaces/${NAMESPACE}/deployments/radondb-controller`;
    assert.equal((await apiCall(plane, 'GET', deployment)).spec.replicas, 3);

    await ok(['uninstall', 'radondb', '--namespace', NAMESPACE]);
    assert.equal(await apiCall(plane, 'GET', deployment), null);
    assert.equal((await apiCall(plane, 'GET', DEFINITION)).metadata.deletionTimestamp, undefined);
    const cluster = await apiCall(plane, 'GET', CLUSTER);
    assert.deepEqual([cluster.metadata.uid, cluster.metadata.deletionTimestamp], [uid, undefined]);
    const left = await admin([
      ...['get', 'clusterrole,clusterrolebinding,priorityclass,validatingwebhookconfiguration'],
      ...['-l', 'app.kubernetes.io/part-of=radondb-mysql', '-o', 'name'],
    ]);
    assert.equal(left.trim(), '');

    await ok(['install', 'radondb', CHART, '--namespace', NAMESPACE]);
    assert.deepEqual((await apiCall(plane, 'GET', DEFINITION)).spec.names.shortNames, ['myc']);
    assert.equal((await apiCall(plane, 'GET', CLUSTER)).metadata.uid, uid);
  });
});

function objectsOf(text: string): Json[] {
  return parseAllDocuments(text)
    .map((it) => it.toJS())
    .filter((it) => it !== null);
}

function byId(left: Json, right: Json): number {
  const id = (it: Json) => `${it.kind}/${it.metadata.namespace ?? ''}/${it.metadata.name}`;
  return id(left) < id(right) ? -1 : 1;
}
