/** The primary's volume is a loop device over bindfs, which serves requests in order at a fixed rate. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom } from '../../../checker/random.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { enterMountNamespace } from '../../../support/faults/volatile-disk.ts';
import { addressOf, clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { skipWithout } from '../../../support/monitoring/programs.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { testSeed } from '../../../support/seed.ts';

const skip =
  (await findRealMysqld()).reason ?? ((await skipWithout('bindfs')) || enterMountNamespace());
/** 500 pages of 16 KiB, like a Standard SSD of Azure. */
const BYTES_PER_SECOND = 500 * 16 * 1024;
const SECONDS = 60;
const random = seededRandom(testSeed());
const ROWS = 2 ** 15;
const run = (file, ...args) => execFileSync(file, args, { encoding: 'utf8' }).trim();

test('a primary whose reads use all IOPS of its disk stays the primary', { skip }, async (t) => {
  const demo = new MigrationDemo({}, { settings: 'production' });
  const volume = join(demo.data, 'clusters/demo/members/demo-0');
  const [fast, slow] = ['fast', 'slow'].map((name) => join(demo.folder, name));
  t.after(async () => {
    await demo.run('down');
    for (const folder of [volume, slow]) spawnSync('umount', ['--lazy', folder]);
    await demo.close();
  });
  const config = { innodb_buffer_pool_size: '32M', innodb_buffer_pool_load_at_startup: false };
  await demo.begin(clusterOf('demo', { replicas: 3, mysql: { config } }));
  await demo.ready();
  await demo.sql(`CREATE TABLE pages (id INT PRIMARY KEY, pad VARBINARY(7000));
    INSERT INTO pages VALUES (0, REPEAT('x', 7000));
    ${Array.from({ length: 15 }, (_, n) => `INSERT INTO pages SELECT id + ${2 ** n}, pad FROM pages;`).join('')}`);
  await demo.whole();
  await demo.ok('down');

  // As in a pod, the agent's log is not on the volume.
  run('ln', '-sf', join(demo.folder, 'demo-0.log'), join(volume, 'logs/agent.log'));
  for (const folder of [fast, slow]) mkdirSync(folder);
  run(
    'mkfs.ext4',
    '-q',
    '-Elazy_itable_init=0,lazy_journal_init=0',
    '-d',
    volume,
    `${fast}/disk`,
    '16G',
  );
  const rates = ['read', 'write'].map((it) => `--${it}-rate=${BYTES_PER_SECOND}`);
  run('bindfs', ...rates, '-o', 'direct_io', fast, slow);
  run('mount', '-o', 'loop', `${slow}/disk`, volume);
  await demo.ok('up', '--detach', '--file', join(demo.folder, 'clusters.yaml'));
  if ((await demo.status()).primary !== 'demo-0')
    await demo.ok('switchover', 'demo', '--to', 'demo-0');
  await demo.whole();

  const { epoch } = await demo.status();
  const { local } = await demo.member('demo-0');
  const database = await demo.sql('SELECT DATABASE()');
  const login = { ...(await demo.login()), ...addressOf(local), database };
  const sessions = [];
  t.after(() => sessions.map((it) => it.destroy()));
  const errors = new Set();
  const syncSeconds = async () => {
    const metrics = await (await fetch(`http://${addressOf(local).host}:9104/metrics`)).text();
    return Number(/^radondb_disk_sync_latency_seconds (.+)/m.exec(metrics)[1]);
  };
  // With more sessions, even the small write of the liveness check is late.
  for (const count of [250, 480]) {
    while (sessions.length < count)
      sessions.push((await connectMysql(login)).on('error', () => {}));
    const endsAtMs = performance.now() + SECONDS * 1_000;
    let reads = 0;
    const read = async (session) => {
      for (; performance.now() < endsAtMs; reads += 1)
        await session.query(
          `SELECT LENGTH(pad) FROM pages WHERE id = ${random.integer(0, ROWS - 1)}`,
        );
    };
    const ended = sessions.map((it) => read(it).catch((error) => errors.add(String(error))));
    const syncs = [];
    for (; performance.now() < endsAtMs; await sleep(5_000)) syncs.push(await syncSeconds());
    await Promise.all(ended);
    t.diagnostic(
      `${count} sessions: ${Math.round(reads / SECONDS)} reads a second, syncs of ${syncs.join(', ')} s`,
    );
    assert.deepEqual([(await demo.status()).epoch, ...errors], [epoch], await demo.read('status'));
    assert.ok(syncs.at(-1) >= 0.5, 'the disk is not saturated');
  }
});
