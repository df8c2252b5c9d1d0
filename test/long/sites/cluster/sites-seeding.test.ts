/**
 * A standby is seeded across 80 ms and 100 Mbit/s while the active site writes and restarts.
 * RADONDB_TEST_MEGABYTES sets the size of the data.
 */
import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { until } from '../../../support/sites/site.ts';
import { command, siteMetrics } from '../../../support/sites/site-user.ts';
import { assertNothingLost, startWorkload } from '../../../support/sites/site-workload.ts';
import { TwoSites } from '../../../support/sites/two-sites.ts';
import { eventually } from '../../../support/wait.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;
const MEGABYTES = Number(process.env['RADONDB_TEST_MEGABYTES'] ?? 60);
const LINK_BYTES_PER_SECOND = 12.5e6;
/** 20,000 rows of 500 bytes. */
const ORDERS = `INSERT INTO orders (note) WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200)
  SELECT JSON_OBJECT('customer', UUID(), 'total', RAND(), 'text', REPEAT('deliver to the door ', 20))
  FROM n, n m WHERE m.i <= 100`;

async function anActiveSite(t, backups: string) {
  const sites = new TwoSites(false, { RADONDB_LOCAL_BACKUPS: backups });
  const { active: east } = sites;
  let writer: SteadyWriter;
  t.after(async () => {
    await writer?.close();
    await sites.close();
  });
  Object.assign(east.relay, { roundTripMs: 80, bytesPerSecond: LINK_BYTES_PER_SECOND });
  await sites.startAlone(3);
  const sql = (text) => east.runtime.read('mysql', 'east', '--', '-Ne', text);
  await sql(`CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, note JSON);
    CREATE TABLE steady (n INT PRIMARY KEY)`);
  for (let done = 0; done < MEGABYTES; done += 10) await sql(ORDERS);
  const login = await east.runtime.login('east');
  writer = new SteadyWriter({ connect: () => connectMysql(login), pauseMs: 20, retryMs: 200 });
  const logged = (text: string) =>
    globSync(`${east.runtime.data}/clusters/west/members/*/logs/agent.log`)
      .flatMap((file) => readFileSync(file, 'utf8').split('\n'))
      .filter((line) => line.includes(`"msg":"${text}`))
      .map((line) => JSON.parse(line));
  const finish = async () => {
    await writer.close();
    await sites.standby.whole();
    await sites.converged();
    writer.assertStored(
      await east.runtime.ok('mysql', 'west', '--replica', '--', '-Ne', 'TABLE steady'),
    );
  };
  return { sites, east, west: sites.standby, logged, finish };
}

const restartPendingAt = ({ status }) => JSON.stringify([status.conditions, status.operations]);

test('from the shared store, through a rolling restart', { skip }, async (t) => {
  const { sites, east, west, logged, finish } = await anActiveSite(t, 'manual');
  await command(east, 'backup', 'create', 'east', '--no-verify', '--timeout', '20m');
  const paired = sites.addStandby(2);
  // A stopped download stands for one that takes hours.
  const worker = await eventually('the download has begun', () => seedWorker(logged), {
    withinMs: 300_000,
    everyMs: 10,
  });
  process.kill(worker, 'SIGSTOP');
  try {
    await command(east, 'restart', 'east', '--timeout', '10m');
  } finally {
    process.kill(worker, 'SIGCONT');
  }
  let workerMib = 0;
  using _watch = setInterval(() => (workerMib = peakMib(worker) ?? workerMib), 20);
  await paired;
  t.diagnostic(`peak memory: the download ${workerMib} MiB, ${await agentPeaks(sites)}`);
  assert.equal(logged('downloading a backup').length, 1);
  assert.equal(logged('cloning a replica').length, 0);
  t.diagnostic(`${east.relay.bytes} bytes crossed the link`);
  assert.ok(east.relay.bytes < MEGABYTES * 1e5 + 10e6);
  await finish();

  const workload = await startWorkload(sites);
  t.after(() => workload.stop());
  for (const _ of [1, 2]) await workload.stallOf(() => sites.switch());
  await assertNothingLost(sites, workload);

  const again = await startWorkload(sites);
  t.after(() => again.stop());
  await again.writes();
  sites.cutLink();
  await again.writes();
  await sites.promote();
  const promotedMs = performance.now();
  await east.until('it has stopped writing', (it) => it.sites?.role === 'Standby');
  t.diagnostic(`east was a standby ${Math.round(performance.now() - promotedMs)} ms later`);
  await again.stop();
  sites.mendLink();
  const { loss } = (await west.until('the loss is exact', (it) => it.sites?.loss?.exact)).sites;
  const { diverged } = (await east.status()).sites;
  assert.equal(diverged?.gtids ?? '', loss.gtids);
  t.diagnostic(`${loss.transactions} transactions were lost and reported`);
});

test('from a replica, while the primary is switched', { skip }, async (t) => {
  const { sites, east, west, logged, finish } = await anActiveSite(t, 'off');
  east.relay.bytesPerSecond = 30_000;
  const paired = sites.addStandby(1);
  const { donor } = await until('the clone has begun', async () => logged('cloning a replica')[0]);
  await west.until('the time left is known', (it) => /min left/.test(it.members?.[0]?.why));
  await command(east, 'switchover', 'east', '--to', donor);
  await command(east, 'switchover', 'east');
  const restarted = command(east, 'restart', 'east', '--timeout', '20m');
  const waits = `the standby site is cloning ${donor}`;
  await east.waitFor('the rollout waits', (it) => restartPendingAt(it).includes(waits));
  east.relay.bytesPerSecond = LINK_BYTES_PER_SECOND;
  await paired;
  assert.equal(logged('clone started').length, 1);
  t.diagnostic(`peak memory: ${await agentPeaks(sites)}`);
  const metrics = await siteMetrics(west);
  t.diagnostic(`${east.relay.bytes} bytes crossed the link: ${JSON.stringify(metrics)}`);
  assert.ok(east.relay.bytes < metrics['link_uncompressed_bytes_total'] / 3);
  await restarted;
  await finish();
});

function peakMib(pid: number): number | undefined {
  const file = `/proc/${pid}/status`;
  const [, kib] = /VmHWM:\s+(\d+)/.exec(existsSync(file) ? readFileSync(file, 'utf8') : '') ?? [];
  return kib === undefined ? undefined : Math.round(Number(kib) / 1_024);
}

async function agentPeaks({ active, standby }: TwoSites): Promise<string> {
  const members = [...(await active.status()).members, ...(await standby.status()).members];
  return members.map(({ name, local }) => `${name} ${peakMib(local?.agentPid)} MiB`).join(', ');
}

/** The child of the agent that has logged the download. */
function seedWorker(logged): number | undefined {
  const { member } = logged('downloading a backup')[0] ?? {};
  const agent = logged('agent started').findLast((it) => it.member === member)?.pid;
  if (agent === undefined) return undefined;
  const children = readFileSync(`/proc/${agent}/task/${agent}/children`, 'utf8').trim().split(' ');
  return children
    .map(Number)
    .find((pid) => readFileSync(`/proc/${pid}/cmdline`).includes('site-seed'));
}
