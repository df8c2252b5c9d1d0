/** The commands that read a store, against a folder and a versioned bucket of MinIO. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { MYSQL_CLUSTERS, SECRETS } from '@radondb/kube/resources';
import { withAccess } from '../../../../cli/src/kube/with-access.ts';
import { enableVersioning } from '../../../../lib/backup/test/backups/versioning.ts';
import { startMinio, withoutMinio } from '../../../support/backup/minio.ts';
import { startWithBackup } from '../../../support/backup/restore-demo.ts';
import { DemoCluster, type Ended } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const PLUGIN = fileURLToPath(new URL('../../../../cli/src/kubectl.ts', import.meta.url));
const DEMO = { namespace: 'default', name: 'demo' };

describe('commands on a store', { skip: 'reason' in found ? found.reason : withoutMinio }, () => {
  let [demo, minio, keys] = Array.of();
  const api = (work) =>
    withAccess({ env: {}, terminal: null }, { data: demo.data, requestTimeout: 20_000 }, (it) =>
      work(it.client, { ...it.call, fieldManager: 'test' }),
    );
  const plugin = (args, more = {}) =>
    new Promise<Ended>((resolve) => {
      const env = { HOME: demo.folder, AWS_EC2_METADATA_DISABLED: 'true', ...more };
      const line = ['--conditions=@radondb/source', PLUGIN, 'backup', ...args];
      execFile(process.execPath, line, { env }, (error, out, err) =>
        resolve({ code: Number(error?.code ?? 0), out, err }),
      );
    });
  const bucket = () => ['--store', `s3://${minio.bucket}/mysql`, '--endpoint', minio.endpoint];
  const archiving = async () =>
    (await demo.status()).conditions.find(({ type }) => type === 'Archiving');
  const FIND = ['find', 'demo', '--table', 'app.t', '--min-rows', '3'];

  before(async () => {
    minio = await startMinio();
    const { credentials } = minio;
    keys = {
      AWS_ACCESS_KEY_ID: credentials.accessKeyId,
      AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
    };
    await enableVersioning(minio);
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    await startWithBackup(demo, { replicas: 1 });
  });
  after(() => Promise.all([demo?.close(), minio?.stop()]));

  it('finds an UPDATE without WHERE', async (t) => {
    await demo.sql('ALTER TABLE t ADD v INT');
    await demo.sql('INSERT INTO t (id) VALUES (2), (3); UPDATE t SET id = id + 10');
    const update = /^\S+Z +\S+:\d+ +app\.t +UPDATE +3 +-$/m;
    await demo.eventually('the UPDATE', async () => update.test(await demo.ok('backup', ...FIND)));
    const out = await demo.ok('backup', ...FIND);
    t.diagnostic(out);
    assert.match(out, / ALTER +- +ALTER TABLE t ADD v INT/);
    assert.doesNotMatch(out, /INSERT/);
  });

  it('reports a versioned bucket, and searches it', async () => {
    assert.doesNotMatch((await archiving()).message, /versioned/);
    const s3 = { ...minio.settings.s3, prefix: 'mysql', credentialsSecret: 'keys' };
    await api(async (client, call) => {
      const metadata = { ...DEMO, name: 'keys' };
      await client.create(
        SECRETS,
        { apiVersion: 'v1', kind: 'Secret', metadata, stringData: keys },
        call,
      );
      const value = { spec: { backup: { store: { volume: null, s3 } } } };
      await client.patch(MYSQL_CLUSTERS, DEMO, { type: 'merge', value }, call);
    });
    const isMoved = async () => (await archiving()).reason === 'AwaitingBackup';
    await demo.eventually('the new store', isMoved, 240_000);
    await demo.ok('backup', 'create', 'demo', '--name', 'in-bucket');
    const isReported = async () => /The bucket is versioned/.test((await archiving()).message);
    await demo.eventually('the message', isReported, 150_000);
    await demo.sql('DELETE FROM t');
    await demo.eventually('the DELETE', async () =>
      /DELETE +3/.test(await demo.ok('backup', ...FIND)),
    );
  });

  it('lists both stores once nothing runs', async (t) => {
    const { status } = await api((client, call) => client.get(MYSQL_CLUSTERS, DEMO, call));
    const { clusterId } = status;
    const endOf = (it) => new Date(it.recoverable?.at(-1)?.to ?? 0);
    const writtenAt = new Date();
    await demo.sql('CREATE TABLE last_write (id INT KEY)');
    const isRecoverable = async () => endOf(await demo.status()) >= writtenAt;
    await demo.eventually('a later recoverable time', isRecoverable, 150_000);
    await demo.ok('down');
    const lastKnown = JSON.parse((await demo.run('status', 'demo', '-o', 'json')).out);
    assert.ok(endOf(lastKnown.status) >= writtenAt, JSON.stringify(lastKnown.status.recoverable));
    const text = await demo.ok('backup', 'list', '--store', join(demo.data, 'backups'));
    t.diagnostic(text);
    assert.ok(text.startsWith(`default/demo, timeline ${clusterId}\n`), text);
    assert.match(text, /Recoverable: +\S+Z to \S+Z\n.* no +NotVerified +pinned\n/s);
    const { out, err } = await plugin(['list', ...bucket(), '-o', 'json'], keys);
    assert.notEqual(out, '', err);
    const [{ timeline, backups, recoverable }] = JSON.parse(out).clusters[0].timelines;
    assert.deepEqual(
      [timeline, backups.map((it) => [it.name, it.verification]), recoverable.length],
      [clusterId, [['in-bucket', 'Verified']], 1],
    );
  });

  it('does not take a bucket that it cannot read for an empty one', async () => {
    for (const [env, message] of [
      [{ ...keys, AWS_SECRET_ACCESS_KEY: 'mistyped' }, /the secret access key is wrong/],
      [{}, /set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY/],
    ]) {
      const { code, err } = await plugin(['list', ...bucket()], env);
      assert.equal(code, 1, err);
      assert.match(err, message);
    }
  });

  it('deletes a backup from both stores, and keeps the archive', async () => {
    for (const store of [['--store', join(demo.data, 'backups')], bucket()]) {
      const list = async () =>
        JSON.parse((await plugin(['list', ...store, '-o', 'json'], keys)).out).clusters[0]
          .timelines[0];
      const [{ id }] = (await list()).backups;
      const unconfirmed = await plugin(['delete', ...store, id], keys);
      assert.match(unconfirmed.err, /the only usable backup of that timeline. Pass --yes/);
      const { code, err } = await plugin(['delete', ...store, id, '--yes'], keys);
      assert.equal(code, 0, err);
      const { backups, recoverable, archiveBytes } = await list();
      assert.deepEqual([backups, recoverable, archiveBytes > 0], [[], [], true]);
    }
  });
});
