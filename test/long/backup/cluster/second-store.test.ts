/** An encrypted cluster loses everything but its second store. */
import assert from 'node:assert/strict';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { LOCAL_STORE } from '@radondb/api';
import { MYSQL_CLUSTERS, SECRETS } from '@radondb/kube/resources';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { dataFolderLayout } from '../../../../local-runtime/src/data-folder/layout.ts';
import { startMinio, withoutMinio } from '../../../support/backup/minio.ts';
import { withApi } from '../../../support/backup/restore-demo.ts';
import { BULK, copyUpTo } from '../../../support/backup/second-store.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { eventually } from '../../../support/wait.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : withoutMinio;

test('a cluster comes back from its second store, and never starts empty', { skip }, async (t) => {
  const [demo, minio, identity] = [new DemoCluster(), await startMinio(), await generateIdentity()];
  t.after(() => Promise.all([demo.close(), minio.stop()]));
  const store = { s3: { ...minio.settings.s3, credentialsSecret: 'second' } };
  const encryption = { recipients: [await identityToRecipient(identity)], identitySecret: 'key' };
  const { accessKeyId, secretAccessKey } = minio.credentials;
  const secrets = Object.entries({
    second: { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey },
    key: { identity },
  }).map(([name, stringData]) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, namespace: 'default' },
    stringData,
  }));
  const file = join(demo.folder, 'cluster.yaml');
  const spec = {
    replicas: 1,
    mysql: { version: found.installation.version.slice(0, 3) },
    backup: { automatic: false, store: LOCAL_STORE, copy: { store }, encryption },
    bootstrap: { restore: { optional: true } },
  };
  const metadata = { name: 'demo', namespace: 'default' };
  await writeFile(
    file,
    JSON.stringify({ apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata, spec }),
  );
  const api = (work) => withApi(demo, work);
  const patch = (value) =>
    api((client, call) => client.patch(MYSQL_CLUSTERS, metadata, { type: 'merge', value }, call));
  async function up() {
    const started = demo.run('up', '--detach', '--timeout', '150s', '--file', file);
    for (const secret of secrets) {
      const create = () => api((client, call) => client.create(SECRETS, secret, call));
      await eventually('the Secret', create, { withinMs: 150_000, everyMs: 300, retry: true });
    }
    return { started };
  }
  let last = {};
  const status = async () =>
    (last = await api((client, call) => client.get(MYSQL_CLUSTERS, metadata, call)).then(
      (it) => it.status ?? {},
    ));
  const patience = { withinMs: 150_000, everyMs: 500, explain: () => JSON.stringify(last) };
  const until = (what, holds) => eventually(what, async () => holds(await status()), patience);
  const isCopied = ({ conditions }) =>
    conditions?.some((it) => it.type === 'BackupCopied' && it.status === 'True');

  await (await up()).started;
  await until('an empty start', ({ restore }) => restore?.phase === 'Skipped');
  await demo.sql(`${BULK.create}; ${BULK.insert(0)}`);
  await demo.ok('backup', 'create', 'demo', '--no-verify');
  await until('the backup is copied', isCopied);
  await demo.sql(BULK.insert(1));
  const checksum = await demo.sql(BULK.checksum);
  assert.match(checksum, /^2000\s/);
  const afterMs = Date.now();
  await demo.sql('CREATE TABLE later (i INT KEY)');
  const annotate = (text) =>
    patch({ metadata: { annotations: Object.fromEntries([text.split('=')]) } });
  const { backup } = await copyUpTo(afterMs, { status, annotate }, patience);
  assert.match(JSON.stringify(await demo.run('status')), /second store: \S+Z to \S+Z/);

  await demo.ok('down');
  for (const path of (await readdir(demo.data)).map((name) => join(demo.data, name)))
    if (path !== dataFolderLayout(demo.data).formatFile) await rm(path, { recursive: true });
  const { started } = await up();
  await until('the refusal', ({ restore }) => restore?.reason === 'SecondStoreNotEmpty');
  const from = { cluster: { name: 'demo' }, store };
  await patch({ spec: { bootstrap: { restore: { optional: null, from } } } });
  await until('the restore', ({ restore }) => restore?.phase === 'Restored');
  assert.equal(last.restore.restored.backup, backup);
  await started;
  assert.equal(await demo.sql(BULK.checksum), checksum);
  assert.equal(isCopied(await status()), false);
  await demo.ok('backup', 'create', 'demo', '--no-verify');
  await until('the new timeline is copied', isCopied);
});
