/**
 * The released controller creates every released sample on a real kube-apiserver, and the current
 * controller takes over. Pods and agents are simulated; `upgrade-cluster.ts` runs real ones.
 */
import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { imageSpellings } from '@radondb/api';
import { parseAllDocuments } from 'yaml';
import { apiCall } from '../integration/controller/api-call.ts';
import {
  type ControllerProcess,
  startController,
} from '../integration/controller/controller-process.ts';
import { FakeNodes } from '../integration/controller/fake-nodes.ts';
import { type ControlPlane, startControlPlane } from '../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../support/kube/find.ts';
import { kubectl } from '../support/kube/kubectl.ts';
import { waiting } from '../support/wait.ts';
import { CURRENT_ROOT, releasedRoot } from './released.ts';
import { listedSurface, surfaceOf } from './surface.ts';

const RIGHTS = ['service-account', 'cluster-role', 'cluster-role-binding', 'role', 'role-binding'];
const REVISION = 'radondb.com/static-revision';
const NEW_AGENT = 'radondb/mysql-agent:upgraded';
const DEFAULTED = join(import.meta.dirname, 'defaulted-cluster.yaml');
const WITHIN_MS = 180_000;
const skip = await whyNoControlPlane();

export async function testSamplesOf(commit) {
  const released = await releasedRoot(commit);
  it('lists the whole public surface of the released code', async () => {
    const listed = new Set(await listedSurface());
    const missing = (await surfaceOf(released)).filter((name) => !listed.has(name));
    assert.deepEqual(missing, []);
  });

  describe('an upgrade of the operator', { skip }, () => upgradeSamples(released));
}

function upgradeSamples(released) {
  let plane: ControlPlane;
  let nodes: FakeNodes;
  let controller: ControllerProcess;

  async function run(...args) {
    const { code, stdout, stderr } = await kubectl(plane, args);
    assert.equal(code, 0, `kubectl ${args.join(' ')}: ${stderr}`);
    return stdout;
  }

  const list = async (group, plural) =>
    (await apiCall(plane, 'GET', `${group}/namespaces/default/${plural}`)).items;
  const clusters = () => list('/apis/radondb.com/v1', 'mysqlclusters');
  const sets = () => list('/apis/apps/v1', 'statefulsets');
  /** Of members only. The pods of a proxy Deployment hold no database. */
  const pods = async () =>
    (await list('/api/v1', 'pods'))
      .filter(({ metadata }) => metadata.ownerReferences?.[0]?.kind !== 'Deployment')
      .map(({ metadata }) => [metadata.name, metadata.uid]);
  const revisions = async () =>
    (await sets()).map(({ metadata, spec }) => [
      metadata.name,
      spec.template.metadata.annotations[REVISION],
      spec.template.spec.containers[0].image,
    ]);

  const until = waiting({
    withinMs: WITHIN_MS,
    everyMs: 200,
    explain: () => `${nodes.happened.slice(-10).join('\n')}\n${controller.log().slice(-3_000)}`,
  });

  const isSettled = ({ metadata, spec, status }) => {
    const of = (type) => status?.conditions?.find((it) => it.type === type)?.status;
    const isCurrent = status?.observedGeneration === metadata.generation;
    // The simulated agents do not seed a standby site, so it never becomes Ready.
    const isUp =
      of('Ready') === 'True' || (spec.sites !== undefined && status?.members?.length > 0);
    return isCurrent && isUp && of('PendingRestart') === 'False';
  };

  async function install(root, env) {
    const manifest = (name) => ['-f', join(root, 'manifests', name)];
    const rights = RIGHTS.flatMap((name) => manifest(`base/controller-${name}.yaml`));
    const webhook = manifest('base/webhook-rbac.yaml');
    await run(
      'apply',
      ...manifest('crds'),
      ...manifest('base/namespace.yaml'),
      ...rights,
      ...webhook,
    );
    await run('wait', '--for=condition=Established', '--timeout=60s', ...manifest('crds'));
    const token = await run('create', 'token', '-n', 'radondb-system', 'radondb-controller');
    const kubeconfig = await plane.kubeconfigFor({ token: token.trim() });
    controller = startController(kubeconfig, env, join(root, 'controller/src/main.ts'));
  }

  before(async () => {
    plane = await startControlPlane({ signal: AbortSignal.timeout(WITHIN_MS) });
    nodes = new FakeNodes(plane, 'default');
    nodes.start();
  });
  after(async () => {
    await controller?.kill('SIGKILL');
    await nodes?.end();
    await plane?.stop();
  });

  it('restarts no pod of any released sample', async () => {
    await install(released, {});
    const samples = join(released, 'manifests/samples');
    await run('apply', '-n', 'default', '-f', samples);
    const texts = (await readdir(samples)).map((name) => readFile(join(samples, name), 'utf8'));
    const objects = (await Promise.all(texts)).flatMap((text) => parseAllDocuments(text));
    const count = objects.filter((it) => it.get('kind') === 'MysqlCluster').length;
    assert.equal((await clusters()).length, count);
    await run('apply', '-n', 'default', '-f', DEFAULTED);
    await until('all samples are Ready', async () => (await clusters()).every(isSettled));
    // A standby site reports its members before their pods exist.
    const wanted = (await sets()).reduce((sum, { spec }) => sum + spec.replicas, 0);
    await until('all pods exist', async () => (await pods()).length === wanted);
    const earlier = { pods: await pods(), revisions: await revisions() };
    assert.ok(earlier.revisions.length > count && earlier.revisions.every(([, value]) => value));
    await controller.kill('SIGTERM');

    // Only the current controller can write a status after this.
    for (const { metadata } of await clusters()) {
      const path = `/apis/radondb.com/v1/namespaces/default/mysqlclusters/${metadata.name}/status`;
      await apiCall(plane, 'PATCH', path, { status: { observedGeneration: 0 } });
    }
    await install(CURRENT_ROOT, { RADONDB_AGENT_IMAGE: NEW_AGENT });
    const hasNewAgent = ({ spec }) =>
      spec.template.spec.initContainers.some(({ image }) => image === NEW_AGENT);
    await until('all templates have the new agent', async () => (await sets()).every(hasNewAgent));
    assert.deepEqual(await revisions(), earlier.revisions);
    await until('all samples are Ready again', async () => (await clusters()).every(isSettled));
    assert.deepEqual(await pods(), earlier.pods);

    // Helm and Argo CD write in these ways too. A replacement drops what the released CRD filled in.
    for (const command of [['apply'], ['apply', '--server-side'], ['replace']]) {
      await run(...command, '-n', 'default', '-f', DEFAULTED);
      await until('the manifest is reconciled', async () => (await clusters()).every(isSettled));
      assert.deepEqual(await revisions(), earlier.revisions, command.join(' '));
    }

    // This is what the manual advises for CRI-O.
    for (const { metadata } of await clusters()) {
      const [, , short] = earlier.revisions.find(([name]) => name === metadata.name);
      const patch = JSON.stringify({ spec: { mysql: { image: imageSpellings(short).at(-1) } } });
      await run('patch', '-n', 'default', 'myc', metadata.name, '--type=merge', '-p', patch);
    }
    await until('all templates name the registry', async () =>
      (await revisions()).every(([, , image]) => image.startsWith('docker.io/')),
    );
    await until('all samples have settled', async () => (await clusters()).every(isSettled));
    assert.deepEqual(await pods(), earlier.pods);
  });
}
