/** Replicas that apply more slowly than the primary writes, on a real cluster. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type mysql from 'mysql2/promise';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findControlPlane, whyNoControlPlane } from '../../../support/kube/find.ts';
import { kubectl } from '../../../support/kube/kubectl.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const skip = await whyNoControlPlane();

const numbers = (count) => `WITH RECURSIVE s(i) AS
  (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < ${count})`;

describe('replicas that do not keep up', { skip }, () => {
  let demo: DemoCluster;
  let login: { host: string; port: number; user: string; password: string; database: string };
  let client: mysql.Connection;
  const connect = async () => {
    const { host, port, user, password, database } = login;
    client = await connectMysql({ host, port, user, password, database });
    client.on('error', () => {});
    await client.query('SET cte_max_recursion_depth = 200000');
  };
  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '180s');
    login = await demo.login();
    await connect();
  });
  after(async () => {
    client?.destroy();
    await demo?.close();
  });

  const delayUs = async () =>
    Number((await client.query('SELECT @@binlog_group_commit_sync_delay AS us'))[0][0].us);

  it('throttle the writers until flow control is switched off', async (t) => {
    // The primary finds a row through `b`. A replica uses the first index, and so reads all rows.
    await client.query('CREATE TABLE slow (a INT, b INT, c INT, KEY (a), KEY (b))');
    await client.query(`INSERT INTO slow ${numbers(30_000)} SELECT 0, i, 0 FROM s`);
    await demo.whole();
    assert.equal(await delayUs(), 0);
    const stop = new AbortController();
    const writing = (async () => {
      while (!stop.signal.aborted) await client.query('UPDATE slow SET c = c + 1 WHERE b = 30000');
    })();
    const before = await demo.status();
    try {
      await demo.eventually('throttling', async () => (await delayUs()) > 0);
      await demo.eventually(
        'the backlog is near its target',
        async () => {
          const { estimatedFailover, conditions } = await demo.status();
          t.diagnostic(`delay ${await delayUs()} µs, ${JSON.stringify(estimatedFailover)}`);
          const holds = (type, status) =>
            conditions.some((it) => it.type === type && it.status === status);
          const isThrottled = holds('ReplicasKeepingUp', 'False') && holds('Ready', 'True');
          return isThrottled && estimatedFailover?.fastestMs <= 1_300;
        },
        120_000,
      );
      assert.match(await demo.ok('status', 'demo'), /failover time: .* s; flow control is thrott/);

      const target = {
        kubectlFile: (await findControlPlane()).kubectl.file,
        adminKubeconfigPath: join(demo.data, 'kubeconfig'),
        directory: demo.folder,
      };
      const off = JSON.stringify({ spec: { ha: { flowControl: { enabled: false } } } });
      const patch = ['patch', 'myc', 'demo', '--type=merge', '-p', off];
      const { code, stderr } = await kubectl(target, patch, { stdin: '', timeoutMs: 60_000 });
      assert.equal(code, 0, stderr);
      await demo.eventually('no throttling', async () => (await delayUs()) === 0);
    } finally {
      stop.abort();
      await writing;
    }
    const pids = ({ members }) => members.map(({ local }) => local.mysqldPid);
    assert.deepEqual(pids(await demo.status()), pids(before));
    await demo.whole(300_000);
  });

  it('are overtaken by the restarted primary, and the whole outage is reported', async (t) => {
    await client.query('CREATE TABLE keyless (a INT, b VARCHAR(100))');
    await client.query(`INSERT INTO keyless ${numbers(100_000)} SELECT i, REPEAT('x', 80) FROM s`);
    await demo.whole();
    const { primary } = await demo.statusWithPrimary();
    const { local } = await demo.member(primary);
    const writer = await steadyWriter(login);
    try {
      // A replica scans the table for each event of this statement, which takes minutes.
      await client.query(`UPDATE keyless SET b = 'y'`);
      writer.measure();
      process.kill(local.mysqldPid, 'SIGKILL');
      await demo.eventually(
        'a failover',
        async () => (await demo.status()).lastFailover !== undefined,
        180_000,
      );
      const { longestStallMs } = writer.measure();
      await writer.stop();
      const { lastFailover, failovers } = await demo.status();
      t.diagnostic(`the client waited ${longestStallMs} ms; ${JSON.stringify(failovers)}`);
      assert.equal(lastFailover.to, primary);
      assert.match(lastFailover.cause, /^mysqld of demo-\d exited; then /);
      assert.equal(lastFailover.cause.includes('20000 ms'), false, 'a replica was tried twice');
      const error = Math.abs(lastFailover.unavailableMs - longestStallMs);
      assert.ok(error < longestStallMs / 4, `reported ${lastFailover.unavailableMs} ms`);
      writer.assertStored(await demo.sql('SELECT n FROM app.steady'));
    } finally {
      await writer.close();
    }
  });
});
