// Read throughput after a switchover, with and without buffer pool warming. See README.md.
import { mkdir, writeFile } from 'node:fs/promises';
import { availableParallelism, cpus, loadavg } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import {
  createFilled,
  startSlowReadCluster,
} from '../../test/support/cluster/slow-read-cluster.ts';
import mysql from '../../test/support/mysql/mysql2.ts';

const TABLES = 6;
const CLIENTS = 8;
const KEYS_PER_QUERY = 20;
/** 1,000 IOPS. */
const READ_MS = 1;
const WINDOW_MS = 500;
const AFTER_MS = 8_000;

const { values } = parseArgs({
  options: {
    pairs: { type: 'string', default: '5' },
    rows: { type: 'string', default: '50000' },
    seconds: { type: 'string', default: '10' },
    json: { type: 'string', default: join(import.meta.dirname, '../results/warm/warm.json') },
  },
});
const [pairs, rows, seconds] = ['pairs', 'rows', 'seconds'].map((name) => {
  if (!/^[1-9]\d*$/.test(values[name])) throw new Error(`--${name} must be a positive integer`);
  return Number(values[name]);
});

const print = (text: string): void => void process.stdout.write(`${text}\n`);
const median = (numbers: number[]) => numbers.toSorted((a, b) => a - b)[numbers.length >> 1];
const rounded = (value: number) => Number(value.toFixed(3));
const random = (count: number) => Math.floor(Math.random() * count);

/** Uniform reads by primary key through the write endpoint. Clients reconnect after an error. */
function startLoad(login) {
  const doneAtMs: number[] = [];
  let isStopped = false;
  const client = async () => {
    while (!isStopped) {
      const connection = await mysql.createConnection(login).catch(() => null);
      connection?.on('error', () => {});
      try {
        while (connection !== null && !isStopped) {
          const keys = Array.from({ length: KEYS_PER_QUERY }, () => 1 + random(rows));
          await connection.query(`SELECT MAX(pad) FROM t${random(TABLES)} WHERE id IN (${keys})`);
          doneAtMs.push(performance.now());
        }
      } catch (error) {
        if (!error.fatal) print(`A query failed: ${error.message}`);
      }
      connection?.destroy();
      await sleep(10);
    }
  };
  const clients = Array.from({ length: CLIENTS }, client);
  const rate = (fromMs: number, ms: number) =>
    (1_000 * doneAtMs.filter((atMs) => atMs >= fromMs && atMs < fromMs + ms).length) / ms;
  const stop = async () => {
    isStopped = true;
    await Promise.all(clients);
  };
  return { rate, stop };
}

async function measure(cluster, isWarming: boolean) {
  const { demo, runtime, status, metric, pagesRead, query } = cluster;
  const { primary, members } = await status();
  const target = members.find(({ name }) => name !== primary).name;
  const ratio = () => metric(target, 'radondb_buffer_pool_warm_ratio');
  await cluster.setWarming(isWarming);
  for (let i = 0; i < TABLES; i += 1) await query(`SELECT SUM(id) FROM t${i}`);
  await cluster.restartCold(target, READ_MS);
  const load = startLoad(cluster.login);
  try {
    const loadAtMs = performance.now();
    await sleep(1_000);
    let pagesWarmed: number | undefined;
    while (isWarming) {
      const pages = await metric(target, 'radondb_buffer_pool_warming_pages_total');
      if (pages === pagesWarmed && (await ratio()) >= 0.9) break;
      pagesWarmed = pages;
      if (performance.now() - loadAtMs > 180_000) throw new Error(`${target} does not get warm`);
      await sleep(1_000);
    }
    const steadyAtMs = performance.now();
    await sleep(1_000 * seconds);
    const pagesBefore = await pagesRead(target);
    const switchAtMs = performance.now();
    await runtime.switchover('demo', { to: target, timeoutMs: 10_000 });
    // Until here, the old primary may have served.
    const switchoverMs = Math.round(performance.now() - switchAtMs);
    await sleep(AFTER_MS);
    const steady = load.rate(steadyAtMs, 1_000 * seconds);
    const after = Array.from({ length: AFTER_MS / WINDOW_MS }, (_, i) =>
      rounded(load.rate(switchAtMs + switchoverMs + i * WINDOW_MS, WINDOW_MS) / steady),
    );
    const reached = after.findIndex((share) => share >= 0.9);
    await demo.eventually('the new primary', async () => (await status()).primary === target);
    return {
      steadyQps: Math.round(steady),
      ...(isWarming && {
        warmingMs: Math.round(steadyAtMs - loadAtMs),
        whileWarmingQps: Math.round(load.rate(loadAtMs, steadyAtMs - loadAtMs)),
      }),
      switchoverMs,
      to90PercentMs: reached < 0 ? null : switchoverMs + (reached + 1) * WINDOW_MS,
      pagesReadBefore: pagesBefore,
      pagesReadAfter: (await pagesRead(target)) - pagesBefore,
      after,
    };
  } finally {
    await load.stop();
  }
}

const machine = { cores: availableParallelism(), cpu: cpus()[0]?.model, loadBefore: loadavg()[0] };
const cleanUps = [];
try {
  print('Starting the cluster');
  const cluster = await startSlowReadCluster(cleanUps);
  for (let i = 0; i < TABLES; i += 1) await cluster.query(createFilled(`t${i}`, rows));
  await cluster.demo.whole(300_000);
  for (const { name } of (await cluster.status()).members) await cluster.limitReads(name, READ_MS);
  const runs = [];
  for (let round = 0; round < pairs; round += 1) {
    const pair = {};
    for (const name of round % 2 === 0 ? ['warm', 'cold'] : ['cold', 'warm']) {
      pair[name] = await measure(cluster, name === 'warm');
      print(`${name}: ${JSON.stringify(pair[name])}`);
    }
    runs.push(pair);
  }
  const of = (pick) => median(runs.map((pair) => pick(pair) ?? Number.POSITIVE_INFINITY));
  const medians = {
    warmTo90PercentMs: of(({ warm }) => warm.to90PercentMs),
    coldTo90PercentMs: of(({ cold }) => cold.to90PercentMs),
    steadyRatio: rounded(of(({ warm, cold }) => warm.steadyQps / cold.steadyQps)),
    whileWarmingRatio: rounded(of(({ warm, cold }) => warm.whileWarmingQps / cold.steadyQps)),
  };
  print(`Medians: ${JSON.stringify(medians)}`);
  const results = { machine, tables: TABLES, rows, seconds, medians, runs };
  await mkdir(dirname(values.json), { recursive: true });
  await writeFile(values.json, `${JSON.stringify(results, null, 2)}\n`);
} finally {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp();
}
