/** A session in the commit stage is evidence of a stuck commit only if it has something to log. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Interposer } from '../../../chaos/interposer.ts';
import { agentPassword } from '../../../support/cluster/agent-login.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { noInterposedSandbox } from '../../../support/faults/interposed-sandbox.ts';
import { addressOf } from '../../../support/migration/migration-demo.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const COLUMNS = Array.from({ length: 47 }, (_, n) => `c${n}`);
const INDEXES = Array.from({ length: 32 }, (_, n) => `KEY (${COLUMNS.slice(n, n + 16)})`);
const TABLE = `(id INT PRIMARY KEY, ${COLUMNS.map((it) => `${it} INT`)}, ${INDEXES})`;
const STUCK = { files: 'binlog.index', delayMs: 3_600_000, isIdle: true };

test('a cluster with the production settings', { skip: noInterposedSandbox }, async (t) => {
  const demo = new DemoCluster({}, { settings: 'production', syncMs: 2 });
  t.after(() => demo.close());
  const interposer = await Interposer.build(demo.folder);
  demo.setEnv(interposer.env);
  await demo.ok('up', '--detach', '--timeout', '300s');
  const login = await demo.login();

  await t.test('keeps its primary while a query stores expired statistics', async () => {
    const session = (await connectMysql(login)).on('error', () => {});
    t.after(() => session.destroy());
    for (let n = 0; n < 20; n += 1) await session.query(`CREATE TABLE wide${n} ${TABLE}`);
    await demo.whole();
    await sleep(10_000);
    const { epoch } = await demo.status();
    let isRunning = true;
    const query = session
      .query('SELECT COUNT(cardinality) FROM information_schema.statistics')
      .finally(() => (isRunning = false));
    const reasons = new Set();
    const watch = async () => {
      for (; isRunning; await sleep(1_000))
        reasons.add((await demo.status()).conditions.find((it) => it.type === 'Available').status);
    };
    await Promise.all([query, watch()]);
    assert.deepEqual([(await demo.status()).epoch, ...reasons], [epoch, 'True']);
  });

  await t.test('replaces a primary whose commits wait for a stuck rotation', async () => {
    await demo.whole();
    const { primary } = await demo.status();
    const agent = await connectMysql({
      ...{ ...login, ...addressOf((await demo.member(primary)).local) },
      ...{ user: 'radondb_agent', password: agentPassword(demo, primary) },
    });
    agent.on('error', () => {});
    const writer = await steadyWriter(login);
    t.after(() => writer.close());
    await writer.writes(10);
    const wasDelayed = await interposer.delaySyncs([primary], STUCK, async () => {
      agent.query('FLUSH BINARY LOGS').catch(() => {});
      const hasMoved = async () => ![primary, undefined].includes((await demo.status()).primary);
      await demo.eventually('another primary', hasMoved, 60_000);
      await writer.writes(10);
    });
    await writer.close();
    assert.ok(wasDelayed);
    assert.match(JSON.stringify(await demo.status()), /commits on \S+ do not finish/);
    writer.assertStored(await demo.sql('SELECT n FROM steady'));
  });
});
