// What it costs that a commit waits for a replica, and that agents watch: inserts on one real cluster, with its agents, without them, and without
// semi-sync. See README.md.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { LocalCluster, radondbProgram } from '../../test/chaos/local-cluster.ts';
import { writeManifest } from '../../test/chaos/manifest.ts';
import type { ClusterView, MemberView, Target } from '../../test/chaos/ports.ts';
import { textTable } from '../../test/chaos/text-table.ts';
import { type Clients, connectAll, median, run } from '../../test/support/proxy/load.ts';

const REPOSITORY = resolve(import.meta.dirname, '../..');
const print = (text: string): void => void process.stdout.write(`${text}\n`);

/** Agents that stand still for longer are taken for dead. Milliseconds. */
const ROUND_MS = 400;
const ANSWERS_WITHIN_MS = 50;

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '30' },
    clients: { type: 'string', default: '32' },
    /** `replica_parallel_workers`; without it as a member without a memory limit has. */
    workers: { type: 'string' },
    json: { type: 'string' },
  },
});
const [rounds = 30, many = 32] = [values.rounds, values.clients].map(Number);

const WAYS = ['as it is', 'agents stopped', '… and asynchronous'] as const;
type Way = (typeof WAYS)[number];

const semiSync = (value: 'OFF' | 'ON'): string =>
  `SET GLOBAL rpl_semi_sync_source_enabled=${value}`;

interface Round {
  /** Milliseconds of each insert. */
  readonly took: readonly number[];
  readonly forMs: number;
}

interface Measured {
  readonly name: Way;
  readonly rates: number[];
  /** Milliseconds of each commit of a single client. */
  readonly alone: number[];
}

/** As that member's agent: nobody else may change semi-sync. */
async function asAgent(folder: string, member: MemberView): Promise<Clients[number]> {
  const home = join(folder, 'data/clusters/demo/members', member.name);
  const myCnf = await readFile(join(home, 'my.cnf'), 'utf8');
  const setting = (name: string): string =>
    new RegExp(`^${name} = (.+)$`, 'm').exec(myCnf)?.[1] ?? '';
  const environment = await readFile(`/proc/${member.agentPid}/environ`, 'utf8');
  const secrets = /RADONDB_INTERNAL_DIR=([^\0]+)/.exec(environment)?.[1] ?? '';
  const login = {
    host: setting('admin_address'),
    port: Number(setting('admin_port')),
    user: 'radondb_agent',
    password: await readFile(join(secrets, 'agent'), 'utf8'),
    database: '',
  };
  const [session] = await connectAll(login, 1);
  if (session === undefined) throw new Error(`no session on ${member.name}`);
  return session;
}

async function single(session: Clients[number], sql: string, given: string[]): Promise<string> {
  const [rows] = await session.query(sql, given);
  const [row] = Array.isArray(rows) ? rows : [];
  if (row === undefined || !('value' in row)) throw new Error(`no value: ${sql}`);
  return String(row['value']);
}

function primaryOf({ members, primary }: ClusterView): MemberView {
  const found = members.find(({ name }) => name === primary);
  if (found === undefined) throw new Error('the cluster has no primary');
  return found;
}

const folder = await mkdtemp(join(tmpdir(), 'radondb-cost-'));
const cluster = new LocalCluster({
  profile: { durability: 'standard' },
  program: radondbProgram(REPOSITORY),
  dataFolder: join(folder, 'data'),
  manifestFile: await writeManifest(REPOSITORY, folder, 3),
  keepData: false,
  network: null,
  interposer: null,
  logsFolder: join(folder, 'logs'),
});
try {
  await cluster.start(AbortSignal.timeout(300_000));
  const view = await cluster.view();
  const login = { ...(await cluster.credentials()), database: 'app' };
  for (const setup of await connectAll({ ...login, database: '' }, 1)) {
    await setup.query('CREATE DATABASE IF NOT EXISTS app');
    await setup.query('CREATE TABLE app.bench (id INT AUTO_INCREMENT PRIMARY KEY, v INT NOT NULL)');
    await setup.end();
  }
  const [host = '', port] = (primaryOf(view).mysqlAddress ?? '').split(':');
  const direct = { ...login, host, port: Number(port) };
  const clients = await connectAll(direct, many);
  const primary = await asAgent(folder, primaryOf(view));
  const replicas = await Promise.all(
    view.members
      .filter(({ name }) => name !== view.primary)
      .map(async (member) => await asAgent(folder, member)),
  );
  for (const replica of values.workers === undefined ? [] : replicas) {
    await replica.query('STOP REPLICA SQL_THREAD');
    await replica.query(`SET GLOBAL replica_parallel_workers=${Number(values.workers)}`);
    await replica.query('START REPLICA SQL_THREAD');
  }
  /** Or what one round has left to apply would be paid for by the next. */
  const catchUp = async (): Promise<void> => {
    const gtids = await single(primary, 'SELECT @@GLOBAL.gtid_executed AS value', []);
    for (const replica of replicas) {
      const wait = 'SELECT WAIT_FOR_EXECUTED_GTID_SET(?, 60) AS value';
      if ((await single(replica, wait, [gtids])) !== '0') throw new Error('a replica is late');
    }
  };
  const agents = view.members.map(
    ({ name, agentPid }): Target => ({ member: name, kind: 'agent', pid: agentPid ?? 0 }),
  );
  const round = async (some: Clients, way: Way): Promise<Round> => {
    await catchUp();
    // Agents that go on after a stop look around first.
    await delay(ROUND_MS);
    if (way !== 'as it is') {
      cluster.send(agents, 'SIGSTOP');
      // What an agent had asked is answered first, or it would hear that semi-sync is off and end its server.
      await delay(ANSWERS_WITHIN_MS);
    }
    if (way === '… and asynchronous') await primary.query(semiSync('OFF'));
    const began = performance.now();
    const took = await run(some, 'insert', ROUND_MS);
    const forMs = performance.now() - began;
    if (way === '… and asynchronous') await primary.query(semiSync('ON'));
    if (way !== 'as it is') cluster.send(agents, 'SIGCONT');
    return { took, forMs };
  };
  const load = loadavg()[0] ?? 0;
  await run(clients, 'insert', 5_000);
  const measured = WAYS.map((name): Measured => ({ name, rates: [], alone: [] }));
  for (let turn = 0; turn < rounds; turn += 1) {
    for (const { name, rates, alone } of measured) {
      const { took, forMs } = await round(clients, name);
      rates.push((took.length * 1_000) / forMs);
      alone.push(...(await round(clients.slice(0, 1), name)).took);
    }
  }
  for (const client of [...clients, ...replicas, primary]) client.destroy();
  const asynchronous = measured.at(-1);
  const base = median(asynchronous?.rates ?? []);
  const aloneBase = median(asynchronous?.alone ?? []);
  const ways = measured.map(({ name, rates, alone }) => ({
    name,
    insertsPerSecond: Math.round(median(rates)),
    ofAsynchronous: median(rates) / base,
    commitMs: median(alone),
    addedMs: median(alone) - aloneBase,
  }));
  const rows = ways.map((it) => [
    it.name,
    `${it.insertsPerSecond}/s`,
    `${Math.round(100 * it.ofAsynchronous)} %`,
    `${it.commitMs.toFixed(2)} ms`,
    `${it.addedMs.toFixed(2)} ms`,
  ]);
  const head = ['', `${many} clients`, 'of asynchronous', '1 client, a commit', 'more'];
  print(`\n${textTable([head, ...rows])}\n`);
  const loads = [load, loadavg()[0] ?? 0] as const;
  print(
    `${rounds} rounds of ${ROUND_MS} ms, by turns; load ${loads.map((it) => it.toFixed(1)).join(' → ')}`,
  );
  if (values.json !== undefined) {
    const machine = { startedAt: new Date().toISOString(), cores: availableParallelism() };
    const run = { ...machine, load: loads, clients: many, rounds, ways };
    await writeFile(values.json, `${JSON.stringify(run, null, 2)}\n`);
  }
} finally {
  for (const problem of await cluster.stop()) print(problem);
  await rm(folder, { recursive: true, force: true });
}
process.exit(0);
