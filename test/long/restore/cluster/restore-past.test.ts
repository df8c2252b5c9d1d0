/** Restores from a store that the cluster has left, and from a bucket as it was at a time. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { openStore } from '@radondb/backup/store';
import { MYSQL_CLUSTERS, RESTORES } from '@radondb/kube/resources';
import { enableVersioning } from '../../../../lib/backup/test/backups/versioning.ts';
import { startMinio, withoutMinio } from '../../../support/backup/minio.ts';
import {
  createKeys,
  findArchived,
  startWithBackup,
  withApi,
} from '../../../support/backup/restore-demo.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const named = (name) => ({ namespace: 'default', name });

describe('the past of a cluster', { skip: 'reason' in found ? found.reason : withoutMinio }, () => {
  let [demo, minio, first, time] = Array.of();
  const api = (work) => withApi(demo, work);
  const get = (resource, name) => api((client, call) => client.get(resource, named(name), call));
  const tablesOf = async (name) => {
    const out = await demo.ok('mysql', name, '--', '--skip-column-names', '-e', 'SHOW TABLES');
    await api((client, call) => client.delete(MYSQL_CLUSTERS, named(name), call));
    return out.trim().split('\n');
  };
  const create = async (table) => {
    await demo.sql(`CREATE TABLE ${table} (id INT PRIMARY KEY)`);
    return await findArchived(demo, `CREATE TABLE ${table} `);
  };

  before(async () => {
    minio = await startMinio();
    await enableVersioning(minio);
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    await startWithBackup(demo, { replicas: 1 });
    first = JSON.parse(await demo.read('backup', 'list', '-o', 'json')).items[0].metadata.name;
    ({ time } = await create('u'));
    await create('v');
    await createKeys(demo, minio);
    await api(async (client, call) => {
      const s3 = { ...minio.settings.s3, credentialsSecret: 'keys' };
      const value = { spec: { backup: { store: { volume: null, s3 } } } };
      await client.patch(MYSQL_CLUSTERS, named('demo'), { type: 'merge', value }, call);
    });
    const isMoved = async () =>
      (await get(MYSQL_CLUSTERS, 'demo')).status.backupStore?.location.startsWith('s3');
    await demo.eventually('the new store', isMoved, 240_000);
    await demo.ok('backup', 'create', 'demo', '--name', 'second', '--no-verify');
    await create('w');
  });
  after(() => Promise.all([demo?.close(), minio?.stop()]));

  it('is restored from the earlier store by the command that is printed', async (t) => {
    const { code, err } = await demo.run('restore', 'demo', '--into', 'copy', '--to-time', time);
    t.diagnostic(err);
    const [, command, name] = /run ".*?(restore demo .*--into (\S+).*)"/.exec(err) ?? [];
    assert.ok(code === 1 && command, err);
    await demo.ok(...command.split(' '));
    assert.deepEqual(await tablesOf(name), ['t', 'u']);
  });

  it('is named in the status of a Restore', async () => {
    const { clusterId } = (await get(MYSQL_CLUSTERS, 'demo')).status;
    const spec = { clusterRef: { name: 'demo' }, clusterId, to: { time } };
    const restore = { apiVersion: 'radondb.com/v1', kind: 'Restore', metadata: named('r'), spec };
    await api((client, call) => client.create(RESTORES, restore, call));
    const status = async () => (await get(RESTORES, 'r')).status;
    await demo.eventually('the refusal', async () => (await status())?.phase === 'Failed');
    assert.match((await status()).conditions[0].message, RegExp(`--backup ${first} --to-time`));
  });

  it('is not taken for the present', async () => {
    const args = ['restore', 'demo', '--into', 'old', '--backup', first, '--to-end'];
    const { out, err } = await demo.run(...args);
    for (const text of [err, out])
      assert.match(text, /lack later writes.*--backup second --to-end/);
    assert.deepEqual(await tablesOf('old'), ['t', 'u', 'v']);
  });

  it('is restored with --as-of after every object was overwritten', async (t) => {
    const asOf = new Date().toISOString();
    await create('x');
    const store = await openStore(minio.settings, minio.mounts);
    t.after(() => store.close());
    for (const { key } of await Array.fromAsync(store.list('')))
      await store.put(key, Buffer.from('overwritten'));
    assert.equal((await demo.run('restore', 'demo', '--dry-run')).code, 1);
    const out = await demo.ok('restore', 'demo', '--into', 'saved', '--as-of', asOf);
    assert.ok(out.includes(`as it was at ${asOf}`), out);
    assert.deepEqual(await tablesOf('saved'), ['t', 'u', 'v', 'w']);
  });
});
