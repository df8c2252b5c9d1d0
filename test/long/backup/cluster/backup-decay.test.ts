/** Backups that are damaged or deleted in a bucket of MinIO. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { openStore } from '@radondb/backup/store';
import { BACKUP_SCHEDULES, BACKUPS, MYSQL_CLUSTERS, SECRETS } from '@radondb/kube/resources';
import { readObject } from '../../../../lib/backup/src/store/store.ts';
import { startMinio, withoutMinio } from '../../../support/backup/minio.ts';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

test('retention and BackupRecent do not rely on lost backups', {
  skip: found.reason ?? withoutMinio,
}, async (t) => {
  const minio = await startMinio();
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  const store = await openStore(minio.settings, minio.mounts);
  t.after(() => Promise.all([store.close(), demo.close().then(() => minio.stop())]));
  const file = join(demo.folder, 'cluster.yaml');
  const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
  await writeFile(file, JSON.stringify({ ...head, spec: { replicas: 1 } }));
  await demo.ok('up', '--detach', '--timeout', '180s', '--file', file);
  const own = declaredObjects(demo);
  const condition = async (type: string) =>
    (await demo.status()).conditions.find((it) => it.type === type);
  const { accessKeyId, secretAccessKey } = minio.credentials;
  await own.create(SECRETS, {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'keys', namespace: 'default' },
    stringData: { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey },
  });
  const configure = (backup: object) => own.patch(MYSQL_CLUSTERS, 'demo', { spec: { backup } });
  await configure({
    store: { volume: null, s3: { ...minio.settings.s3, credentialsSecret: 'keys' } },
  });
  await demo.eventually(
    'the bucket',
    async () => (await demo.status()).backupStore?.location.startsWith('s3/'),
    240_000,
  );
  const parts: string[] = [];
  for (const name of ['good', 'bad']) {
    await demo.ok('backup', 'create', 'demo', '--name', name, '--no-verify');
    await own.patch(BACKUPS, name, {
      metadata: { labels: { 'radondb.com/backup-schedule': 'rare' } },
    });
    const objects = await Array.fromAsync(store.list('default/'));
    parts.push(objects.findLast(({ key }) => key.includes('/data')).key);
  }
  const bytes = await readObject(store, parts[1]);
  bytes[20] ^= 1;
  await store.put(parts[1], bytes);
  await own.create(BACKUP_SCHEDULES, {
    apiVersion: 'radondb.com/v1',
    kind: 'BackupSchedule',
    metadata: { name: 'rare', namespace: 'default' },
    spec: {
      clusterRef: { name: 'demo' },
      schedule: '@yearly',
      suspend: true,
      keep: { last: 1, for: '1s' },
    },
  });
  await demo.eventually(
    'retention to find the damage',
    async () => /is damaged/.test((await own.find(BACKUPS, 'bad')).status.retention.problem),
    120_000,
  );
  assert.notEqual(await readObject(store, parts[0]), null);

  await store.delete(parts[0]);
  await demo.eventually(
    'the loss to be reported',
    async () => (await condition('BackupRecent')).reason === 'NoBackup',
    240_000,
  );
  assert.match(await demo.ok('backup', 'list', 'demo'), /good +demo +MissingOrDamaged/);
  const { backupStore, recoverable } = await demo.status();
  assert.deepEqual([recoverable, typeof backupStore.archiveCheckedAt], [[], 'string']);
});
