/**
 * The production sample loses its bucket and its namespace under writes, and a manifest brings it
 * back from the second store. `--megabytes` sets the size of the data, by default 2000.
 * Run by long/backup/cluster/second-store-pods.test.ts.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { parseAllDocuments } from 'yaml';
import { startNodeCluster } from '../nodes/cluster.ts';
import { applyTo } from '../nodes/control-plane.ts';
import { prepareImages } from '../nodes/images.ts';
import { installOperator, ok } from '../nodes/operator.ts';
import { enterOwnMachine } from '../nodes/own-machine.ts';
import { HOST_ADDRESS } from '../nodes/places.ts';
import { findPrograms } from '../nodes/programs.ts';
import { saveWitness } from '../nodes/witness.ts';
import { startMinio } from '../support/backup/minio.ts';
import { BULK, copyUpTo } from '../support/backup/second-store.ts';
import { createConnection } from '../support/mysql/mysql2.ts';
import { eventually } from '../support/wait.ts';
import { SteadyWriter } from '../support/workloads/steady-writer.ts';
import { DeployedCluster } from './deployed-cluster.ts';
import { say, waitingAloud } from './progress.ts';

const SAMPLE = new URL('../../manifests/samples/production.yaml', import.meta.url);
const SECOND_KEYS = { accessKeyId: 'second-access-key', secretAccessKey: 'second-secret-key' };
const { values } = parseArgs({ options: { megabytes: { type: 'string', default: '2000' } } });
const megabytes = Number(values.megabytes);
assert.ok(megabytes >= 10, '--megabytes must be at least 10');
const PATIENCE = { withinMs: 300_000 + megabytes * 300, everyMs: 2_000, retry: () => true };

const get = async (...args) => JSON.parse(await shop.kubectl(['get', ...args, '-o', 'json']));
const status = async () => (await get('myc', 'shop')).status ?? {};
const secondStore = (credentialsSecret) => ({ s3: { ...second.settings.s3, credentialsSecret } });

const until = waitingAloud(PATIENCE);

function condition(type, kind = 'myc') {
  return until(`${kind} shop is ${type}`, async () =>
    (await get(kind, 'shop')).status?.conditions?.find(
      (it) => it.type === type && it.status === 'True',
    ),
  );
}

/** Connects as an application does, wherever the Secret points. */
async function connect(secret = 'shop-credentials') {
  const { data } = await get('secret', secret);
  const host = (await get('svc', atob(data.host).split('.')[0])).spec.clusterIP;
  const [user, password, ca] = [data.username, data.password, data['ca.crt']].map(atob);
  return (await createConnection({ host, user, password, ssl: { ca } })).on('error', () => {});
}

/** It is repeated after an error, so the statements must allow that. */
function sql(statements, secret = undefined) {
  const run = async () => {
    const session = await connect(secret);
    try {
      const results = [];
      for (const text of statements) results.push((await session.query(text))[0]);
      return results;
    } finally {
      session.destroy();
    }
  };
  return eventually(statements[0], run, PATIENCE);
}

async function apply(objects) {
  for (const { metadata } of objects) metadata.namespace = 'shop';
  await applyTo(nodes.kubectl, join(nodes.folder, 'shop.json'), objects);
}

async function applySample(restore = undefined) {
  const objects = parseAllDocuments(readFileSync(SAMPLE, 'utf8')).map((it) => it.toJS());
  const { spec } = objects[0];
  spec.backup.store.s3 = { ...first.settings.s3, credentialsSecret: 'shop-s3' };
  spec.backup.copy = { store: secondStore('shop-s3-copy') };
  if (restore) spec.bootstrap = { restore };
  // The members, proxies and Jobs must fit on nodes with two processors.
  spec.mysql.resources.requests.cpu = '400m';
  spec.routing.proxy.resources.requests.cpu = '100m';
  const secret = (name, { accessKeyId, secretAccessKey }) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name },
    stringData: { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey },
  });
  await apply([
    secret('shop-s3', first.credentials),
    secret('shop-s3-copy', SECOND_KEYS),
    ...objects,
  ]);
}

async function load(from, to) {
  for (let batch = from; batch < to; batch += 25) {
    const length = Math.min(25, to - batch);
    await sql(Array.from({ length }, (_, index) => BULK.insert(batch + index)));
    say(`${(batch + length) * BULK.megabytes} MB are written`);
  }
}

/** A tenth of the data is only in the archive. @returns the ID of the backup */
async function fill() {
  const batches = Math.ceil(megabytes / BULK.megabytes);
  const backedUp = Math.floor(batches * 0.9);
  await load(0, backedUp);
  const spec = { clusterRef: { name: 'shop' }, verify: false };
  await apply([{ apiVersion: 'radondb.com/v1', kind: 'Backup', metadata: { name: 'full' }, spec }]);
  const { id, failure } = await until('the backup has ended', async () => {
    const backup = (await get('mybk', 'full')).status;
    return backup?.completedAt && backup;
  });
  assert.equal(failure, undefined);
  await load(backedUp, batches);
  await until('the backup is copied', async () => (await status()).backupCopy?.backup >= id);
  return id;
}

async function loseBucketAndNamespace() {
  await first.stop();
  await shop.patch({ deletionProtection: false });
  // The writer ends with its current statement, which may never be answered.
  void writer.close();
  await ok(nodes, ['delete', 'namespace', 'shop'], 600_000);
  say('the first bucket and the namespace are gone');
  first = await startMinio({ host: HOST_ADDRESS });
  await ok(nodes, ['create', 'namespace', 'shop']);
}

async function comeBack() {
  await applySample({ optional: true });
  const refusal = await until('the optional restore has decided', async () => {
    const { restore } = await status();
    return (
      (restore?.reason === 'SecondStoreNotEmpty' || restore?.reason === 'StoreEmpty') && restore
    );
  });
  assert.equal(refusal.reason, 'SecondStoreNotEmpty', refusal.message);
  const beganMs = performance.now();
  await applySample({ from: { cluster: { name: 'shop' }, store: secondStore('shop-s3-copy') } });
  const ended = await until('the restore has ended', async () => {
    const { restore } = await status();
    const hasFailed =
      restore.phase === 'Failed' && restore.reason !== refusal.reason && !restore.retryAt;
    return (hasFailed || ['Restored', 'Skipped'].includes(restore.phase)) && restore;
  });
  assert.equal(ended.phase, 'Restored', ended.message);
  await condition('Available');
  say(`${ended.message} It took ${((performance.now() - beganMs) / 1_000).toFixed(0)} s.`);
  return ended.restored;
}

async function run() {
  await ok(nodes, ['create', 'namespace', 'shop']);
  await applySample();
  await condition('Ready');
  await sql(['CREATE TABLE IF NOT EXISTS app.steady (n INT PRIMARY KEY)', BULK.create]);
  // Whatever is wrong with the copy Jobs shows before the data is loaded.
  await condition('BackupCopied');
  const members = await get('pods,configmaps', '-l', 'radondb.com/cluster=shop');
  assert.match(JSON.stringify(members), /shop-s3/);
  assert.doesNotMatch(JSON.stringify(members), /shop-s3-copy/);
  writer = new SteadyWriter({
    connect: () => connect(),
    write: (session, n) => session.query(`INSERT INTO app.steady VALUES (${n})`),
    pauseMs: 50,
    retryMs: 1_000,
  });
  const backup = await fill();
  const [checksum] = await sql([BULK.checksum]);
  const promised = writer.acknowledged.at(-1);
  assert.ok(promised > 0, `nothing was written: ${[...writer.errors]}`);
  const annotate = (text) => shop.kubectl(['annotate', 'myc', 'shop', '--overwrite', text]);
  say(JSON.stringify(await copyUpTo(Date.now(), { status, annotate }, PATIENCE)));
  await condition('BackupCopied');
  say(`the writer so far: ${JSON.stringify(writer.measure())}`);

  await loseBucketAndNamespace();
  const restored = await comeBack();
  const [found, rows] = await sql([BULK.checksum, 'SELECT n FROM app.steady ORDER BY n']);
  assert.deepEqual(found, checksum);
  const present = new Set(rows.map(({ n }) => n));
  const lost = writer.acknowledged.filter((n) => !present.has(n));
  assert.deepEqual(
    lost.filter((n) => n <= Math.max(promised, rows.at(-1).n)),
    [],
  );
  say(`${rows.length} rows are back, and ${lost.length} from after the last copy are not`);
  assert.ok(restored.backup >= backup, `restored from ${restored.backup}`);
  for (const kind of ['myc', 'myu', 'myd']) await condition('Ready', kind);
  await sql(['CREATE TABLE IF NOT EXISTS shop.afterwards (n INT PRIMARY KEY)'], 'shop-mysql');
  say((await condition('BackupCopied')).message);
}

const programs = await findPrograms(process.env);
const images = await enterOwnMachine(prepareImages);
const signal = AbortSignal.timeout(1_700_000 + megabytes * 1_500);
const nodes = await startNodeCluster({ nodes: 3, programs, signal, onStep: say });
let first = await startMinio({ host: HOST_ADDRESS });
const second = await startMinio({ host: HOST_ADDRESS });
const shop = new DeployedCluster(nodes, 'shop', 'shop');
let writer: SteadyWriter | undefined;
try {
  await second.kill();
  await second.start(SECOND_KEYS);
  for (const archive of images) await nodes.importImages(archive);
  await installOperator(nodes);
  for (const { place } of nodes.nodes)
    await ok(nodes, ['label', 'node', place.name, `topology.kubernetes.io/zone=${place.name}`]);
  await run();
} catch (error) {
  const logs = join(tmpdir(), `radondb-second-store-logs-${process.pid}`);
  say(`${error.stack}\n${JSON.stringify(await status().catch(String))}\nThe logs are in ${logs}`);
  await saveWitness(nodes, logs);
  process.exitCode = 1;
} finally {
  await first.stop();
  await second.stop();
  await nodes.down();
}
// The writer may be waiting for a node that is gone.
process.exit();
