/** A point-in-time restore from each kind of store, and a switch of the store under an old agent. */
import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { MYSQL_CLUSTERS, SECRETS } from '@radondb/kube/resources';
import { pino } from 'pino';
import { withAccess } from '../../../../cli/src/kube/with-access.ts';
import { preparePrograms } from '../../../../local-runtime/src/programs.ts';
import { CURRENT_ROOT, releasedRoot } from '../../../compatibility/released.ts';
import { pidOf } from '../../../compatibility/upgrade-cluster.ts';
import { startAzurite, startFakeGcs } from '../../../support/backup/cloud-stores.ts';
import { startMinio, withoutMinio } from '../../../support/backup/minio.ts';
import { findArchived, startWithBackup } from '../../../support/backup/restore-demo.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const DEMO = { namespace: 'default', name: 'demo' };
const ROWS = 'SELECT GROUP_CONCAT(id ORDER BY id) FROM t';

async function startS3() {
  const { settings, credentials: keys, stop } = await startMinio();
  const credentials = {
    AWS_ACCESS_KEY_ID: keys.accessKeyId,
    AWS_SECRET_ACCESS_KEY: keys.secretAccessKey,
  };
  return { settings, credentials, stop };
}

async function aCluster(t, root = CURRENT_ROOT) {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => demo.close());
  demo.main = join(root, 'cli/src/main.ts');
  await startWithBackup(demo, { replicas: 1 });
  return demo;
}

const api = (demo, work) =>
  withAccess({ env: {}, terminal: null }, { data: demo.data, requestTimeout: 20_000 }, (it) =>
    work(it.client, { ...it.call, fieldManager: 'test' }),
  );

const archiving = async (demo) =>
  (await demo.status()).conditions.find(({ type }) => type === 'Archiving');

const switchStore = (demo, { settings, credentials }) =>
  api(demo, async (client, call) => {
    const [[kind, place]] = Object.entries(settings);
    const store = { volume: null, [kind]: { ...place, prefix: 'db', credentialsSecret: 'keys' } };
    const value = { spec: { backup: { store } } };
    const metadata = { ...DEMO, name: 'keys' };
    await client.patch(MYSQL_CLUSTERS, DEMO, { type: 'merge', value }, call);
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata, stringData: credentials };
    await client.create(SECRETS, secret, call);
  });

async function backUpToNewStore(demo) {
  const isMoved = async () => (await archiving(demo)).reason === 'AwaitingBackup';
  await demo.eventually('the new store', isMoved, 240_000);
  await demo.ok('backup', 'create', 'demo', '--name', 'moved');
}

describe('stores', { skip: 'reason' in found ? found.reason : withoutMinio }, () => {
  const servers = { volume: null, s3: startS3, azure: startAzurite, gcs: startFakeGcs };
  for (const [kind, start] of Object.entries(servers)) {
    it(`restores a point in time from ${kind}`, async (t) => {
      const server = await start?.();
      t.after(() => server?.stop());
      const demo = await aCluster(t);
      if (server !== undefined) {
        await switchStore(demo, server);
        await backUpToNewStore(demo);
      }
      await demo.sql('INSERT INTO t VALUES (2), (3)');
      const time = new Date().toISOString();
      await sleep(10);
      await demo.sql('INSERT INTO t VALUES (4); DROP TABLE t');
      await findArchived(demo, 'DROP TABLE');
      const out = await demo.ok('restore', 'demo', '--into', 'copy', '--to-time', time);
      assert.match(out, /Restored backup \S+ and [1-9]\d* archived transaction/);
      assert.equal(await demo.ok('mysql', 'copy', '--', '-Ne', ROWS), '1,2,3\n');
      const { spec } = await api(demo, (client, call) =>
        client.get(MYSQL_CLUSTERS, { ...DEMO, name: 'copy' }, call),
      );
      assert.deepEqual(Object.keys(spec.backup.store), [kind]);
    });
  }

  it('does no harm to a member whose agent does not know the new store', async (t) => {
    const server = await startAzurite();
    t.after(() => server.stop());
    const demo = await aCluster(t, await releasedRoot());
    // Only the control plane is upgraded, so the member restarts with the released agent again.
    const folder = join(demo.folder, 'current');
    await mkdir(folder);
    const { controlPlane } = await preparePrograms(folder, pino({ level: 'silent' }));
    const program = join(demo.data, 'programs/control-plane.mjs');
    const released = await readFile(program);
    await writeFile(
      program,
      `process.argv[process.argv.indexOf('--manifests') + 1] = ${JSON.stringify(join(CURRENT_ROOT, 'manifests'))};
       await import(${JSON.stringify(pathToFileURL(controlPlane))});`,
    );
    process.kill(await pidOf(program), 'SIGKILL');
    const isSwitched = () =>
      switchStore(demo, server).then(
        () => true,
        () => false,
      );
    await demo.eventually('the current control plane', isSwitched);
    await writeFile(program, released);
    demo.main = join(CURRENT_ROOT, 'cli/src/main.ts');
    const isReported = async () => /either s3 or volume/.test((await archiving(demo)).message);
    await demo.eventually('the failure of the old archiver', isReported, 240_000);
    assert.equal((await archiving(demo)).status, 'False');
    await demo.whole();
    await demo.sql('INSERT INTO t VALUES (2)');

    await demo.ok('down');
    await demo.ok(
      'up',
      '--detach',
      '--timeout',
      '180s',
      '--file',
      join(demo.folder, 'cluster.yaml'),
    );
    await backUpToNewStore(demo);
    assert.equal(await demo.sql(ROWS), '1,2');
    await demo.sql('CREATE TABLE later (id INT PRIMARY KEY)');
    await findArchived(demo, 'later');
  });
});
