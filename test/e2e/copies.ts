/**
 * The production sample is copied into another namespace under writes, and then replaced by such a
 * copy. Run by long/copies/cluster/{velero,copies}-pods*.test.ts.
 *
 * Usage: copies.ts velero|everything. See namespace-copy.ts for the two tools.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { runCli } from '../../cli/test/run-cli.ts';
import { startNodeCluster } from '../nodes/cluster.ts';
import { applyTo } from '../nodes/control-plane.ts';
import { prepareImages } from '../nodes/images.ts';
import { installOperator, OPERATOR_NAMESPACE, ok } from '../nodes/operator.ts';
import { enterOwnMachine } from '../nodes/own-machine.ts';
import { HOST_ADDRESS } from '../nodes/places.ts';
import { findPrograms } from '../nodes/programs.ts';
import { saveWitness } from '../nodes/witness.ts';
import { startMinio } from '../support/backup/minio.ts';
import { createConnection } from '../support/mysql/mysql2.ts';
import { SteadyWriter } from '../support/workloads/steady-writer.ts';
import { DeployedCluster } from './deployed-cluster.ts';
import { backUpEverything, backUpWithVelero } from './namespace-copy.ts';
import { say, waitingAloud } from './progress.ts';

const ROOT = join(import.meta.dirname, '../..');
const SAMPLE = 'manifests/samples/production.yaml';
const [tool] = process.argv.slice(2);
const get = async (mysql, ...args) =>
  JSON.parse(await mysql.kubectl(['get', ...args, '-o', 'json']));
const statusOf = async (mysql) => (await get(mysql, 'myc', mysql.name)).status ?? {};

const until = waitingAloud({ withinMs: 300_000, everyMs: 2_000, retry: true });

/** @param wanted a status or a reason */
function condition(mysql, type, wanted = 'True', kind = 'myc') {
  return until(`${kind} ${mysql.namespace}/${mysql.name}: ${type} is ${wanted}`, async () => {
    const { conditions = [] } = (await get(mysql, kind, mysql.name)).status ?? {};
    return conditions.find((it) => it.type === type && [it.status, it.reason].includes(wanted));
  });
}

async function plugin(command) {
  const args = [...command.split(' '), '--kubeconfig', nodes.controlPlane.kubeconfig];
  const { code, out, err } = await runCli(args, process.env);
  assert.equal(code, 0, `${command}: ${out}${err}`);
  say(`${command}\n${out}`);
}

/** Connects as an application does, wherever the Secret points. */
async function connect(mysql, secret = 'shop-mysql') {
  const { data } = await get(mysql, 'secret', secret);
  const [service, namespace] = atob(data.host).split('.');
  const host = await ok(nodes, [
    'get',
    'svc',
    service,
    '-n',
    namespace,
    '-o=jsonpath={.spec.clusterIP}',
  ]);
  const [user, password, ca] = [data.username, data.password, data['ca.crt']].map(atob);
  return await createConnection({ host, user, password, ssl: { ca } });
}

async function sql(mysql, text, secret = `${mysql.name}-credentials`) {
  const session = await connect(mysql, secret);
  return (await session.query(text).finally(() => session.destroy()))[0];
}

async function createProduction() {
  const objects = parseAllDocuments(readFileSync(join(ROOT, SAMPLE), 'utf8')).map((it) =>
    it.toJS(),
  );
  const { spec } = objects[0];
  spec.backup.store.s3 = { ...minio.settings.s3, credentialsSecret: 'shop-s3' };
  // Two such clusters must fit on nodes with two processors.
  spec.mysql.resources.requests.cpu = '400m';
  spec.routing.proxy.resources.requests.cpu = '100m';
  const { accessKeyId, secretAccessKey } = minio.credentials;
  const stringData = { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey };
  objects.unshift({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'shop-s3' }, stringData });
  for (const { metadata } of objects) metadata.namespace = 'shop';
  for (const { place } of nodes.nodes)
    await ok(nodes, ['label', 'node', place.name, `topology.kubernetes.io/zone=${place.name}`]);
  await ok(nodes, ['create', 'namespace', 'shop']);
  await applyTo(nodes.kubectl, join(nodes.folder, 'shop.json'), objects);
  await condition(shop, 'Ready');
  await sql(shop, 'CREATE TABLE app.steady (n INT PRIMARY KEY)');
  await condition(shop, 'BackupRecent');
  await until('the first backup is verified', async () =>
    (await get(shop, 'mybk')).items.every((it) => it.status.verification),
  );
}

async function remove(mysql) {
  await mysql.patch({ deletionProtection: false });
  const { items: claims } = await get(mysql, 'pvc');
  await ok(nodes, ['delete', 'namespace', mysql.namespace], 300_000);
  // The usual StorageClass deletes the volumes too.
  await ok(nodes, ['delete', 'pv', ...claims.flatMap(({ spec }) => spec.volumeName ?? [])]);
  say(`${mysql.namespace} is deleted`);
}

/** The custom resources follow only when the pods have had their chance to do harm. */
async function finishRestore(mysql, finish) {
  const began = performance.now();
  for (const pod of ['shop-0', 'shop-1', 'shop-2'])
    await until(`${mysql.namespace}/${pod} waits`, async () =>
      /appears to be a copy/.test(await mysql.kubectl(['logs', pod, '-c', 'mysql'])),
    );
  const { items: proxies } = await get(mysql, 'pods', '-l', 'app.kubernetes.io/name=mysql-proxy');
  assert.deepEqual(
    proxies.map((it) => it.status.containerStatuses?.[0].ready === true),
    [false, false],
  );
  await finish();
  await condition(mysql, 'Available');
  say(
    `the copy opened ${((performance.now() - began) / 1_000).toFixed(0)} s after its pods were restored`,
  );
  await condition(mysql, 'ProxyReady');
  await sql(mysql, 'SELECT 1', 'shop-mysql');
  await ok(nodes, ['rollout', 'resume', 'deploy/shop-proxy', '-n', mysql.namespace]);
}

async function restore(backup, mysql) {
  const finish = await backup.restore(mysql.namespace);
  if (finish) await finishRestore(mysql, finish);
  await condition(mysql, 'Available');
  await condition(mysql, 'ProxyReady');
  for (const kind of ['myc', 'myu', 'myd']) await condition(mysql, 'Ready', 'True', kind);
  for (const { metadata, data } of (await get(mysql, 'secrets')).items)
    for (const [key, value] of Object.entries(data))
      for (const [, namespace] of atob(value).matchAll(/\.(\w+)\.svc/g))
        assert.equal(namespace, mysql.namespace, `${key} of the Secret ${metadata.name}`);
  await ok(nodes, ['rollout', 'status', 'deploy/shop-proxy', '-n', mysql.namespace], 300_000);
  await until('the copied proxy pods are gone', async () => {
    const { items } = await get(mysql, 'pods', '-l', 'app.kubernetes.io/name=mysql-proxy');
    return items.length === 2;
  });
  await sql(mysql, 'CREATE TABLE shop.only_in_copy (n INT PRIMARY KEY)', 'shop-mysql');
  const present = new Set((await sql(mysql, 'SELECT n FROM app.steady')).map(({ n }) => n));
  assert.deepEqual(
    backup.rows.filter((n) => !present.has(n)),
    [],
  );
}

async function copyToStaging(backup, writer) {
  const staging = new DeployedCluster(nodes, 'staging', 'shop');
  const { epoch, clusterId } = await statusOf(shop);
  writer.errors.clear();
  writer.measure();
  await restore(backup, staging);
  await condition(staging, 'Archiving');
  assert.notEqual((await statusOf(staging)).clusterId, clusterId);
  await plugin('status shop -n staging');
  await remove(staging);
  say(`production meanwhile: ${JSON.stringify(writer.measure())}`);
  assert.deepEqual([[...writer.errors], (await statusOf(shop)).epoch], [[], epoch]);
  assert.deepEqual(await sql(shop, 'SHOW TABLES FROM shop', 'shop-mysql'), []);
  const acknowledged = [...writer.acknowledged];
  const present = new Set((await sql(shop, 'SELECT n FROM app.steady')).map(({ n }) => n));
  assert.ok(acknowledged.every((n) => present.has(n)));
}

/** A new ServiceAccount looks like a copy at first, and no controller is there to correct that. */
async function replaceServiceAccount() {
  const controllers = (n) =>
    ok(nodes, ['scale', 'deploy/radondb-controller', '-n', OPERATOR_NAMESPACE, `--replicas=${n}`]);
  const { primary } = await statusOf(shop);
  await controllers(0);
  await until(
    'the controller is gone',
    async () =>
      !(await ok(nodes, ['get', 'pods', '-n', OPERATOR_NAMESPACE])).includes('controller'),
  );
  await shop.kubectl(['delete', 'sa', 'shop']);
  await shop.kubectl(['create', 'sa', 'shop']);
  const { name, uid } = (await shop.pods()).find((it) => it.name !== primary);
  await shop.kubectl(['delete', 'pod', name]);
  await until(
    'a member starts with a new ServiceAccount',
    async () => !(await shop.whatIsMissing(3, new Set([uid]))),
  );
  await controllers(1);
}

async function replaceProduction(backup, writer) {
  await writer.stop();
  const endMs = Date.now();
  await until(
    'the archive has every write',
    async () => Date.parse((await statusOf(shop)).recoverable.at(-1).to) > endMs,
  );
  await remove(shop);
  await restore(backup, shop);
  return await condition(shop, 'Separated', 'StoreOfOriginal');
}

async function takeOverStore(separated, writer) {
  const printed = ({ message }) => /kubectl radondb ([^"]+)/.exec(message)[1];
  await plugin(printed(separated));
  await sql(shop, 'INSERT INTO app.steady VALUES (-1)');
  const later = await condition(shop, 'LaterWritesStored');
  say(later.message);
  await plugin('backup create shop -n shop');
  const rowsAfter = async (command) => {
    await plugin(command);
    const restored = new DeployedCluster(nodes, 'shop', /--into (\S+)/.exec(command)[1]);
    const rows = await until('it serves', () => sql(restored, 'SELECT n FROM app.steady'));
    await restored.patch({ deletionProtection: false });
    await restored.kubectl(['delete', 'myc', restored.name]);
    return rows;
  };
  const ofOriginal = await rowsAfter(printed(later));
  writer.assertStored(ofOriginal);
  say(`the store has all ${writer.acknowledged.length} acknowledged writes of the original`);
  assert.ok(ofOriginal.every(({ n }) => n > 0));
  const own = await sql(shop, 'SELECT n FROM app.steady');
  assert.ok(own.length < ofOriginal.length);
  assert.deepEqual(await rowsAfter('restore shop -n shop --into again'), own);
}

const programs = await findPrograms(process.env);
const images = await enterOwnMachine(() => prepareImages());
const signal = AbortSignal.timeout(1_700_000);
const nodes = await startNodeCluster({ nodes: 3, programs, signal, onStep: say });
const minio = await startMinio({ host: HOST_ADDRESS });
const shop = new DeployedCluster(nodes, 'shop', 'shop');
let writer: SteadyWriter | undefined;
try {
  for (const archive of images) await nodes.importImages(archive);
  await installOperator(nodes);
  await createProduction();
  writer = new SteadyWriter({
    connect: () => connect(shop, 'shop-credentials'),
    write: (session, n) => session.query(`INSERT INTO app.steady VALUES (${n})`),
    pauseMs: 50,
  });
  await writer.writes(50);
  const rows = [...writer.acknowledged];
  const settle = async () => {
    await writer.writes(50);
    await until('production is whole', async () => !(await shop.whatIsMissing(3, new Set())));
  };
  const original = { nodes, mysql: shop, settle };
  const backup = {
    rows,
    restore: await (tool === 'velero'
      ? backUpWithVelero(original, minio)
      : backUpEverything(original)),
  };
  await condition(shop, 'Ready');
  await copyToStaging(backup, writer);
  if (tool !== 'velero') {
    await replaceServiceAccount();
    await replaceProduction(backup, writer);
  } else await takeOverStore(await replaceProduction(backup, writer), writer);
} catch (error) {
  const logs = join(tmpdir(), `radondb-copies-logs-${process.pid}`);
  say(`${error.stack}\nThe logs are in ${logs}`);
  await saveWitness(nodes, logs);
  process.exitCode = 1;
} finally {
  await minio.stop();
  await nodes.down();
}
// The writer may be waiting for a node that is gone.
process.exit();
