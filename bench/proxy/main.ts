// The cost of the proxy, beside HAProxy and direct connections. See README.md.
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { availableParallelism, cpus, loadavg } from 'node:os';
import { dirname, resolve } from 'node:path';
import { createSecureContext } from 'node:tls';
import { parseArgs } from 'node:util';
import { basicLogin, logIn, quit } from '../../lib/proxy/src/protocol/index.ts';
import { findRealMysqld, openMysqldSandbox } from '../../test/support/mysql/mysqld-sandbox.ts';
import {
  type Clients,
  connectAll,
  type Login,
  median,
  ROWS,
  run,
} from '../../test/support/proxy/load.ts';
import { terminationFor } from '../../test/support/proxy/pair.ts';
import {
  type Endpoint,
  HOST,
  processCpuUs,
  startHaproxy,
  startProxy,
  threadsCpuUs,
} from './processes.ts';

const CLIENTS = 16;
/** The code of a login is optimized only after thousands of them. */
const LOADS = [
  { work: 'login', clients: CLIENTS, warmTurns: 8 },
  { work: 'read', clients: CLIENTS, warmTurns: 2 },
  { work: 'read', clients: 1, warmTurns: 0 },
  { work: 'insert', clients: CLIENTS, warmTurns: 1 },
  { work: 'insert', clients: 1, warmTurns: 0 },
] as const;
type Load = (typeof LOADS)[number];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '5' },
    milliseconds: { type: 'string', default: '1000' },
    baseline: { type: 'string' },
    json: { type: 'string' },
  },
});
const [rounds, turnMs] = [Number(values.rounds), Number(values.milliseconds)];
if (!(rounds >= 1 && turnMs >= 1))
  throw new Error('--rounds and --milliseconds must be at least 1');
for (const name of positionals)
  if (!LOADS.some(({ work }) => work === name))
    throw new Error(`Unknown workload ${name}. Choose login, read or insert.`);

interface Way extends Endpoint {
  readonly name: string;
  readonly login: Login & { readonly ssl: { readonly ca: Buffer } };
  readonly clients: Clients;
}

type Turn = Readonly<Record<'rate' | 'p50Ms' | 'cpuUs' | 'mysqldCpuUs', number>>;

const print = (text: string): void => void process.stdout.write(`${text}\n`);

function spread(all: readonly number[], digits: number): string {
  const [middle, least, most] = [median(all), Math.min(...all), Math.max(...all)];
  return `${middle.toFixed(digits)} (${least.toFixed(digits)} to ${most.toFixed(digits)})`;
}

/** Returns the milliseconds of each login. Unlike mysql2, this client does not resume TLS sessions. */
async function logins(
  { host, port, user, password, ssl }: Way['login'],
  clients: number,
): Promise<readonly number[]> {
  const tls = { secureContext: createSecureContext(ssl) };
  const took: number[] = [];
  const endsAtMs = performance.now() + turnMs;
  const repeat = async (): Promise<void> => {
    for (let atMs = performance.now(); atMs < endsAtMs; atMs = performance.now()) {
      const plain = connect({ host, port, noDelay: true });
      const { socket } = await logIn(plain, basicLogin(user), password, tls);
      took.push(performance.now() - atMs);
      quit(socket);
    }
  };
  await Promise.all(Array.from({ length: clients }, repeat));
  return took;
}

async function turn(way: Way, { work, clients }: Load, mysqld: number): Promise<Turn> {
  const pid = way.child?.pid;
  const clocks = (): number[] => [
    performance.now(),
    pid ? threadsCpuUs(pid) : 0,
    processCpuUs(mysqld),
  ];
  const before = clocks();
  const took = await (work === 'login'
    ? logins(way.login, clients)
    : run(way.clients.slice(0, clients), work, turnMs));
  const [ms, cpuUs, mysqldCpuUs] = clocks().map((now, i) => (now - before[i]) / took.length);
  return { rate: 1_000 / ms, p50Ms: median(took), cpuUs, mysqldCpuUs };
}

/** The order is reversed in every other round, so that a drift of the machine favors no endpoint. */
async function measure(
  ways: readonly Way[],
  load: Load,
  mysqld: number,
): Promise<Record<string, Turn[]>> {
  const turns: Record<string, Turn[]> = Object.fromEntries(ways.map(({ name }) => [name, []]));
  for (let round = -load.warmTurns; round < rounds; round += 1)
    for (const way of round % 2 === 0 ? ways : ways.toReversed()) {
      // Only Node.js needs a long warm-up.
      if (round < -1 && ['direct', 'haproxy'].includes(way.name)) continue;
      const result = await turn(way, load, mysqld);
      if (round >= 0) turns[way.name].push(result);
    }
  return turns;
}

/** Prints a table, and returns its rows for `--json`. */
function report({ work, clients }: Load, turns: Record<string, Turn[]>): object[] {
  const { direct, proxy, baseline } = turns;
  print(
    '| Endpoint | Per second | Of direct | Added ms | Proxy CPU, µs | Per core | mysqld CPU, µs |',
  );
  print(`|${' --- |'.repeat(7)}`);
  const rows = Object.entries(turns).map(([way, all]) => {
    const of = (key: keyof Turn): number[] => all.map((it) => it[key]);
    const share = median(all.map((it, i) => it.rate / direct[i].rate));
    const addedMs = median(all.map((it, i) => it.p50Ms - direct[i].p50Ms));
    const cpuUs = median(of('cpuUs'));
    const cells = [
      way,
      spread(of('rate'), 0),
      share.toFixed(2),
      addedMs.toFixed(3),
      ...(cpuUs > 0 ? [spread(of('cpuUs'), 1), (1e6 / cpuUs).toFixed(0)] : ['', '']),
      median(of('mysqldCpuUs')).toFixed(0),
    ];
    print(`| ${cells.join(' | ')} |`);
    return { clients, work, way, rate: median(of('rate')), share, addedMs, cpuUs };
  });
  const ratios = baseline?.map((it, i) => proxy[i].cpuUs / it.cpuUs);
  if (ratios) print(`\nCPU of the proxy, relative to the baseline: ${spread(ratios, 2)}`);
  return rows;
}

const found = await findRealMysqld();
if ('reason' in found) throw new Error(found.reason);
const startedAt = new Date().toISOString();
const cores = availableParallelism();
print(`${cpus()[0]?.model}, ${cores} cores, load ${loadavg()[0]}, Node.js ${process.version}`);
const sandbox = await openMysqldSandbox(found.installation, { myCnf: ['max-connections=500'] });
const endpoints = new Map<string, Endpoint>();
const ways: Way[] = [];
try {
  const [member] = await sandbox.cluster(['a']);
  const mysqlPort = member.config.listen.mysql.port;
  const tls = terminationFor([member]).tls();
  const checkout = resolve(import.meta.dirname, '../..');
  endpoints.set('direct', { port: mysqlPort });
  endpoints.set('haproxy', await startHaproxy(mysqlPort, dirname(member.config.tls.caFile)));
  endpoints.set('agent', await startProxy({ checkout, mysqlPort, tls: null }));
  endpoints.set('proxy', await startProxy({ checkout, mysqlPort, tls }));
  if (values.baseline !== undefined)
    endpoints.set(
      'baseline',
      await startProxy({ checkout: resolve(values.baseline), mysqlPort, tls }),
    );
  const { user, password } = sandbox.credentials.application;
  for (const [name, { port, child }] of endpoints) {
    const login = { host: HOST, port, user, password, database: 'shop', ssl: { ca: tls.ca } };
    ways.push({ name, port, child, login, clients: await connectAll(login, CLIENTS) });
  }
  const [admin] = ways[0].clients;
  await admin.query('CREATE TABLE bench (id INT AUTO_INCREMENT PRIMARY KEY, v INT)');
  await admin.query(`INSERT INTO bench (v) VALUES ${Array(ROWS).fill('(1)').join()}`);
  const mysqld = Number(member.server.pid);
  const rows: object[] = [];
  for (const load of LOADS) {
    if (positionals.length > 0 && !positionals.includes(load.work)) continue;
    print(`\nWorkload: ${load.work}, clients: ${load.clients}\n`);
    rows.push(...report(load, await measure(ways, load, mysqld)));
  }
  if (values.json !== undefined)
    await writeFile(values.json, `${JSON.stringify({ startedAt, cores, rows }, null, 2)}\n`);
} finally {
  for (const client of ways.flatMap((it) => it.clients)) client.destroy();
  for (const { child } of endpoints.values()) child?.kill();
  await sandbox.close();
}
