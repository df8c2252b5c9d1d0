/** Runs the uninstall commands of the manual on the built-in API server, with simulated pods. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { findKubeParts } from '@radondb/binaries';
import { pino } from 'pino';
import { startApiServer } from '../../../local-runtime/src/api-server/index.ts';
import {
  type ControllerProcess,
  startController,
} from '../../integration/controller/controller-process.ts';
import { FakeNodes } from '../../integration/controller/fake-nodes.ts';
import { kubectl } from '../../support/kube/kubectl.ts';
import { eventually, NEVER } from '../../support/mysql/mysqld-sandbox.ts';

const MANIFESTS = fileURLToPath(new URL('../../../manifests/', import.meta.url));
const NAMESPACE = 'shop';
const WITHIN_MS = 120_000;
const found = await findKubeParts(['kubectl'], { env: process.env, build: 'never' }).catch(
  (error) => ({ reason: error.message }),
);

test('the commands of the manual uninstall everything, whatever has a finalizer', {
  skip: found.reason ?? false,
}, async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'radondb-uninstall-'));
  const server = await startApiServer({
    dataDir: join(directory, 'api'),
    log: pino({ level: 'silent' }),
    signal: NEVER,
  });
  const plane = {
    ...server,
    directory,
    kubectlFile: found.kubectl.file,
    adminKubeconfigPath: server.kubeconfigPath,
  };
  const nodes = new FakeNodes(plane, NAMESPACE);
  let controller: ControllerProcess | undefined;
  t.after(async () => {
    await controller?.kill('SIGKILL');
    await nodes.end();
    await server.close();
    await rm(directory, { recursive: true, force: true });
  });
  const run = async (args, stdin?: string) => {
    const result = await kubectl(plane, args, { stdin });
    assert.equal(result.code, 0, `kubectl ${args.join(' ')}: ${result.stderr}`);
    return result.stdout;
  };
  const get = async (what) =>
    JSON.parse(await run(['get', '-n', NAMESPACE, ...what, '-o', 'json']));
  await run(['apply', '-f', `${MANIFESTS}crds`, '-f', `${MANIFESTS}base/namespace.yaml`]);
  await run(['create', 'namespace', NAMESPACE]);
  nodes.start();
  await run(['apply', '-n', NAMESPACE, '-f', `${MANIFESTS}samples/production.yaml`]);
  // This API server has no Deployments.
  await run([
    'patch',
    '-n',
    NAMESPACE,
    'myc/shop',
    '--type=merge',
    '-p',
    '{"spec":{"routing":null}}',
  ]);
  controller = startController(server.kubeconfigPath);
  await run(['wait', '-n', NAMESPACE, '--for=condition=Ready', 'myc/shop', '--timeout=120s']);

  const clusterRef = { name: 'shop' };
  const items = [
    ['Backup', { clusterRef, reclaimPolicy: 'Delete' }],
    ['Restore', { clusterRef: { name: 'absent' }, clusterId: randomUUID() }],
    ['MysqlDatabase', { clusterRef }],
    ['MysqlUser', { clusterRef, passwordSecretRef: { name: 'held', key: 'password' } }],
  ].map(([kind, spec]) => ({
    apiVersion: 'radondb.com/v1',
    kind,
    metadata: { name: 'held' },
    spec,
  }));
  nodes.accounts = () =>
    Promise.resolve({ done: true, changes: [], problems: [], oldPasswordUntilMs: null });
  await run([
    'create',
    '-n',
    NAMESPACE,
    'secret',
    'generic',
    'held',
    '--from-literal=password=a-long-password',
  ]);
  await run(
    ['apply', '-n', NAMESPACE, '-f', '-'],
    JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  );
  await eventually('all four have a finalizer', async () =>
    (await get(['mybk,myrs,myd,myu', 'held'])).items.every((it) => it.metadata.finalizers),
  );
  // Deleting a stored backup needs a Job, which never runs here.
  const stored = JSON.stringify({ status: { id: '20260314T093000Z-0a1b2c3d' } });
  await run([
    'patch',
    '-n',
    NAMESPACE,
    'mybk/held',
    '--subresource=status',
    '--type=merge',
    '-p',
    stored,
  ]);
  await run(['apply', '-f', `${MANIFESTS}base/webhook-deletion-policy.yaml`]);

  const page = await readFile(`${MANIFESTS}../docs/getting-started/install.md`, 'utf8');
  const commands = page.split('### Remove everything')[1].match(/(?<=^ +)kubectl .*/gm);
  const script = commands.join('\n').replace('NAME -n NAMESPACE', `shop -n ${NAMESPACE}`);
  const env = { HOME: plane.directory, KUBECONFIG: plane.adminKubeconfigPath };
  const define = `kubectl() { '${plane.kubectlFile}' "$@"; }`;
  await promisify(execFile)('/bin/sh', ['-ec', `${define}\n${script}`], {
    env,
    timeout: WITHIN_MS,
  });

  assert.equal(await run(['get', 'crd', '-o', 'name']), '');
  const kept = (await get(['pvc,secret', '-l', 'radondb.com/cluster=shop'])).items;
  assert.deepEqual(
    kept.map(({ metadata }) => [metadata.name, metadata.ownerReferences]),
    [
      'data-shop-0',
      'data-shop-1',
      'data-shop-2',
      'shop-ca',
      'shop-credentials',
      'shop-internal',
      'shop-tls',
    ].map((name) => [name, undefined]),
  );
  await eventually(
    'the workloads are deleted',
    async () => (await get(['sts,svc,jobs'])).items.length === 0,
  );
});
