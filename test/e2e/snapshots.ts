/** Volume snapshots in real pods: backup, seeding and restore. Run by long/backup/cluster/snapshots-pods.test.ts. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { MysqlConnection } from '@radondb/mysql/checker';
import { startNodeCluster, untilTrue } from '../nodes/cluster.ts';
import { applyTo } from '../nodes/control-plane.ts';
import { prepareImages } from '../nodes/images.ts';
import { installOperator, ok } from '../nodes/operator.ts';
import { enterOwnMachine } from '../nodes/own-machine.ts';
import { HOST_ADDRESS } from '../nodes/places.ts';
import { findPrograms } from '../nodes/programs.ts';
import { installSnapshotApi, SNAPSHOT_CLASS } from '../nodes/snapshotter.ts';
import { TMPFS, withTmpfsVolumes } from '../nodes/tmpfs-volumes.ts';
import { saveWitness } from '../nodes/witness.ts';
import { startMinio } from '../support/backup/minio.ts';
import { DeployedCluster } from './deployed-cluster.ts';
import { say } from './progress.ts';

const namespace = 'shop';
const storage = { storageClassName: TMPFS, size: '2Gi' };

const get = async (...what) => JSON.parse(await mysql.kubectl(['get', ...what, '-o', 'json']));
const conditionOf = ({ status }, type) => status?.conditions?.find((it) => it.type === type);
const snapshots = async () => (await get('volumesnapshots')).items.map((it) => it.metadata.name);

async function until(what, resource, holds) {
  let object = null;
  await untilTrue(what, signal, async () => {
    object = await get(...resource);
    return Boolean(holds(object));
  });
  say(what);
  return object;
}

async function ready(cluster: DeployedCluster, members: number) {
  return await until(
    `${cluster.name} has ${members} ready member(s)`,
    ['myc', cluster.name],
    (it) => {
      assert.notEqual(it.status?.restore?.phase, 'Failed', it.status?.restore?.message);
      const isCurrent = it.status?.observedGeneration === it.metadata.generation;
      return isCurrent && conditionOf(it, 'Ready')?.status === 'True';
    },
  );
}

async function connect(cluster: DeployedCluster, host?: string) {
  const login = { ...(await cluster.credentials()), host: host ?? (await cluster.services()).any };
  let session = null;
  await untilTrue(`${login.host} answers`, signal, async () => {
    const deadlines = { connectMs: 5_000, statementMs: 60_000 };
    session = await MysqlConnection.open(login, deadlines).catch(() => null);
    return session !== null;
  });
  return session;
}

async function sql(cluster: DeployedCluster, statement: string, host?: string) {
  const session = await connect(cluster, host);
  return await session.rows(statement).finally(() => session.close());
}

async function create(kind, name, spec) {
  const object = { apiVersion: 'radondb.com/v1', kind, metadata: { name, namespace }, spec };
  await applyTo(nodes.kubectl, join(nodes.folder, `${name}.json`), [object]);
}

async function backUp(name, spec) {
  await create('Backup', name, { clusterRef: { name: 'demo' }, ...spec });
  const hasEnded = (it) =>
    ['Ready', 'Stalled'].some((of) => conditionOf(it, of)?.status === 'True');
  return (await until(`the Backup ${name} has ended`, ['mybk', name], hasEnded)).status;
}

/** Inserts rows until `work` ends, so that the snapshot needs crash recovery. */
async function underWrites(work) {
  // Not through the Service, which also leads to a reader that is being removed.
  const session = await connect(mysql, (await mysql.pods())[0].ip);
  let isOver = false;
  const writing = (async () => {
    while (!isOver)
      await session.rows('INSERT INTO app.kept (v) SELECT UUID() WHERE NOT SLEEP(0.05)');
  })();
  const [result] = await Promise.all([work().finally(() => (isOver = true)), writing]);
  session.close();
  return result;
}

const CONTENT = 'SELECT COUNT(*) AS count, BIT_XOR(CRC32(CONCAT(id, v))) AS sum FROM app.kept';

async function failsWithoutSnapshots() {
  const { failure } = await backUp('no-api', { snapshot: {} });
  assert.equal(failure.reason, 'SnapshotFailed');
  assert.match(failure.message, /does not have the API snapshot\.storage\.k8s\.io\/v1/);
  await installSnapshotApi(nodes);
  await create('Backup', 'no-class', {
    clusterRef: { name: 'demo' },
    snapshot: { className: 'x' },
  });
  await until('a missing class is reported', ['mybk', 'no-class'], (it) =>
    /the class x does not exist/.test(conditionOf(it, 'Ready')?.message),
  );
  await mysql.kubectl(['delete', 'mybk', 'no-api', 'no-class']);
}

async function seeds() {
  const first = await underWrites(() =>
    backUp('first', { snapshot: {}, verify: false, reclaimPolicy: 'Delete' }),
  );
  assert.deepEqual([first.failure, first.donor, first.storedBytes], [undefined, 'demo-0', 0]);
  await mysql.patch({ replicas: 2, readers: { replicas: 1 } });
  await ready(mysql, 3);
  const expected = await sql(mysql, CONTENT);
  const uuids = new Set();
  for (const { name, ip } of await mysql.pods()) {
    uuids.add((await sql(mysql, 'SELECT @@server_uuid AS uuid', ip))[0].uuid);
    assert.deepEqual(await sql(mysql, CONTENT, ip), expected, name);
    if (name === 'demo-0') continue;
    const log = await mysql.kubectl(['logs', name, '-c', 'mysql']);
    assert.match(log, /using the data of a volume snapshot instead of a clone/);
    assert.doesNotMatch(log, /running CLONE INSTANCE/);
  }
  assert.equal(uuids.size, 3);
  say('a voter and a reader have started from the snapshot, without a clone');
  await mysql.patch({ readers: { replicas: 0 } });
}

async function restores() {
  const snapshot = { className: SNAPSHOT_CLASS };
  const second = await underWrites(() => backUp('second', { snapshot }));
  const outcome = [second.donor, second.verification?.outcome];
  assert.deepEqual(outcome, ['demo-1', 'Verified'], JSON.stringify(second));
  const expected = await sql(mysql, CONTENT);
  const time = new Date().toISOString();
  await sql(mysql, 'DO SLEEP(0.1)');
  await sql(mysql, 'DROP TABLE app.kept');
  // The snapshot outlives its Backup, and the restore needs only its ID.
  await mysql.kubectl(['delete', 'mybk', 'first', 'second', '--wait=false']);
  const from = { cluster: { name: 'demo' }, backup: second.id };
  const restored = new DeployedCluster(nodes, namespace, 'restored');
  await restored.create({ replicas: 1, storage, bootstrap: { restore: { from, to: { time } } } });
  const { status } = await ready(restored, 1);
  assert.equal(status.restore.restored.backup, second.id);
  assert.notEqual(status.restore.restored.gtids, second.gtids, 'the archive was replayed');
  assert.deepEqual(await sql(restored, CONTENT), expected);
  await sql(restored, "INSERT INTO app.kept (v) VALUES ('new')");
  say(`a new cluster has the ${expected[0].count} rows from before the DROP TABLE`);
  await untilTrue('only the retained snapshot is left', signal, async () => {
    return (await snapshots()).join() === second.snapshot.name;
  });
  assert.equal(conditionOf(await get('myc', 'demo'), 'BackupRecent').reason, 'NoBackup');
}

const programs = await findPrograms(process.env);
const images = await enterOwnMachine(prepareImages);
const signal = AbortSignal.timeout(540_000);
const nodes = await startNodeCluster({ nodes: 1, programs, signal, onStep: say });
const minio = await startMinio({ host: HOST_ADDRESS });
const mysql = new DeployedCluster(nodes, namespace, 'demo');
try {
  for (const archive of images) await nodes.importImages(archive);
  await installOperator(nodes);
  await ok(nodes, ['create', 'namespace', namespace]);
  const { accessKeyId, secretAccessKey } = minio.credentials;
  const stringData = { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey };
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 's3', namespace },
    stringData,
  };
  await applyTo(nodes.kubectl, join(nodes.folder, 's3.json'), [secret]);
  await withTmpfsVolumes(nodes, async () => {
    const store = { s3: { ...minio.settings.s3, credentialsSecret: 's3' } };
    await mysql.create({ replicas: 1, storage, backup: { store, automatic: false } });
    await ready(mysql, 1);
    await sql(mysql, 'CREATE TABLE app.kept (id INT AUTO_INCREMENT PRIMARY KEY, v CHAR(36))');
    await failsWithoutSnapshots();
    await seeds();
    await restores();
  });
} catch (error) {
  const logs = `${nodes.folder}-snapshot-logs`;
  await saveWitness({ ...nodes, signal: AbortSignal.timeout(60_000) }, logs);
  say(`logs were saved: ${logs}`);
  throw error;
} finally {
  await minio.stop();
  await nodes.down();
}
