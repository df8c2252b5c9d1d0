/** One member with S3 backups runs sysbench under a real memory limit. Run by long/limits/cluster/small-member.test.ts. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { prepare, run } from '../../bench/load/sysbench.ts';
import { startNodeCluster, untilTrue } from '../nodes/cluster.ts';
import { memoryUse } from '../nodes/control-groups.ts';
import { applyTo } from '../nodes/control-plane.ts';
import { prepareImages } from '../nodes/images.ts';
import { installOperator, ok } from '../nodes/operator.ts';
import { enterOwnMachine } from '../nodes/own-machine.ts';
import { HOST_ADDRESS } from '../nodes/places.ts';
import { findPrograms } from '../nodes/programs.ts';
import { startMinio } from '../support/backup/minio.ts';
import { DeployedCluster } from './deployed-cluster.ts';
import { processesOf } from './pod-processes.ts';
import { say } from './progress.ts';

const { values } = parseArgs({ options: { minutes: { type: 'string', default: '10' } } });
const seconds = Number(values.minutes) * 60;
/** About 400 MB, which fills the buffer pool. */
const TABLE_SIZE = 400_000;
const namespace = 'shop';

const get = async (...what) => JSON.parse(await mysql.kubectl(['get', ...what, '-o', 'json']));
const conditionOf = async (type) =>
  (await get('myc', 'demo')).status?.conditions?.find((it) => it.type === type);
const create = (kind, name, rest) =>
  applyTo(nodes.kubectl, join(nodes.folder, `${name}.json`), [
    { apiVersion: 'radondb.com/v1', kind, metadata: { name, namespace }, ...rest },
  ]);
const limited = (memory) => ({
  mysql: { resources: { requests: { memory }, limits: { memory } } },
});

/** The limit of the container and the memory that the kernel cannot reclaim, from its cgroup. */
function memoryOf(containerId: string) {
  const groups = readFileSync(`/proc/${processesOf(containerId).agent}/cgroup`, 'utf8');
  const { limit, used, kills } = memoryUse(groups);
  assert.equal(kills, 0, 'the kernel killed a process for lack of memory');
  return { limit: limit / 2 ** 20, used: used / 2 ** 20 };
}

async function backUp(name) {
  await create('Backup', name, { spec: { clusterRef: { name: 'demo' } } });
  const status = async () => (await get('mybk', name)).status ?? {};
  const hasEnded = async () => {
    await sleep(2_000);
    const { failure, verification } = await status();
    return (failure ?? verification) !== undefined;
  };
  await untilTrue(`the Backup ${name} has ended`, signal, hasEnded, 900_000);
  const { verification, failure } = await status();
  assert.equal(verification?.outcome, 'Verified', JSON.stringify(failure ?? verification));
  say(`the Backup ${name} is verified: ${verification.message}`);
}

/** Creates the cluster with 512Mi, and then follows the advice of its warning. */
async function startAsAdvised() {
  const store = { s3: { ...minio.settings.s3, credentialsSecret: 's3' } };
  await mysql.create({ replicas: 1, backup: { store, automatic: false }, ...limited('512Mi') });
  const isLow = async () => (await conditionOf('MemoryLow'))?.status === 'True';
  await untilTrue('MemoryLow is True', signal, isLow);
  const { message } = await conditionOf('MemoryLow');
  say(message);
  const mib = Number(/raise it to (\d+)Mi/.exec(message)[1]);
  await mysql.patch(limited(`${mib}Mi`));
  await untilTrue('the member is ready with the new limit', signal, async () => {
    const [pod] = await mysql.pods();
    return pod?.isReady && !pod.isTerminating && memoryOf(pod.containerId).limit === mib;
  });
  await mysql.kubectl(['wait', 'myc/demo', '--for=condition=Ready']);
  assert.equal(await isLow(), false);
  return mib;
}

const programs = await findPrograms(process.env);
const images = await enterOwnMachine(prepareImages);
const signal = AbortSignal.timeout(900_000 + seconds * 1_000);
const nodes = await startNodeCluster({ nodes: 1, programs, signal, onStep: say });
const minio = await startMinio({ host: HOST_ADDRESS });
const mysql = new DeployedCluster(nodes, namespace, 'demo');
let sampling: NodeJS.Timeout | undefined;
try {
  for (const archive of images) await nodes.importImages(archive);
  await installOperator(nodes);
  await ok(nodes, ['create', 'namespace', namespace]);
  const { accessKeyId, secretAccessKey } = minio.credentials;
  const stringData = { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey };
  await create('Secret', 's3', { apiVersion: 'v1', stringData });
  const limit = await startAsAdvised();
  const [{ containerId, ip: host }] = await mysql.pods();
  await backUp('empty');
  const samples = [];
  sampling = setInterval(() => {
    try {
      samples.push(memoryOf(containerId).used);
    } catch {
      // The check after the load names the cause.
    }
  }, 1_000);
  const login = { ...(await mysql.credentials()), host, port: 3306, database: 'app' };
  await prepare(login, TABLE_SIZE);
  say('sysbench starts');
  const load = { workload: 'oltp_read_write', threads: 32, tableSize: TABLE_SIZE, rate: 0 };
  const [transactions] = await Promise.all([
    run(login, { ...load, seconds }, signal),
    backUp('loaded'),
  ]);
  memoryOf(containerId);
  assert.equal((await conditionOf('Archiving')).status, 'True');
  const peak = Math.max(...samples).toFixed(0);
  say(`${transactions} transactions in ${seconds} s, with at most ${peak} of ${limit} MiB`);
} finally {
  clearInterval(sampling);
  await minio.stop();
  await nodes.down();
}
