import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openStore } from '@radondb/backup/store';
import { MYSQL_CLUSTERS, SECRETS } from '@radondb/kube/resources';
import { readObject } from '../../../../lib/backup/src/store/store.ts';
import { startMinio, withoutMinio } from '../../../support/backup/minio.ts';
import { startOnBucket } from '../../../support/backup/restore-demo.ts';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

test('a Backup is recent and is restored by name after its files have moved to another bucket', {
  skip: found.reason ?? withoutMinio,
}, async (t) => {
  const [former, next] = [await startMinio(), await startMinio()];
  const demo = new DemoCluster();
  const [from, to] = await Promise.all(
    [former, next].map((it) => openStore(it.settings, it.mounts)),
  );
  t.after(async () => {
    await demo.close();
    await Promise.all([from.close(), to.close(), former.stop(), next.stop()]);
  });
  await startOnBucket(demo, former);
  const backup = async () => JSON.parse(await demo.read('backup', 'list', '-o', 'json')).items[0];

  for (const { key } of await Array.fromAsync(from.list('default/'))) {
    await to.put(key, await readObject(from, key));
    if (key.includes('/backups/')) await from.delete(key);
  }
  const { accessKeyId, secretAccessKey } = next.credentials;
  const own = declaredObjects(demo);
  await own.create(SECRETS, {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'next', namespace: 'default' },
    stringData: { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey },
  });
  const store = { s3: { ...next.settings.s3, credentialsSecret: 'next' } };
  await own.patch(MYSQL_CLUSTERS, 'demo', { spec: { backup: { store } } });
  const hasMoved = async () => (await backup()).status.store.s3.credentialsSecret === 'next';
  await demo.eventually('the Backup has followed its files', hasMoved, 180_000);
  await demo.eventually('BackupRecent', async () =>
    (await demo.status()).conditions.some(({ reason }) => reason === 'WithinMaxAge'),
  );

  const { name } = (await backup()).metadata;
  await demo.ok('restore', 'demo', '--backup', name, '--into', 'back', '--no-backup');
  assert.equal(await demo.ok('mysql', 'back', '--', '-N', '-e', 'SELECT id FROM t'), '1\n');
  const status = await demo.read('status', 'back');
  assert.match(status, /the cluster was restored from backup/);
  assert.doesNotMatch(status, /may be lost/);
});
