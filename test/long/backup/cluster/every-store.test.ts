/** A point-in-time restore from each kind of store. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { MYSQL_CLUSTERS, SECRETS } from '@radondb/kube/resources';
import { withAccess } from '../../../../cli/src/kube/with-access.ts';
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

async function aCluster(t) {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => demo.close());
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
});
