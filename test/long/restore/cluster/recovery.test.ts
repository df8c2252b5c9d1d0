/** Damage, lost objects and new timelines, as the user of a local cluster of one member sees them. */
import assert from 'node:assert/strict';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { findArchived, startWithBackup } from '../../../support/backup/restore-demo.ts';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

describe('recovery on a bad day', { skip: 'reason' in found && found.reason }, () => {
  let [demo, kubectl] = Array.of();
  const files = (pattern) =>
    globSync(join(demo.data, 'backups/default/demo/*', pattern)).toSorted();
  const backups = async () => JSON.parse(await kubectl('get', 'mybk', '-o', 'json')).items;
  const idOf = (name) => kubectl('get', 'mybk', name, '-o', 'jsonpath={.status.id}');
  const stored = () => files('backups/*/manifest.json').map((path) => path.split('/').at(-2));
  const setAutomatic = (automatic) =>
    kubectl(
      'patch',
      'myc',
      'demo',
      '--type=merge',
      '-p',
      JSON.stringify({ spec: { backup: { automatic } } }),
    );
  const dryRun = async (...args) => {
    const { code, out, err } = await demo.run('restore', 'demo', '--dry-run', ...args);
    return { code, text: out + err };
  };

  function flip(path) {
    const bytes = readFileSync(path);
    bytes[bytes.length - 20] ^= 1;
    writeFileSync(path, bytes);
  }

  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    await startWithBackup(demo, { replicas: 1 });
    kubectl = await kubectlOf(demo);
  });
  after(() => demo?.close());

  it('finds a damaged segment between two backups, which the member then uploads again', async () => {
    await demo.sql('CREATE FUNCTION f() RETURNS INT RETURN 2; INSERT INTO t VALUES (f())');
    const { gtid } = await findArchived(demo, 'FUNCTION');
    flip(files('binlog/*.seg').at(-1));
    const { code, out, err } = await demo.run('backup', 'create', 'demo', '--name', 'good');
    assert.equal(code, 1, out + err);
    assert.match(err, /The backup is intact, but the binlog archive is not/);
    assert.equal(files(`backups/${await idOf('good')}/verified.json`).length, 1);
    const isRepaired = async () => (await demo.run('backup', 'verify', 'good')).code === 0;
    await demo.eventually('the repair', isRepaired, 180_000);
    await demo.ok('restore', 'demo', '--dry-run', '--after-gtid', gtid);
  });

  it('passes over a backup that failed its verification, and takes another', async () => {
    await demo.ok('backup', 'create', 'demo', '--name', 'bad', '--no-verify');
    await demo.sql('INSERT INTO t VALUES (3); CREATE TABLE later (id INT KEY)');
    await findArchived(demo, 'TABLE later');
    const [good, bad] = [await idOf('good'), await idOf('bad')];
    flip(files(`backups/${bad}/data-*.tar.zst`)[0]);
    assert.equal((await demo.run('backup', 'verify', 'bad')).code, 1);
    const { text } = await dryRun();
    assert.ok(text.includes(good) && text.includes(`${bad} is marked as failed`), text);
    assert.match((await dryRun('--backup', 'good')).text, /leaves out \d+ archived transaction/);
    await setAutomatic(true);
    const isReplaced = async () =>
      (await backups()).some(
        ({ metadata, status }) =>
          metadata.labels?.['radondb.com/automatic-backup'] === 'VerificationFailed' &&
          status?.verification?.outcome === 'Verified',
      );
    await demo.eventually('a replacement', isReplaced, 180_000);
    await setAutomatic(false);
  });

  it('applies a new policy without a backup, and deletes nothing when the objects are lost', async () => {
    await demo.ok('backup', 'create', 'demo', '--name', 'newest');
    const file = join(demo.folder, 'schedule.json');
    const spec = {
      clusterRef: { name: 'demo' },
      schedule: '0 0 29 2 *',
      keep: { last: 1, for: '0s' },
    };
    const type = { apiVersion: 'radondb.com/v1', kind: 'BackupSchedule' };
    writeFileSync(file, JSON.stringify({ ...type, metadata: { name: 'rare' }, spec }));
    await kubectl('apply', '-f', file);
    await demo.eventually(
      'the automatic backup to expire',
      async () => (await backups()).length === 4,
    );
    const before = stored();
    assert.equal(before.length, 4);
    await kubectl('delete', 'backupschedules,mybk', '--all');
    const { err } = await demo.run('backup', 'create', 'demo', '--no-verify');
    assert.match(err, /Nothing is deleted, because the BackupSchedule rare no longer exists/);
    assert.deepEqual(stored().slice(0, -1), before);
  });

  it('restores a timeline that never had a backup, even after an undo', async () => {
    await demo.ok('restore', 'demo', '--in-place', '--yes');
    await demo.sql('CREATE FUNCTION g() RETURNS INT RETURN 4; INSERT INTO t VALUES (g())');
    await demo.sql('CREATE TABLE paid (id INT KEY)');
    await findArchived(demo, 'TABLE paid');
    const clusterId = await kubectl('get', 'myc', 'demo', '-o', 'jsonpath={.status.clusterId}');
    await demo.eventually(
      'a window',
      async () => (await demo.status()).recoverable?.length > 0,
      120_000,
    );
    await demo.ok('restore', 'demo', '--undo', '--yes');
    const options = ['--timeline', clusterId, '--replicas', '1', '--no-backup'];
    await demo.ok('restore', 'demo', '--into', 'rescue', ...options);
    const query = 'SELECT GROUP_CONCAT(id ORDER BY id) FROM t';
    assert.equal(await demo.ok('mysql', 'rescue', '--', '-N', '-e', query), '1,2,3,4\n');
    assert.equal(await demo.sql(query), '1,2,3');
  });
});
