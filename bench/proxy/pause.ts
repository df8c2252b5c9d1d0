/** How idle sessions and cached statements affect the write pause of a switchover. See README.md. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { DemoCluster } from '../../test/support/cluster/radondb-command.ts';
import mysql, { type Connection, type RowDataPacket } from '../../test/support/mysql/mysql2.ts';
import { median } from '../../test/support/proxy/load.ts';

interface Case {
  readonly name: string;
  readonly idle: number;
  /** For each writer. */
  readonly statements: number;
  readonly pausesMs: number[];
}

const WRITERS = 32;
const PACE_MS = 50;
const BEFORE_MS = 1_500;
const AFTER_MS = 2_000;
const CASES: readonly Case[] = [
  { name: 'writers only', idle: 0, statements: 0, pausesMs: [] },
  { name: '400 idle sessions', idle: 400, statements: 0, pausesMs: [] },
  { name: '8,000 cached statements', idle: 0, statements: 250, pausesMs: [] },
];

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '5' } } });
const rounds = Number(values.rounds);
assert.ok(Number.isInteger(rounds) && rounds > 0, '--rounds must be a positive integer');
const print = (line: string): boolean => process.stdout.write(`${line}\n`);
const demo = new DemoCluster({}, { settings: 'production' });
let acknowledged = 0;

/** @returns the milliseconds of its slowest insert */
async function write(client: Connection, signal: AbortSignal): Promise<number> {
  let longestMs = 0;
  while (!signal.aborted) {
    await sleep(2 * PACE_MS * Math.random());
    const beganAtMs = performance.now();
    await client.execute('INSERT INTO w (v) VALUES (?)', [1]);
    longestMs = Math.max(longestMs, performance.now() - beganAtMs);
    acknowledged += 1;
  }
  return longestMs;
}

async function switchOver(): Promise<void> {
  await sleep(BEFORE_MS);
  await demo.read('switchover', 'demo');
  await sleep(AFTER_MS);
}

/** It fails if any session sees an error. @returns the slowest insert of all writers */
async function measure({ idle, statements }: Pick<Case, 'idle' | 'statements'>): Promise<number> {
  const login = await demo.login();
  const clients: Connection[] = [];
  const stop = new AbortController();
  try {
    while (clients.length < WRITERS + idle)
      clients.push((await mysql.createConnection(login)).on('error', () => {}));
    const writers = clients.slice(0, WRITERS);
    for (let n = 0; n < statements; n += 1)
      await Promise.all(writers.map((it) => it.prepare(`SELECT id, v, ${n} FROM w WHERE id = ?`)));
    await demo.whole();
    const [longest] = await Promise.all([
      Promise.all(writers.map((it) => write(it, stop.signal))),
      switchOver().finally(() => stop.abort()),
    ]);
    for (const client of clients) {
      const [[row]] = await client.query<RowDataPacket[]>('SELECT @@read_only AS replica');
      assert.equal(row?.['replica'], 0);
    }
    return Math.round(Math.max(...longest));
  } finally {
    await Promise.allSettled(clients.map((it) => it.end()));
  }
}

try {
  print(`Starting a cluster with ${String(demo.profile)}`);
  await demo.ok('up', '--detach', '--timeout', '220s');
  await demo.sql('CREATE TABLE app.w (id INT AUTO_INCREMENT PRIMARY KEY, v INT)');
  print(`Warm-up: ${await measure({ idle: 0, statements: 0 })} ms`);
  for (let round = 0; round < rounds; round += 1) {
    const first = round % CASES.length;
    for (const it of [...CASES.slice(first), ...CASES.slice(0, first)]) {
      it.pausesMs.push(await measure(it));
      print(`Round ${round + 1}, ${it.name}: ${it.pausesMs.at(-1)} ms`);
    }
  }
  assert.equal(Number(await demo.sql('SELECT COUNT(*) FROM app.w')), acknowledged);
  const baseMs = median(CASES[0]?.pausesMs ?? []);
  for (const { name, pausesMs } of CASES) {
    const range = `${Math.min(...pausesMs)} to ${Math.max(...pausesMs)}`;
    const ms = median(pausesMs);
    print(`${name}: median ${ms} ms (${range}), ratio ${(ms / baseMs).toFixed(2)}`);
  }
} catch (error) {
  // These lines tell whether the primary stopped waiting while sessions remained.
  const { out } = await demo.run('logs', 'demo', '--type', 'agent', '--lines', '5000');
  for (const line of out.split('\n')) if (line.includes('sessions')) print(line);
  throw error;
} finally {
  await demo.close();
}
