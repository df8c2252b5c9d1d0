// What the load history costs. See README.md.
import { execFile } from 'node:child_process';
import { mkdir, readdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { EMPTY_PERIOD, statementOf } from '@radondb/api/history';
import { HistoryFiles } from '../../agent/src/features/history/files.ts';
import { kubectlOf } from '../../test/support/cluster/demo-kubectl.ts';
import { DemoCluster } from '../../test/support/cluster/radondb-command.ts';
import { scrape } from '../../test/support/monitoring/exposition.ts';
import mysql from '../../test/support/mysql/mysql2.ts';
import { type CleanUps, cpuMsOf, REPOSITORY, runAndCleanUp } from './subjects.ts';
import { prepare, run } from './sysbench.ts';

const LOAD = { workload: 'oltp_write_only', seconds: 10, tableSize: 10_000, rate: 0 };
const [PAIRS, SESSIONS, DIGESTS, MINUTE_MS] = [5, 2_000, 10_000, 60_000];
const print = (text: string): void => void process.stdout.write(`${text}\n`);

async function start(spec: object, cleanUps: CleanUps): Promise<DemoCluster> {
  const demo = new DemoCluster({}, { settings: 'production' });
  cleanUps.push(() => demo.close());
  const file = join(demo.folder, 'cluster.json');
  const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
  await writeFile(file, JSON.stringify({ ...head, spec }));
  await demo.ok('up', '--detach', '-f', file, '--timeout', '300s');
  return demo;
}

async function primaryOf(demo: DemoCluster) {
  const { name, local } = await demo.member((await demo.status()).primary);
  const [host, port] = local.mysqlAddress.split(':');
  const login = { ...(await demo.login()), host, port: Number(port) };
  return { name, login, pids: [local.agentPid, local.mysqldPid] };
}

/** Two servers side by side, each with a pool of idle connections. */
async function idle(cleanUps: CleanUps): Promise<void> {
  const pids = [];
  for (const history of [true, false]) {
    const primary = await primaryOf(
      await start({ replicas: 1, monitoring: { history } }, cleanUps),
    );
    for (let index = 0; index < 20; index += 1) await mysql.createConnection(primary.login);
    pids.push(primary.pids);
  }
  await sleep(2 * MINUTE_MS);
  for (let pair = 0; pair < PAIRS; pair += 1) {
    const before = pids.map(cpuMsOf);
    await sleep(MINUTE_MS);
    const [on, off] = pids.map((it, index) => (cpuMsOf(it) - before[index]) / 60);
    print(`Idle: ${on.toFixed(1)} millicores with the history, ${off.toFixed(1)} without`);
  }
}

async function throughput(demo: DemoCluster): Promise<void> {
  const kubectl = await kubectlOf(demo);
  const { login } = await primaryOf(demo);
  await run(login, LOAD);
  const switchTo = async (history: boolean): Promise<void> => {
    const patch = JSON.stringify({ spec: { monitoring: { history } } });
    await kubectl('patch', 'myc/demo', '--type=merge', '-p', patch);
    await demo.whole();
    await sleep(3_000);
  };
  for (let pair = 0; pair < PAIRS; pair += 1) {
    const counts = {};
    for (const history of pair % 2 === 0 ? [true, false] : [false, true]) {
      await switchTo(history);
      counts[history] = await run(login, LOAD);
    }
    print(`Throughput: ${(counts.true / counts.false).toFixed(3)} (${JSON.stringify(counts)})`);
  }
  await switchTo(true);
}

/** Every digest changes in each minute, and a tenth of the sessions queue for one row. */
async function crowd(demo: DemoCluster): Promise<void> {
  const { login } = await primaryOf(demo);
  const clients = [];
  while (clients.length < SESSIONS)
    clients.push((await mysql.createConnection(login)).on('error', () => {}));
  const [holder, worker, ...others] = clients;
  await holder.query('BEGIN');
  await holder.query('SELECT * FROM sbtest1 WHERE id = 1 FOR UPDATE');
  for (const [index, client] of others.entries()) {
    await client.query('SET innodb_lock_wait_timeout = 999');
    const lock = 'SELECT * FROM sbtest1 WHERE id = 1 FOR UPDATE';
    client.query(index % 10 === 0 ? lock : `DO SLEEP(999), @c${index}`).catch(() => {});
  }
  const url = `http://${login.host}:9104`;
  const [{ epoch }, before] = [await demo.status(), await scrape(`${url}/metrics`)];
  const endMs = Date.now() + 2.2 * MINUTE_MS;
  let longestMs = 0;
  const watching = (async () => {
    for (; Date.now() < endMs; await sleep(20)) {
      const beganAtMs = performance.now();
      await (await fetch(`${url}/healthz`)).text();
      longestMs = Math.max(longestMs, performance.now() - beganAtMs);
    }
  })();
  for (; Date.now() < endMs; await sleep(20_000))
    for (let index = 0; index < DIGESTS; index += 1) await worker.query(`SELECT 1 AS c${index}`);
  await watching;
  const pauses = (it) => [...it].find(([name]) => name.startsWith('radondb_primary_pauses'))[1];
  const paused = pauses(await scrape(`${url}/metrics`)) - pauses(before);
  const elections = (await demo.status()).epoch - epoch;
  print(
    `Crowd: ${paused} pauses, ${elections} elections, slowest answer ${Math.round(longestMs)} ms`,
  );
  print(await demo.read('top', 'demo', '--since', '2m', '--limit', '3'));
  for (const client of clients) client.destroy();
}

/** Gives each member a week in which every minute has 20 of 200 long statements. */
async function reports(demo: DemoCluster): Promise<void> {
  const { primary, members } = await demo.status();
  const texts = Array.from({ length: 200 }, (_, index) => {
    const columns = Array.from({ length: 30 }, () => `\`c${Math.random().toString(36).slice(2)}\``);
    return statementOf('app', `SELECT ${columns.join(' , ')} FROM \`t${index}\` WHERE \`id\` = ?`);
  });
  const some = (most: number): number => Math.floor(Math.random() * most);
  const endMs = Math.floor(Date.now() / MINUTE_MS - 30) * MINUTE_MS;
  for (const { name } of members) {
    const folder = join(demo.data, 'clusters/demo/members', name, 'history');
    await stat(folder);
    const staging = join(demo.folder, name);
    await mkdir(staging);
    const files = new HistoryFiles(staging);
    for (let atMs = endMs - 7 * 1_440 * MINUTE_MS; atMs < endMs; atMs += MINUTE_MS) {
      const statements = Array.from({ length: 20 }, (_, index) => ({
        statement: texts[10 * index + some(10)],
        ...{ activeMs: 2_000 * some(9), longestMs: 0, calls: some(9_999) },
        ...{ totalMs: some(999_999) / 100, rows: some(999_999) },
      }));
      const minute = { atMs, ms: MINUTE_MS, waits: { running: some(99_999) }, statements };
      await files.append({ ...EMPTY_PERIOD, ...minute, isPrimary: name === primary });
    }
    await files.tidy(endMs);
    const sizes = (await readdir(staging)).map(async (it) => (await stat(join(staging, it))).size);
    const bytes = (await Promise.all(sizes)).reduce((a, b) => a + b);
    print(`A week on ${name}: ${(bytes / 1024 ** 2).toFixed(1)} MiB`);
    await promisify(execFile)('cp', ['-r', `${staging}/.`, folder]);
  }
  for (const since of ['1m', '1m', ...Array(PAIRS).fill('24h'), '7d']) {
    const beganAtMs = performance.now();
    const args = ['top', 'demo', '--since', since, '--data', demo.data];
    await promisify(execFile)(join(REPOSITORY, 'bin/radondb'), args);
    print(`top --since ${since}: ${Math.round(performance.now() - beganAtMs)} ms`);
  }
}

await runAndCleanUp(async (cleanUps) => {
  const [first = 'throughput', ...more] = process.argv.slice(2);
  if (first === 'idle') return await idle(cleanUps);
  const config = { max_connections: SESSIONS + 100, performance_schema_digests_size: 2 * DIGESTS };
  const demo = await start({ replicas: 3, mysql: { config } }, cleanUps);
  await prepare((await primaryOf(demo)).login, LOAD.tableSize);
  for (const part of [first, ...more]) await { throughput, crowd, reports }[part](demo);
});
