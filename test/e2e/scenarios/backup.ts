/** Backup and point-in-time restore through a real S3 server on the nodes' network. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { containsGtids, parseGtidSet } from '@radondb/api/gtid';
import { MysqlConnection } from '@radondb/mysql/checker';
import { untilTrue } from '../../nodes/cluster.ts';
import { applyTo } from '../../nodes/control-plane.ts';
import { HOST_ADDRESS } from '../../nodes/places.ts';
import { type Minio, startMinio } from '../../support/backup/minio.ts';
import { DeployedCluster } from '../deployed-cluster.ts';
import type { Scenario, Stage } from '../scenario.ts';

const WORK_CLAIM = 'persistentvolumeclaim/demo-backup-work';
const WITHIN_MS = 240_000;
/** A key pair that exists only for tests. */
export const RECIPIENT = 'age1928wkk303dt5n4r0ptnp5chgc5gavw3nz7ww8pspd8hjuhz35fcsp5guat';
export const IDENTITY =
  'AGE-SECRET-KEY-1WVVNXCP3ES9ELUN4VWJ8Y5X9U7PFWHNPCU7XN3ALPMUEHY0JRJHQE563JX';

export const BACKUP_SCENARIOS: readonly Scenario[] = [
  {
    name: 'backup to S3 and restore to the moment before a DROP TABLE',
    wholeWithinMs: WITHIN_MS,
    act: async (stage) => {
      const tls = await certificate(stage.nodes.folder);
      const minio = await startMinio({ host: HOST_ADDRESS, tls });
      try {
        await backUp(stage, minio, tls.cert);
        const restored = await restore(stage, await dropTableAfterNewKeys(stage, minio));
        await deleteAndRestore(stage, restored);
        await deleteWithoutStore(stage, restored, minio);
      } finally {
        await minio.stop();
      }
      // Members must restart and serve while the store is gone.
      for (const { uid } of await stage.mysql.pods()) stage.mustGo(uid);
      await stage.mysql.patch({ backup: null });
    },
  },
];

async function backUp(stage: Stage, minio: Minio, ca: string): Promise<void> {
  const { mysql, pods, mustGo, say, signal } = stage;
  await sql(mysql, 'DROP TABLE IF EXISTS app.kept', 'CREATE TABLE app.kept (id INT PRIMARY KEY)');
  await sql(mysql, 'INSERT INTO app.kept VALUES (1)');
  await setKeys(stage, minio.credentials);
  await setSecret(stage, 's3-ca', { 'ca.crt': ca });
  await setSecret(stage, 'age', { identity: IDENTITY });
  for (const { uid } of pods) mustGo(uid);
  const s3 = { ...minio.settings.s3, prefix: 'e2e/', credentialsSecret: 's3', caSecret: 's3-ca' };
  const encryption = { recipients: [RECIPIENT], identitySecret: 'age' };
  await mysql.patch({ backup: { store: { s3 }, encryption } });
  say('spec.backup is set; the first backup follows the rolling restart');
  const status = async () => (await get(mysql, 'mybk')).items[0]?.status;
  const hasEnded = async () => {
    const { failure, verification } = (await status()) ?? {};
    return (failure ?? verification) !== undefined;
  };
  await untilTrue('the automatic backup has ended', signal, hasEnded, 1.5 * WITHIN_MS);
  const { verification, encrypted, ...rest } = await status();
  assert.deepEqual([verification?.outcome, encrypted], ['Verified', true], JSON.stringify(rest));
  say(`the backup is verified: ${verification.message}`);
  // The storage class retains its volumes, so all Jobs share one claim.
  const isClean = async () => {
    const names = await mysql.kubectl(['get', 'jobs,pvc', '-o', 'name']);
    return String(names.match(/.*(job|backup|-auto-).*/g)) === WORK_CLAIM;
  };
  await untilTrue('only the shared claim of the Jobs is left', signal, isClean);
}

/** @returns a time after the last write and before the DROP TABLE */
async function dropTableAfterNewKeys(stage: Stage, minio: Minio): Promise<string> {
  const { mysql, say, signal } = stage;
  const containers = async () => (await mysql.pods()).map(({ containerId }) => containerId);
  const before = await containers();
  const keys = { accessKeyId: 'new-access-key', secretAccessKey: 'new-secret-key' };
  await minio.kill();
  await minio.start(keys);
  await setKeys(stage, keys);
  // A change of the pod makes the kubelet update its volumes now, instead of within 90 s.
  await mysql.kubectl(['annotate', 'pods', '--all', '--overwrite', `new-keys=${Date.now()}`]);
  await sql(mysql, 'INSERT INTO app.kept VALUES (2)');
  const time = new Date().toISOString();
  await sql(mysql, 'DO SLEEP(0.1)', 'DROP TABLE app.kept');
  const isArchived = async () => {
    const { recoverable = [] } = (await get(mysql, 'myc', mysql.name)).status;
    return recoverable.some(({ to }) => Date.parse(to) > Date.parse(time) + 1_000);
  };
  await untilTrue('the DROP TABLE is archived', signal, isArchived, WITHIN_MS);
  assert.deepEqual(await containers(), before);
  say('the archive continues with new keys, without a restart');
  return time;
}

async function restore(stage: Stage, time: string): Promise<DeployedCluster> {
  const { nodes, mysql, say } = stage;
  const restored = new DeployedCluster(nodes, mysql.namespace, 'restored');
  const from = { cluster: { name: mysql.name } };
  assert.deepEqual(await idsAfterRestore(stage, restored, 3, { from, to: { time } }), [1, 2]);
  say('a new cluster has the table with both rows');
  return restored;
}

/** With an interval of a minute, the last row depends on the upload of the stopping primary. */
async function deleteAndRestore(stage: Stage, cluster: DeployedCluster): Promise<void> {
  const { say, signal } = stage;
  const isRecoverable = async () =>
    (await get(cluster, 'myc', cluster.name)).status.recoverable?.length > 0;
  await untilTrue('the new cluster can be restored', signal, isRecoverable, WITHIN_MS);
  await sql(cluster, 'INSERT INTO app.kept VALUES (3)');
  await remove(stage, cluster);
  assert.deepEqual(await archiveWarnings(cluster), []);
  assert.deepEqual(await idsAfterRestore(stage, cluster, 1, { optional: true }), [1, 2, 3]);
  say('the row that was written just before the deletion is back');
}

async function deleteWithoutStore(stage: Stage, cluster: DeployedCluster, minio: Minio) {
  await minio.kill();
  const [{ gtid }] = await sql(
    cluster,
    'SET @before = @@gtid_executed',
    'INSERT INTO app.kept VALUES (4)',
    'SELECT GTID_SUBTRACT(@@gtid_executed, @before) gtid',
  );
  await remove(stage, cluster);
  const isTold = async () => (await archiveWarnings(cluster)).length > 0;
  await untilTrue('an event names what is lost', stage.signal, isTold);
  const [warning] = await archiveWarnings(cluster);
  const named = /transaction\(s\) \(([^ )]+)/.exec(warning)?.[1] ?? '';
  assert.ok(containsGtids(parseGtidSet(named), parseGtidSet(String(gtid))), warning);
  stage.say(warning);
}

export async function idsAfterRestore(
  { mysql, signal }: Stage,
  cluster: DeployedCluster,
  replicas: number,
  restore: object,
): Promise<number[]> {
  const { spec } = await get(mysql, 'myc', mysql.name);
  const { store, encryption } = spec.backup;
  await cluster.create({
    replicas,
    mysql: { version: spec.mysql.version },
    storage: { reclaimPolicy: 'Delete' },
    backup: { store, encryption, automatic: false, archive: { interval: '1m' } },
    bootstrap: { restore },
  });
  const ready = [
    'wait',
    `myc/${cluster.name}`,
    '--for=condition=Ready',
    `--timeout=${WITHIN_MS}ms`,
  ];
  await cluster.kubectl(ready, WITHIN_MS + 10_000);
  // The Service gets its endpoint a little later, after the pod's next readiness probe.
  const answers = async () => (await sql(cluster, 'SELECT 1').catch(() => null)) !== null;
  await untilTrue('the restored cluster answers', signal, answers);
  return (await sql(cluster, 'SELECT id FROM app.kept ORDER BY id')).map(({ id }) => id);
}

async function remove({ say, signal }: Stage, cluster: DeployedCluster): Promise<void> {
  say(`deleting ${cluster.name}`);
  await cluster.kubectl(['delete', 'myc', cluster.name]);
  const isGone = async () =>
    !(await cluster.kubectl(['get', 'pods,pvc,secrets', '-o', 'name'])).includes(cluster.name);
  await untilTrue('its pods and volumes are gone', signal, isGone, WITHIN_MS);
  say('its pods and volumes are gone');
}

async function archiveWarnings(cluster: DeployedCluster): Promise<string[]> {
  const { items } = await get(cluster, 'events', '--field-selector', 'reason=ArchiveIncomplete');
  return items.map(({ message }) => message);
}

export async function get(mysql: DeployedCluster, ...what: readonly string[]) {
  return JSON.parse(await mysql.kubectl(['get', ...what, '-o', 'json']));
}

/** @returns the rows of the last statement */
export async function sql(cluster: DeployedCluster, ...statements: readonly string[]) {
  const login = { ...(await cluster.credentials()), host: (await cluster.services()).any };
  const connection = await MysqlConnection.open(login, { connectMs: 20_000, statementMs: 60_000 });
  try {
    const results = [];
    for (const statement of statements) results.push(await connection.rows(statement));
    return results.at(-1);
  } finally {
    connection.close();
  }
}

async function setKeys(stage: Stage, keys: Minio['credentials']): Promise<void> {
  const { accessKeyId: AWS_ACCESS_KEY_ID, secretAccessKey: AWS_SECRET_ACCESS_KEY } = keys;
  await setSecret(stage, 's3', { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY });
}

async function setSecret({ nodes, mysql }: Stage, name: string, stringData: object): Promise<void> {
  const metadata = { name, namespace: mysql.namespace };
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata, stringData };
  await applyTo(nodes.kubectl, join(nodes.folder, `secret-${name}.json`), [secret]);
}

async function certificate(folder: string): Promise<{ cert: string; key: string }> {
  const [cert, key] = [join(folder, 'minio.crt'), join(folder, 'minio.key')];
  const request = 'req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=minio'.split(' ');
  const more = ['-addext', `subjectAltName=IP:${HOST_ADDRESS}`, '-out', cert, '-keyout', key];
  await promisify(execFile)('openssl', [...request, ...more]);
  return { cert: await readFile(cert, 'utf8'), key: await readFile(key, 'utf8') };
}
