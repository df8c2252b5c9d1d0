import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { MEMBER_PORTS } from '@radondb/api';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const skip = (await findRealMysqld()).reason ?? false;
const doubling = (table, times) =>
  Array(times).fill(`INSERT INTO ${table} (pad) SELECT pad FROM ${table}`);
const LOADS = {
  'a table lock': ['LOCK TABLES steady WRITE', 'DO SLEEP(20)', 'UNLOCK TABLES'],
  'a bulk load': [
    'CREATE TABLE big (id SERIAL PRIMARY KEY, pad TEXT)',
    "INSERT INTO big (pad) VALUES (REPEAT('lorem ipsum dolor ', 55))",
    ...doubling('big', 17),
  ],
  'a transaction of 260 MB': ['UPDATE big SET pad = REVERSE(pad)'],
  DDL: ['ALTER TABLE big ADD COLUMN n INT, ALGORITHM=COPY'],
  'a commit that fills a FULLTEXT index': [
    'CREATE TABLE words (id SERIAL PRIMARY KEY, pad TEXT, FULLTEXT (pad))',
    'INSERT INTO words (pad) SELECT pad FROM big LIMIT 50000',
  ],
};

test('a cluster with the production settings', { skip }, async (t) => {
  const demo = new DemoCluster({}, { settings: 'production', syncMs: 2 });
  t.after(() => demo.close());
  await demo.ok('up', '--detach', '--timeout', '300s');
  const login = await demo.login();
  const { epoch, members, primary } = await demo.status();
  const [own, ...replicas] = members
    .toSorted((a, b) => Number(b.name === primary) - Number(a.name === primary))
    .map(({ local }) => local);
  const get = ({ mysqlAddress }, path) =>
    fetch(`http://${mysqlAddress.split(':')[0]}:${MEMBER_PORTS.metrics}${path}`);
  const frozen = async (pids, work) => {
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    await work().finally(() => {
      for (const pid of pids) process.kill(pid, 'SIGCONT');
    });
  };

  await t.test('is not available without replicas, although no client writes', async () => {
    const hangs = async () =>
      (await demo.status()).conditions.some((it) => it.reason === 'CommitsHang');
    await frozen(
      replicas.map((it) => it.mysqldPid),
      () => demo.eventually('CommitsHang', hangs, 40_000),
    );
    await demo.eventually('it is available', async () => !(await hangs()), 40_000);
  });

  const writer = await steadyWriter(login);
  const session = (await connectMysql(login)).on('error', () => {});
  try {
    for (const [what, statements] of Object.entries(LOADS))
      await t.test(`keeps its primary through ${what}`, async () => {
        writer.measure();
        for (const statement of statements) await session.query(statement);
        await writer.writes(10);
        t.diagnostic(`${what}: no commit for ${writer.measure().longestStallMs} ms`);
        assert.deepEqual([(await demo.status()).epoch, ...writer.errors], [epoch]);
      });
  } finally {
    session.destroy();
    await writer.close();
  }
  writer.assertStored(await demo.sql('SELECT n FROM steady'));

  await t.test('reports its latencies', async () => {
    assert.match(
      await demo.read('status'),
      /commit latency: about [\d.]+ ms; disk sync: demo-0 [\d.]+ ms, demo-1/,
    );
    const metrics = await (await get(own, '/metrics')).text();
    const seconds = (name) =>
      Number(new RegExp(`^radondb_${name}_latency_seconds (.+)`, 'm').exec(metrics)?.[1]);
    assert.ok(seconds('disk_sync') >= 0.002 && seconds('commit') > seconds('disk_sync'), metrics);
  });

  await t.test('takes an isolated replica out of the read endpoints before maxLag', async () => {
    await demo.whole(300_000);
    await demo.eventually(
      'the replica is ready',
      async () => (await get(replicas[0], '/readyz')).ok,
    );
    await frozen([own.agentPid, replicas[1].agentPid], async () => {
      await sleep(12_000);
      assert.equal((await get(replicas[0], '/readyz')).status, 503);
    });
  });
});
