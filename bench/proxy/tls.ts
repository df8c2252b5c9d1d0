// The proxy that terminates TLS: the time to move sessions, and memory. See README.md.
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Connection, RowDataPacket } from 'mysql2/promise';
import { findRealMysqld } from '../../test/support/mysql/mysqld-sandbox.ts';
import { median, ROWS } from '../../test/support/proxy/load.ts';
import { LIMITED, ProxiedPair } from '../../test/support/proxy/pair.ts';
import { PROXY_FLAGS } from './processes.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { busy: { type: 'string', default: '500' }, idle: { type: 'string', default: '5000' } },
});
const MOVES = 5;
const STATEMENTS = 5;
const LEAVE_MS = 4_000;
const THINK_MS = 200;

const print = (text: string): void => void process.stdout.write(`${text}\n`);
const spread = (all: number[], digits = 0): string => {
  const [middle, least, most] = [median(all), Math.min(...all), Math.max(...all)];
  return `${middle.toFixed(digits)} (${least.toFixed(digits)} to ${most.toFixed(digits)})`;
};

const found = await findRealMysqld();
if ('reason' in found) throw new Error(found.reason);
const pair = new ProxiedPair();
const children: ChildProcess[] = [];

async function start(isRelay: boolean, count: number): Promise<Connection[]> {
  const child = fork(new URL('tls-process.ts', import.meta.url), {
    serialization: 'advanced',
    execArgv: [...process.execArgv, ...PROXY_FLAGS],
  });
  children.push(child);
  const tls = pair.termination.tls();
  child.send({ isRelay, tls, route: pair.routes.current() });
  const [{ port }] = await once(child, 'message');
  pair.routes.subscribe((route) => child.connected && child.send(route));
  child.on('message', async ({ member, ids }) =>
    child.send(await pair.termination.inspect(member, ids)),
  );
  // By default, mysql2 reserves 400 KiB for the statements of each connection.
  const login = { ...LIMITED, maxPreparedStatements: 16, ssl: { ca: tls.ca } };
  const clients: Connection[] = [];
  while (clients.length < count) {
    const client = await pair.connect({ host: '127.0.0.1', port }, login);
    await client.query("SET time_zone = '+01:00'");
    for (let i = 0; i < STATEMENTS; i += 1)
      await client.execute(`SELECT v + ${i} FROM bench WHERE id = ?`, [1]);
    clients.push(client);
  }
  return clients;
}

/** Returns the milliseconds until all sessions have left the primary. */
async function switchOver(): Promise<number> {
  const beganAtMs = performance.now();
  pair.route({ handsOver: true });
  // It asks as often and waits as long as an agent does.
  for (
    let left = await pair.proxied();
    left > 0 && performance.now() < beganAtMs + LEAVE_MS;
    left = await pair.proxied()
  )
    await delay(2 + Math.min(200, left / 4));
  pair.failOver();
  return performance.now() - beganAtMs;
}

async function move(): Promise<void> {
  const clients = await start(false, Number(values.busy));
  const [left, arrived]: number[][] = [[], []];
  for (let turn = 0; turn < MOVES; turn += 1) {
    const { port } = pair.target(1 - pair.at);
    const working = clients.map(async (client, i) => {
      await delay(i % THINK_MS);
      const sql = 'SELECT @@port AS port FROM bench WHERE id = ?';
      while ((await client.execute<RowDataPacket[]>(sql, [1]))[0][0]?.['port'] !== port)
        await delay(THINK_MS);
    });
    await delay(1_000);
    const beganAtMs = performance.now();
    left.push(await switchOver());
    await Promise.all(working);
    arrived.push(performance.now() - beganAtMs);
  }
  print(
    `${clients.length} busy sessions: left after ${spread(left)} ms, all answered after ${spread(arrived)} ms`,
  );
}

async function memory(): Promise<void> {
  const peak = (): string => {
    const status = readFileSync(`/proc/${children.at(-1)?.pid}/status`, 'utf8');
    return `at most ${Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]) >> 10} MiB resident`;
  };
  const relayed = await start(true, Number(values.idle));
  print(`${relayed.length} idle sessions of the relay: ${peak()}`);
  for (const client of relayed) await client.end();
  const clients = await start(false, relayed.length);
  print(`${clients.length} idle sessions of the proxy: ${peak()}`);
  await switchOver();
  const pings = await Promise.allSettled(clients.map((client) => client.ping()));
  print(`${pings.filter((it) => it.status === 'fulfilled').length} of them moved, with ${peak()}`);
}

try {
  await pair.open(found.installation, [
    'max-connections=6000',
    'max-prepared-stmt-count=99999',
    'table-open-cache=4000',
  ]);
  await pair.sql(
    'CREATE TABLE shop.bench (id INT AUTO_INCREMENT PRIMARY KEY, v INT)',
    `INSERT INTO shop.bench (v) VALUES ${Array(ROWS).fill('(1)').join()}`,
  );
  for (const part of [move, memory]) {
    if (positionals.length > 0 && !positionals.includes(part.name)) continue;
    await part();
    for (const child of children.splice(0)) child.disconnect();
    await pair.reset();
  }
} finally {
  for (const child of children) child.disconnect();
  await pair.sandbox?.close();
}
