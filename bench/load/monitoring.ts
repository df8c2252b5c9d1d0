// What scraping a member's metrics costs. See README.md.
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { availableParallelism, cpus, loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DemoCluster } from '../../test/support/cluster/radondb-command.ts';
import { scrape } from '../../test/support/monitoring/exposition.ts';
import mysql from '../../test/support/mysql/mysql2.ts';
import { cpuMsOf, REPOSITORY } from './subjects.ts';
import { type Login, prepare, run } from './sysbench.ts';

const LOAD = { workload: 'oltp_write_only', seconds: 5, tableSize: 20_000, rate: 0 };
const PAIRS = 5;
const SCRAPES = 200;
/** Fifteen times as often as the PodMonitor, so that a short run contains several scrapes. */
const INTERVAL_MS = 1_000;

const median = (values: number[]) => values.toSorted((a, b) => a - b)[values.length >> 1];
const rounded = (value: number) => Number(value.toFixed(3));
const print = (text: string): void => void process.stdout.write(`${text}\n`);

function residentMb(pid: number): number {
  return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]) / 1_000;
}

/** Scrapes back to back. The processor time is that of the agent and mysqld together. */
async function measureScrapes(url: string, agentPid: number, mysqldPid: number) {
  const [times, memory] = [[], []];
  const cpuBefore = cpuMsOf([agentPid, mysqldPid]);
  let series = 0;
  for (let n = 0; n < SCRAPES; n += 1) {
    const beganAtMs = performance.now();
    series = (await scrape(url)).size;
    times.push(performance.now() - beganAtMs);
    memory.push(residentMb(agentPid));
  }
  const cpuMs = (cpuMsOf([agentPid, mysqldPid]) - cpuBefore) / SCRAPES;
  return { series, medianMs: rounded(median(times)), cpuMs, peakMb: Math.max(...memory) };
}

async function transactions(login: Login, url: string | null): Promise<number> {
  const scrapes = [];
  const timer = setInterval(() => url !== null && scrapes.push(scrape(url)), INTERVAL_MS);
  const count = await run(login, LOAD).finally(() => clearInterval(timer));
  await Promise.all(scrapes);
  return count;
}

async function createTables(login: Login, from: number, to: number): Promise<void> {
  let next = from;
  const create = async (): Promise<void> => {
    const connection = await mysql.createConnection(login);
    while (next < to) await connection.query(`CREATE TABLE t${next++} (id INT PRIMARY KEY)`);
    await connection.end();
  };
  await Promise.all([create(), create(), create(), create()]);
}

async function benchmark(demo: DemoCluster): Promise<object> {
  const file = join(demo.folder, 'cluster.json');
  const kind = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster' };
  await writeFile(
    file,
    JSON.stringify({ ...kind, metadata: { name: 'demo' }, spec: { replicas: 1 } }),
  );
  await demo.ok('up', '--detach', '-f', file);
  const { agentPid, mysqldPid, mysqlAddress } = (await demo.member('demo-0')).local;
  const [host, port] = mysqlAddress.split(':');
  const { user, password, database } = JSON.parse(
    await demo.ok('credentials', 'demo', '--format', 'json'),
  );
  const login = { host, port: Number(port), user, password, database };
  const url = `http://${host}:9104/metrics`;
  await prepare(login, LOAD.tableSize);
  await createTables(login, 4, 100);
  await transactions(login, null);
  const unscrapedMb = residentMb(agentPid);
  const tables100 = await measureScrapes(url, agentPid, mysqldPid);
  print(`Never scraped: ${unscrapedMb} MB. With 100 tables: ${JSON.stringify(tables100)}`);
  const pairs = [];
  for (let round = 0; round < PAIRS; round += 1) {
    const pair = {};
    for (const name of round % 2 === 0 ? ['scraped', 'plain'] : ['plain', 'scraped'])
      pair[name] = await transactions(login, name === 'scraped' ? url : null);
    pairs.push({ ...pair, ratio: rounded(pair.scraped / pair.plain) });
    print(JSON.stringify(pairs.at(-1)));
  }
  print('Creating 10,000 tables');
  await createTables(login, 100, 10_000);
  await sleep(3_000);
  const tables10000 = await measureScrapes(url, agentPid, mysqldPid);
  print(`With 10,000 tables: ${JSON.stringify(tables10000)}`);
  return { unscrapedMb, tables100, tables10000, pairs };
}

const machine = { cores: availableParallelism(), cpu: cpus()[0]?.model, loadBefore: loadavg()[0] };
const demo = new DemoCluster({}, { durability: 'standard' });
try {
  const results = { machine, load: LOAD, ...(await benchmark(demo)) };
  const file = join(REPOSITORY, 'bench/results/load/monitoring.json');
  await writeFile(file, `${JSON.stringify(results, null, 2)}\n`);
} finally {
  await demo.close();
}
