/** The production sample under short connections, switchovers and backups. See README.md. */
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createConnection } from '../support/mysql/mysql2.ts';
import { SteadyWriter } from '../support/workloads/steady-writer.ts';
import { runOnNodes } from './production-sample.ts';
import { say } from './progress.ts';
import { trends, usageOfPod } from './resource-usage.ts';

const { values } = parseArgs({
  options: { minutes: { type: 'string', default: '120' }, json: { type: 'string' } },
});
const minutes = Number(values.minutes);
assert.ok(minutes >= 4, '--minutes must be at least 4');
const SWITCHOVER_MINUTES = 5;
let connections = 0;

/** The retention is shortened from days to minutes, so that it takes effect during the run. */
function shortenRetention(cluster, schedule) {
  cluster.binlog = { maxAge: '10m' };
  cluster.mysql.config.max_binlog_size = 1024 ** 2;
  cluster.backup.recoveryWindow = '1h';
  Object.assign(schedule, { schedule: '*/15 * * * *', keep: { last: 2, for: '30m' } });
}

/** Each session writes three rows with a prepared statement, and is dropped without a goodbye. */
function startWriter(login, index) {
  let rows = 0;
  return new SteadyWriter({
    connect: () => {
      connections += 1;
      return createConnection(login);
    },
    write: (session, n) => session.execute('INSERT INTO steady VALUES (?)', [n]),
    reconnects: () => ++rows % 3 === 0,
    first: index * 100_000_000,
    pauseMs: 150,
    retryMs: 200,
  });
}

/** Reads that end properly, and now and then a wrong password, an error or an open transaction. */
async function read(login, isOver) {
  for (let turn = 0; !isOver(); turn += 1, await sleep(500)) {
    const port = turn % 2 === 0 ? 3307 : 3306;
    const password = turn % 50 === 0 ? 'wrong' : login.password;
    const statement = ['SELECT MAX(n) FROM steady', 'SELECT missing', 'BEGIN'][turn % 3];
    connections += 1;
    const session = await createConnection({ ...login, port, password }).catch(() => null);
    session?.on('error', () => {});
    await session?.query(statement).catch(() => {});
    await session?.end().catch(() => {});
  }
}

async function measure(shop) {
  const { items } = await shop.get('pods', '--all-namespaces');
  const pods = items.filter(({ metadata }) => metadata.ownerReferences[0].kind !== 'Job');
  const objects = await shop.kubectl(['get', 'pods,jobs,pvc,secrets,cm,mybk', '-o', 'name']);
  const usage = { 'namespace objects': objects.trim().split('\n').length };
  for (const pod of pods) {
    assert.equal(pod.status.containerStatuses[0].restartCount, 0, `${pod.metadata.name} restarted`);
    Object.assign(usage, await usageOfPod(pod).catch(() => usageOfPod(pod)));
  }
  return usage;
}

await runOnNodes({ nodes: 1, withinMs: (minutes + 20) * 60_000 }, async (shop) => {
  await shop.apply(shortenRetention);
  for (const type of ['Ready', 'ProxyReady']) await shop.condition(type);
  const logins = await Promise.all(['proxy', 'any'].map((it) => shop.login(`shop-${it}`)));
  await shop.sql(logins[0], 'CREATE TABLE IF NOT EXISTS steady (n INT PRIMARY KEY)');
  const writers = [0, 1, 2, 3].map((index) => startWriter(logins[index % 2], index));
  const samples = [];
  const reading = read(logins[0], () => samples.length === minutes);
  const [beganMs, backups] = [Date.now(), new Set()];
  for (let minute = 1; minute <= minutes; minute += 1) {
    await sleep(Math.max(0, beganMs + minute * 60_000 - Date.now()));
    // The figures of the role that a member does not have now stay as they were.
    samples.push({ ...samples.at(-1), ...(await measure(shop)) });
    if (values.json) appendFileSync(values.json, `${JSON.stringify(samples.at(-1))}\n`);
    for (const { metadata, status } of (await shop.get('mybk')).items) {
      if (status?.failure) say(`${metadata.name} has failed: ${JSON.stringify(status.failure)}`);
      else if (status?.completedAt) backups.add(metadata.name);
    }
    if (minute % SWITCHOVER_MINUTES !== 2) continue;
    const next = `shop-${(Number((await shop.status()).primary.at(-1)) + 1) % 3}`;
    await shop.radondb('switchover', 'shop', '--to', next).catch((error) => say(error.message));
    const { epoch } = await shop.status();
    say(`Minute ${minute}: ${connections} connections, epoch ${epoch}, ${backups.size} backups`);
  }
  await reading;
  const rows = [];
  for (const writer of writers) rows.push((await writer.stop()).acknowledged.length);
  const table = trends(samples);
  for (const { name, medians, grows } of table)
    say(`${name}: ${medians.map(Math.round).join(', ')}${grows ? ' GROWS' : ''}`);
  const stored = await shop.sql(logins[0], 'SELECT n FROM steady');
  for (const writer of writers) writer.assertStored(stored);
  const { epoch } = await shop.status();
  say(
    `${rows.join(' + ')} rows, ${connections} connections, epoch ${epoch}, ${backups.size} backups`,
  );
  assert.ok(epoch > minutes / SWITCHOVER_MINUTES, 'a switchover has failed');
  assert.ok(backups.size >= minutes / 15, 'a backup is missing');
  assert.deepEqual(
    table.filter((it) => it.grows).map((it) => it.name),
    [],
  );
});
