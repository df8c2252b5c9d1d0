/** One member's agent and mysqld are 45 s ahead, through a preloaded library. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { MEMBER_PORTS } from '@radondb/api';
import { compile } from '../../../chaos/compile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { ask } from '../../../support/proxy/pair.ts';

const real = await findRealMysqld();
const INSERT = `INSERT INTO t (v)
  WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000) SELECT i FROM n`;

test('a clock that is ahead is reported, and is not lag', { skip: real.reason }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'radondb-fast-clock-'));
  const library = join(folder, 'clock.so');
  await compile('fast-clock.c', library, ['-shared', '-fPIC']);
  const demo = new DemoCluster({ LD_PRELOAD: library, FAST_CLOCKS: folder });
  t.after(() => demo.close());
  t.after(() => rmSync(folder, { recursive: true }));
  await demo.ok('up', '--detach', '--timeout', '220s');
  await demo.whole();
  const { name, local } = await demo.member((await demo.replicas())[0]);
  const [host, port] = local.mysqlAddress.split(':');
  const login = await demo.login();
  const writer = await mysql.createConnection(login);
  const reader = await mysql.createConnection({
    ...login,
    host,
    port,
    ssl: { rejectUnauthorized: false },
  });
  for (const client of [writer, reader]) client.on('error', () => {});
  await writer.query('CREATE TABLE t (id SERIAL PRIMARY KEY, v INT)');
  const skew = async () =>
    (await demo.status()).conditions.find(({ type }) => type === 'ClockSkew');
  assert.equal(await skew(), undefined);

  for (const pid of [local.agentPid, local.mysqldPid]) writeFileSync(join(folder, String(pid)), '');
  const isAhead = async () =>
    Number(await ask(reader, 'UNIX_TIMESTAMP()')) > Date.now() / 1_000 + 40;
  await demo.eventually('mysqld is ahead', isAhead);
  const lags: number[] = [];
  const sampling = (async () => {
    while (lags.length < 40) {
      await delay(200);
      const page = await (await fetch(`http://${host}:${MEMBER_PORTS.metrics}/metrics`)).text();
      lags.push(Number(/^radondb_replica_lag_seconds (.+)$/m.exec(page)?.[1]));
    }
  })();
  const startMs = performance.now();
  const writing = async () => {
    while (lags.length < 40) await writer.query(INSERT);
  };
  await Promise.all([sampling, writing()]);
  t.diagnostic(`the largest lag was ${Math.max(...lags)} s`);
  // However slow the machine is, the replica cannot be further behind than the writes have lasted.
  assert.ok(Math.max(...lags) < (performance.now() - startMs) / 1_000 + 2, String(lags));
  const { message } = await demo.eventually('ClockSkew', skew, 120_000);
  assert.match(message, new RegExp(`controller, ${name} is \\d+ s ahead\\. `));
  await demo.eventually('status shows it', async () =>
    /s ahead/.test(await demo.read('status', 'demo')),
  );
  for (const client of [writer, reader]) client.destroy();
});
