/**
 * A large table of the production sample is overwritten by its restore, under writes. The command
 * and the Job's process are killed during the copy, and the primary during the swap.
 * `--megabytes` sets the size of the table, by default 1000. Run by long/restore/cluster/restore-table-pods.test.ts.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { parse, parseAllDocuments } from 'yaml';
import { startNodeCluster } from '../nodes/cluster.ts';
import { applyTo } from '../nodes/control-plane.ts';
import { prepareImages } from '../nodes/images.ts';
import { installOperator, ok } from '../nodes/operator.ts';
import { enterOwnMachine } from '../nodes/own-machine.ts';
import { HOST_ADDRESS } from '../nodes/places.ts';
import { findPrograms } from '../nodes/programs.ts';
import { saveWitness } from '../nodes/witness.ts';
import { startMinio } from '../support/backup/minio.ts';
import { BULK } from '../support/backup/second-store.ts';
import { createConnection } from '../support/mysql/mysql2.ts';
import { eventually } from '../support/wait.ts';
import { SteadyWriter } from '../support/workloads/steady-writer.ts';
import { DeployedCluster } from './deployed-cluster.ts';
import { processesOf } from './pod-processes.ts';
import { say, waitingAloud } from './progress.ts';

const SAMPLE = new URL('../../manifests/samples/production.yaml', import.meta.url);
const CLI = ['--conditions=@radondb/source', join(import.meta.dirname, '../../cli/src/main.ts')];
const { values } = parseArgs({ options: { megabytes: { type: 'string', default: '1000' } } });
const megabytes = Number(values.megabytes);
assert.ok(megabytes >= 100, '--megabytes must be at least 100');
const PATIENCE = { withinMs: 400_000 + megabytes * 1_000, everyMs: 1_000, retry: () => true };
/** So many that the swap can be hit. */
const TRIGGERS = 60;
const trigger = (name) => `CREATE TRIGGER app.${name} BEFORE UPDATE ON app.bulk FOR EACH ROW DO 1`;
const child = (name) =>
  `CREATE TABLE app.${name} (n INT PRIMARY KEY, bulk INT DEFAULT 1, FOREIGN KEY (bulk) REFERENCES app.bulk (id))`;
const DEFINITIONS = [
  "SELECT TRIGGER_NAME, EVENT_OBJECT_TABLE, ACTION_ORDER FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = 'app' ORDER BY 3",
  'SELECT CONSTRAINT_NAME, UNIQUE_CONSTRAINT_SCHEMA, REFERENCED_TABLE_NAME FROM information_schema.REFERENTIAL_CONSTRAINTS ORDER BY 1',
  "SHOW DATABASES LIKE 'radondb-%'",
];

const get = async (...args) => JSON.parse(await shop.kubectl(['get', ...args, '-o', 'json']));
const status = async () => (await get('myc', 'shop')).status ?? {};
const isReady = async () =>
  (await status()).conditions?.some((it) => it.type === 'Ready' && it.status === 'True');

const until = waitingAloud(PATIENCE);

/** As an application does, or directly to a member. */
async function connect(address = undefined) {
  const { data } = await get('secret', 'shop-credentials');
  const host = address ?? (await get('svc', atob(data.host).split('.')[0])).spec.clusterIP;
  const [user, password, ca] = [data.username, data.password, data['ca.crt']].map(atob);
  return (await createConnection({ host, user, password, ssl: { ca } })).on('error', () => {});
}

async function sql(statements, address = undefined) {
  const session = await eventually('a session', () => connect(address), PATIENCE);
  try {
    return await Array.fromAsync(statements, async (it) => (await session.query(it))[0]);
  } finally {
    session.destroy();
  }
}

async function apply(objects) {
  for (const { metadata } of objects) metadata.namespace = 'shop';
  await applyTo(nodes.kubectl, join(nodes.folder, 'shop.json'), objects);
}

function plugin(args, kubeconfig = nodes.controlPlane.kubeconfig) {
  const all = [...CLI, ...args, '--kubeconfig', kubeconfig, '-n', 'shop'];
  const run = { process: spawn(process.execPath, all), said: '' };
  for (const stream of [run.process.stdout, run.process.stderr])
    stream.setEncoding('utf8').on('data', (text) => {
      run.said += text;
    });
  const ended = async () => {
    const [code] = await once(run.process, 'close');
    assert.equal(code, 0, run.said);
    return run.said;
  };
  return Object.assign(run, { ended });
}

function kill(pod, container) {
  const { containerID } = pod.status.containerStatuses.find(({ name }) => name === container);
  process.kill(processesOf(containerID.replace(/^.*\/\//, '')).agent, 'SIGKILL');
}

async function create() {
  await ok(nodes, ['create', 'namespace', 'shop']);
  const objects = parseAllDocuments(readFileSync(SAMPLE, 'utf8')).map((it) => it.toJS());
  const { spec } = objects[0];
  spec.backup.store.s3 = { ...minio.settings.s3, credentialsSecret: 'shop-s3' };
  // The members, proxies and Jobs must fit on nodes with two processors.
  spec.mysql.resources.requests.cpu = '400m';
  spec.routing.proxy.resources.requests.cpu = '100m';
  const { accessKeyId, secretAccessKey } = minio.credentials;
  const stringData = { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey };
  const metadata = { name: 'shop-s3' };
  await apply([{ apiVersion: 'v1', kind: 'Secret', metadata, stringData }, ...objects]);
  await until('the cluster is ready', isReady);
  await sql([
    BULK.create,
    ...['steady', 'notes'].map(child),
    ...Array.from({ length: TRIGGERS }, (_, at) => trigger(`t${at}`)),
  ]);
  await sql(Array.from({ length: megabytes / BULK.megabytes }, (_, at) => BULK.insert(at)));
  say(`${megabytes} MB are written`);
}

/** @returns the arguments of the restore */
async function damage() {
  await sql([
    "CREATE TABLE app.mark (id INT PRIMARY KEY) COMMENT 'the restore point'",
    "UPDATE app.bulk SET v = 'damaged' WHERE id < 1000",
    trigger('later'),
  ]);
  const gtid = await until('the damage is archived', async () => {
    const find = ['backup', 'find', 'shop', '--match', 'the restore point', '-o', 'json'];
    return /"gtid": ?"(.*?)"/.exec(await plugin(find).ended())?.[1];
  });
  return ['restore', 'shop', '--before-gtid', gtid];
}

async function killDuringCopy(command) {
  const first = plugin(command);
  const isCopying = (run) => () => {
    assert.equal(run.process.exitCode, null, run.said);
    return /Copying `app`.`bulk`: [1-9]/.test(run.said);
  };
  await until('the copy runs', isCopying(first), { everyMs: 100, retry: () => false });
  first.process.kill('SIGKILL');
  assert.match(first.said, /The Job \S+ runs the restore/);
  const { items } = await get('pods', '-l', 'batch.kubernetes.io/job-name');
  kill(
    items.find(({ metadata }) => metadata.name.includes('-tables-')),
    'restore',
  );
  say('the command and the process of the Job are killed');
}

async function killDuringSwap() {
  const pod = await get('pod', (await status()).primary);
  const session = await connect(pod.status.podIP);
  const query = `SELECT (SELECT COUNT(*) FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = 'app') AS triggers,
    (SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'radondb-restore-old' AND TABLE_NAME = 'bulk') AS held`;
  const look = async () => (await session.query(query))[0].find(({ held }) => held > 0);
  const { triggers } = await eventually('the swap', look, { ...PATIENCE, everyMs: 20 });
  kill(pod, 'mysql');
  session.destroy();
  say(`the primary is killed after the rename, with ${triggers} of ${TRIGGERS + 1} triggers`);
  assert.ok(triggers < TRIGGERS, 'the swap was missed');
  const startedMs = performance.now();
  const hasAll = async () => (await sql(DEFINITIONS))[0].length === TRIGGERS + 1;
  await until('all triggers are back', hasAll, { everyMs: 200 });
  say(`${((performance.now() - startedMs) / 1_000).toFixed(1)} s after the kill`);
}

/** With the permissions that 0.4.0 has asked for. */
async function asEarlierUser(args) {
  const rule = (group, resources, verbs) => ({ apiGroups: [group], resources, verbs });
  const rules = [
    rule('radondb.com', ['mysqlclusters'], ['get', 'create', 'delete']),
    rule('radondb.com', ['backups'], ['get', 'list']),
    rule('', ['secrets', 'pods'], ['get']),
    rule('', ['persistentvolumeclaims'], ['get', 'update']),
    rule('', ['pods/portforward'], ['get', 'create']),
  ];
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  await apply([{ apiVersion, kind: 'Role', metadata: { name: 'earlier' }, rules }]);
  await shop.kubectl(['create', 'serviceaccount', 'earlier']);
  await shop.kubectl([
    'create',
    'rolebinding',
    'earlier',
    '--role=earlier',
    '--serviceaccount=shop:earlier',
  ]);
  const config = parse(readFileSync(nodes.controlPlane.kubeconfig, 'utf8'));
  config.users[0].user = { token: (await shop.kubectl(['create', 'token', 'earlier'])).trim() };
  const file = join(nodes.folder, 'earlier.kubeconfig');
  writeFileSync(file, JSON.stringify(config), { mode: 0o600 });
  return await plugin(args, file).ended();
}

async function run() {
  await create();
  const [checksum] = await sql([BULK.checksum]);
  await plugin(['backup', 'create', 'shop', '--no-verify']).ended();
  const restore = await damage();
  const definitions = await sql(DEFINITIONS);
  const write = (session, n) => session.query(`INSERT INTO app.steady (n) VALUES (${n})`);
  const writer = new SteadyWriter({ connect: () => connect(), write, pauseMs: 50, retryMs: 500 });
  const command = [...restore, '--table', 'app.bulk', '--overwrite', '--yes'];
  await killDuringCopy(command);
  await killDuringSwap();
  await until('no scratch cluster remains', async () => {
    const { items } = await get('myc,jobs,pods,pvc,serviceaccounts');
    return items.every(({ metadata }) => !metadata.name.includes('scratch'));
  });
  await until('the cluster is ready again', isReady);
  await writer.writes(20);
  await writer.stop();
  say(`the writer: ${writer.acknowledged.length} rows, ${JSON.stringify(writer.measure())}`);
  for (const { name, ip } of await shop.pods()) {
    const steady = async () => new Set((await sql(['TABLE app.steady'], ip))[0].map(({ n }) => n));
    await until(`${name} has every acknowledged row`, async () => {
      const present = await steady();
      return writer.acknowledged.every((n) => present.has(n));
    });
    assert.deepEqual(await sql([BULK.checksum, ...DEFINITIONS], ip), [checksum, ...definitions]);
  }
  await assert.rejects(sql(['INSERT INTO app.notes VALUES (1, -1)']), { errno: 1452 });

  const again = await plugin(command).ended();
  assert.match(
    again,
    /already ended.*was missing until.*Restored 1 table, 60 triggers.*is kept as/s,
  );
  say(again.replaceAll(/.*was missing until.*\n/g, ''));
  const copy = await asEarlierUser([...restore, '--table', 'app.notes', '--as', 'notes_then']);
  assert.match(copy, /runs in this command.*permission to create.*Restored 1 table/s);
  say('a user without the right to create Jobs has restored a table');
}

const programs = await findPrograms(process.env);
const images = await enterOwnMachine(prepareImages);
const signal = AbortSignal.timeout(1_700_000 + megabytes * 2_000);
const nodes = await startNodeCluster({ nodes: 3, programs, signal, onStep: say });
const minio = await startMinio({ host: HOST_ADDRESS });
const shop = new DeployedCluster(nodes, 'shop', 'shop');
try {
  for (const archive of images) await nodes.importImages(archive);
  await installOperator(nodes);
  for (const { place } of nodes.nodes)
    await ok(nodes, ['label', 'node', place.name, `topology.kubernetes.io/zone=${place.name}`]);
  await run();
} catch (error) {
  const logs = join(tmpdir(), `radondb-table-restore-logs-${process.pid}`);
  say(`${error.stack}\nThe logs are in ${logs}`);
  await saveWitness(nodes, logs);
  process.exitCode = 1;
} finally {
  await minio.stop();
  await nodes.down();
}
// The writer may be waiting for a node that is gone.
process.exit();
