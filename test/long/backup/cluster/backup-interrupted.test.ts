/**
 * A backup of one member under load, whose upload and restore are each killed midway.
 * RADONDB_TEST_MEGABYTES sets the size of the data.
 */
import assert from 'node:assert/strict';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { findArchived, growTables } from '../../../support/backup/restore-demo.ts';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const MEGABYTES = Number(process.env['RADONDB_TEST_MEGABYTES'] ?? 400);
const WITHIN_MS = 120_000 + MEGABYTES * 200;
const PARTS = Math.min(80, MEGABYTES / 32);

describe('an interrupted transfer', { skip: 'reason' in found && found.reason }, () => {
  let [demo, kubectl] = Array.of();
  const files = (pattern) => globSync(join(demo.data, pattern));
  const stored = (name) => files(`backups/default/demo/*/backups/*/${name}`);
  const status = async (...what) => JSON.parse(await kubectl('get', ...what, '-o', 'json')).status;

  /** The processes of this cluster that have the argument. */
  const pidsOf = (argument) =>
    globSync('/proc/[0-9]*/cmdline').flatMap((file) => {
      try {
        const words = readFileSync(file, 'utf8').split('\0');
        const isOurs = words.some((word) => word.startsWith(demo.data));
        return isOurs && words.includes(argument) ? [Number(basename(dirname(file)))] : [];
      } catch {
        return [];
      }
    });

  /** Resolves to what `done` had listed just before the kill. */
  async function killMidway(done, victims) {
    for (const deadline = Date.now() + WITHIN_MS; done().length < PARTS / 2; await sleep(5))
      assert.ok(Date.now() < deadline, 'the transfer has not reached its middle');
    const [seen, pids] = [done(), victims()];
    assert.notDeepEqual(pids, []);
    for (const pid of pids) process.kill(pid, 'SIGKILL');
    return seen;
  }

  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    const manifest = join(demo.folder, 'cluster.json');
    const cluster = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster' };
    // The binary logs of the initial load would double the disk space that the test needs.
    const spec = { replicas: 1, binlog: { maxAge: '1m' }, storage: { size: '50Gi' } };
    writeFileSync(manifest, JSON.stringify({ ...cluster, metadata: { name: 'demo' }, spec }));
    await demo.ok('up', '--detach', '--timeout', '180s', '--file', manifest);
    kubectl = await kubectlOf(demo);
    await growTables(demo, 0, MEGABYTES);
    await demo.sql('CREATE TABLE live (id INT PRIMARY KEY AUTO_INCREMENT, v TEXT)');
  });
  after(() => demo?.close());

  let uploaded = [];
  it('continues the upload of a killed Job, and deletes its claim afterwards', async () => {
    const ended = new AbortController();
    const load = (async () => {
      const write = `INSERT INTO live (v) VALUES (UUID()); UPDATE t0 SET v = UUID() WHERE id = LAST_INSERT_ID(); DO SLEEP(0.02);`;
      while (!ended.signal.aborted) await demo.sql(write.repeat(200));
    })();
    try {
      const file = join(demo.folder, 'backup.json');
      const backup = { apiVersion: 'radondb.com/v1', kind: 'Backup', metadata: { name: 'big' } };
      writeFileSync(file, JSON.stringify({ ...backup, spec: { clusterRef: { name: 'demo' } } }));
      await kubectl('create', '-f', file);
      uploaded = await killMidway(
        () => stored('data-*'),
        () => pidsOf('backup-job'),
      );
      const isStored = async () => {
        await sleep(1_000);
        return (await status('mybk', 'big')).completedAt !== undefined;
      };
      await demo.eventually('the backup', isStored, WITHIN_MS);
    } finally {
      ended.abort();
      await load;
    }
    const { data } = JSON.parse(readFileSync(stored('manifest.json')[0], 'utf8'));
    const attempts = new Set(data.parts.map(({ file }) => file.split(/[-.]/)[2]));
    assert.equal(attempts.size, 2, 'the backup has parts of both Jobs');
    const reused = uploaded.filter((path) => data.parts.some((it) => it.file === basename(path)));
    assert.ok(reused.length >= uploaded.length - 6, `${reused.length} of ${uploaded.length}`);
    assert.deepEqual([stored('data-*').length, stored('.*')], [data.parts.length, []]);

    const isVerified = async () => (await status('mybk', 'big')).verification !== undefined;
    await demo.eventually('the verification', isVerified, WITHIN_MS);
    const { outcome, message } = (await status('mybk', 'big')).verification;
    assert.equal(outcome, 'Verified', message);
    const isFreed = async () => !/-work/.test(await kubectl('get', 'pvc', '-o', 'name'));
    await demo.eventually('the deletion of the claim', isFreed);
  });

  it('continues the download of a killed member, and restores every row', async () => {
    await demo.sql('CREATE TABLE last (id INT PRIMARY KEY)');
    await findArchived(demo, 'TABLE last');
    // The command may give up before a large restore ends.
    const restoring = demo.run('restore', 'demo', '--into', 'copy', '--no-backup');
    const downloaded = await killMidway(
      () => files('clusters/*/members/copy-0/mysql.restore/.download-*/*'),
      () => pidsOf('restore').flatMap((pid) => [parentOf(pid), pid]),
    );
    assert.equal(downloaded.length > 0 && files('clusters/*/members/copy-0/mysql').length, 0);
    // A restore that read these parts again would fail.
    for (const mark of downloaded) {
      const [path] = stored(basename(mark));
      writeFileSync(path, readFileSync(path).fill(0, 0, 100));
    }
    await restoring;
    const isReady = async () => (await status('myc', 'copy')).readyMembers === '1/1';
    await demo.eventually('the restored cluster', isReady, WITHIN_MS);
    for (const table of (await demo.sql('SHOW TABLES')).split('\n')) {
      const checksum = (name) => demo.ok('mysql', name, '--', '-Ne', `CHECKSUM TABLE ${table}`);
      assert.equal(await checksum('copy'), await checksum('demo'));
    }
  });
});

function parentOf(pid) {
  return Number(/^PPid:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]);
}
