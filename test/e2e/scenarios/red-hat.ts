/** Members and Jobs on a root file system like that of the official image. */
import assert from 'node:assert/strict';
import { chmod, mkdtemp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type NodeCluster, untilTrue } from '../../nodes/cluster.ts';
import { applyTo } from '../../nodes/control-plane.ts';
import { buildRedHatImage, RED_HAT_IMAGE } from '../../nodes/red-hat-image.ts';
import { DeployedCluster, type MemberPod } from '../deployed-cluster.ts';
import { processesOf } from '../pod-processes.ts';
import { OWN_NAMESPACE, type Scenario, type Stage } from '../scenario.ts';
import { get, idsAfterRestore, sql } from './backup.ts';

const WITHIN_MS = 240_000;
const SPEC = {
  mysql: { version: '8.4' },
  backup: { store: { volume: { claimName: 'store' } }, automatic: false },
};

export const RED_HAT_SCENARIOS: readonly Scenario[] = [
  {
    name: 'MySQL 8.4 on Red Hat libraries: a backup, a failover and a restore',
    cluster: { spec: SPEC },
    prepare: buildRedHatImage,
    create: async (nodes, create) => {
      await Promise.all([nodes.importImages(RED_HAT_IMAGE), createStore(nodes)]);
      await create(SPEC);
    },
    act: async (stage) => {
      const { nodes, mysql, say, signal } = stage;
      for (const pod of stage.pods) await assertRedHatRoot(pod);
      await sql(mysql, 'CREATE TABLE app.kept (id INT PRIMARY KEY)', 'INSERT app.kept VALUES (1)');
      await backUp(stage);
      await sql(mysql, 'INSERT app.kept VALUES (2)');
      await failOver(stage);
      await sql(mysql, 'INSERT app.kept VALUES (3)');
      const time = new Date().toISOString();
      await sql(mysql, 'DO SLEEP(0.1)', 'DROP TABLE app.kept');
      const isArchived = async () => {
        const { recoverable = [] } = (await get(mysql, 'myc', mysql.name)).status;
        return recoverable.some(({ to }) => Date.parse(to) > Date.parse(time) + 1_000);
      };
      await untilTrue('the DROP TABLE is archived', signal, isArchived, WITHIN_MS);
      const restored = new DeployedCluster(nodes, mysql.namespace, 'restored');
      const restore = { from: { cluster: { name: mysql.name } }, to: { time } };
      assert.deepEqual(await idsAfterRestore(stage, restored, 1, restore), [1, 2, 3]);
      for (const pod of await restored.pods()) await assertRedHatRoot(pod);
      const [{ version }] = await sql(restored, 'SELECT VERSION() version');
      assert.match(String(version), /^8\.4\./);
      say(`MySQL ${version} has restored the rows of the backup and of both primaries`);
    },
  },
];

/** All nodes are on one machine, so they share this folder. */
async function createStore({ folder, kubectl }: NodeCluster): Promise<void> {
  const path = await mkdtemp(join(folder, 'store-'));
  await chmod(path, 0o777);
  const [name, size] = [`store-${Date.now()}`, { storage: '10Gi' }];
  const shared = { storageClassName: '', accessModes: ['ReadWriteMany'] };
  await applyTo(kubectl, `${path}.json`, [
    {
      ...{ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name } },
      spec: { ...shared, capacity: size, hostPath: { path, type: 'Directory' } },
    },
    {
      ...{ apiVersion: 'v1', kind: 'PersistentVolumeClaim' },
      metadata: { name: 'store', namespace: OWN_NAMESPACE },
      spec: { ...shared, volumeName: name, resources: { requests: size } },
    },
  ]);
}

async function assertRedHatRoot({ containerId }: MemberPod): Promise<void> {
  const { agent, mysqld } = processesOf(containerId);
  const read = (pid: number | null, file: string) => readFile(`/proc/${pid}/${file}`, 'latin1');
  for (const pid of [agent, mysqld]) {
    assert.match(await read(pid, 'status'), /^Uid:\s+999\s/m);
    assert.match(await read(pid, 'maps'), /\/usr\/lib64\/libc\.so\.6$/m);
  }
  const libc = await read(agent, 'root/usr/lib64/libc.so.6');
  assert.equal(/release version (\d+\.\d+)/.exec(libc)?.[1], '2.34');
  const maps = await read(agent, 'maps');
  assert.match(maps, /\/usr\/lib64\/libstdc\+\+\.so\.6$/m);
  assert.doesNotMatch(maps, /\/usr\/lib\/|libatomic/);
}

async function backUp({ nodes, mysql, say, signal }: Stage): Promise<void> {
  const backup = {
    ...{ apiVersion: 'radondb.com/v1', kind: 'Backup' },
    metadata: { name: 'first', namespace: mysql.namespace },
    spec: { clusterRef: { name: mysql.name } },
  };
  await applyTo(nodes.kubectl, join(nodes.folder, 'backup.json'), [backup]);
  const status = async () => (await get(mysql, 'mybk', 'first')).status ?? {};
  const hasEnded = async () => {
    const { failure, verification } = await status();
    return (failure ?? verification) !== undefined;
  };
  await untilTrue('the backup has ended', signal, hasEnded, WITHIN_MS);
  const ended = await status();
  assert.equal(ended.verification?.outcome, 'Verified', JSON.stringify(ended));
  say(`the backup is verified: ${ended.verification.message}`);
}

/** The primary is frozen first, or it could restart in time to be elected again. */
async function failOver({ mysql, primary, say, mustGo, whole, signal }: Stage): Promise<void> {
  const { agent, mysqld } = processesOf(primary.containerId);
  assert.ok(mysqld !== null);
  for (const pid of [agent, mysqld]) process.kill(pid, 'SIGSTOP');
  say(`SIGSTOP to the agent and mysqld of ${primary.name}`);
  const isReplaced = async () =>
    ((await get(mysql, 'myc', mysql.name)).status.primary ?? primary.name) !== primary.name;
  try {
    await untilTrue('another member is the primary', signal, isReplaced);
  } finally {
    process.kill(agent, 'SIGKILL');
  }
  mustGo(primary.containerId);
  await whole();
  const [{ host }] = await sql(mysql, 'SELECT @@report_host host');
  assert.notEqual(String(host).split('.')[0], primary.name);
  say(`the primary is ${host}`);
}
