/** A cluster backs up to a bucket and proves that, and its second store is a volume. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { startMinio, withoutMinio } from '../../../support/backup/minio.ts';
import { startOnBucket, withApi } from '../../../support/backup/restore-demo.ts';
import { BULK, copyUpTo } from '../../../support/backup/second-store.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : withoutMinio;
const patience = { withinMs: 180_000, everyMs: 500 };

test('a bucket is proven, and restored from its copy on a volume', { skip }, async (t) => {
  const [demo, minio] = [new DemoCluster(), await startMinio()];
  t.after(() => Promise.all([demo.close(), minio.stop()]));
  const store = { volume: { claimName: 'second', path: 'mysql/copy' } };
  await startOnBucket(demo, minio, { proveRecovery: true, copy: { store } });
  const metadata = { name: 'demo', namespace: 'default' };
  const statusOf = (name) =>
    withApi(demo, (client, call) => client.get(MYSQL_CLUSTERS, { ...metadata, name }, call)).then(
      (it) => it.status ?? {},
    );
  const reasonOf = async (type) =>
    (await statusOf('demo')).conditions.find((it) => it.type === type)?.reason;
  const until = (type, reason) =>
    demo.eventually(reason, async () => (await reasonOf(type)) === reason, patience);

  await demo.sql(`${BULK.create}; ${BULK.insert(0)}`);
  await demo.ok('backup', 'create', 'demo', '--no-verify');
  await until('RecoveryProven', 'Proven');
  t.diagnostic(JSON.stringify((await statusOf('demo')).recoveryProof));

  await demo.sql(BULK.insert(1));
  const [checksum, afterMs] = [await demo.sql(BULK.checksum), Date.now()];
  assert.match(checksum, /^2000\s/);
  await demo.sql('CREATE TABLE later (i INT KEY)');
  const annotate = (text) => {
    const value = { metadata: { annotations: Object.fromEntries([text.split('=')]) } };
    return withApi(demo, (client, call) =>
      client.patch(MYSQL_CLUSTERS, metadata, { type: 'merge', value }, call),
    );
  };
  const { backup } = await copyUpTo(
    afterMs,
    { status: () => statusOf('demo'), annotate },
    patience,
  );
  await until('BackupCopied', 'Copied');

  await minio.stop();
  const spec = {
    replicas: 1,
    mysql: { version: found.installation.version.slice(0, 3) },
    bootstrap: { restore: { from: { cluster: { name: 'demo' }, store } } },
  };
  const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster' };
  const saved = { ...head, metadata: { ...metadata, name: 'saved' }, spec };
  await withApi(demo, (client, call) => client.create(MYSQL_CLUSTERS, saved, call));
  const isOpen = async () => (await statusOf('saved')).readyMembers === '1/1';
  await demo.eventually('the restore', isOpen, { ...patience, explain: () => statusOf('saved') });
  assert.equal((await statusOf('saved')).restore.restored.backup, backup);
  assert.equal((await demo.ok('mysql', 'saved', '--', '-Ne', BULK.checksum)).trim(), checksum);
});
