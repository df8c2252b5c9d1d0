/** The two things that are compared: a local cluster, and three servers without agents. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MysqlClusterStatus } from '@radondb/api';
import { connectRuntime, dataFolderLayout } from '@radondb/local-runtime';
import { Document, parse } from 'yaml';
import { runCli } from '../../cli/test/run-cli.ts';
import { LocalCluster, radondbProgram } from '../../test/chaos/local-cluster.ts';
import { processesOf } from '../../test/chaos/process-check.ts';
import { Profile } from '../../test/support/cluster/profile.ts';
import mysql from '../../test/support/mysql/mysql2.ts';
import { findRealMysqld, openMysqldSandbox } from '../../test/support/mysql/mysqld-sandbox.ts';
import type { Login } from './sysbench.ts';

export const REPOSITORY = resolve(import.meta.dirname, '../..');
export const DATABASE = 'sbtest';
export const READY_MS = 300_000;

export interface Subject {
  /** Waits until all three servers work, and returns direct logins, the primary's first. */
  servers(): Promise<readonly Login[]>;
  /** CPU milliseconds used so far, by kind of process. */
  cpuMs(): Promise<Record<string, number>>;
}

export interface Product extends Subject {
  /** Leads to whichever member is the primary. */
  readonly endpoint: Login;
  status(): Promise<MysqlClusterStatus>;
  pids(): readonly number[];
  switchover(): Promise<void>;
}

/** What has to be ended when the benchmark ends, in reverse order. */
export type CleanUps = (() => Promise<unknown>)[];

/** Exits the process at the end, also after a failure or an interruption. */
export async function runAndCleanUp(benchmark: (cleanUps: CleanUps) => Promise<void>) {
  const cleanUps: CleanUps = [];
  const interrupted = new Promise((_, reject) => {
    for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => reject(new Error(signal)));
  });
  try {
    await Promise.race([benchmark(cleanUps), interrupted]);
  } catch (error) {
    process.stderr.write(`${error.stack}\n`);
    process.exitCode = 1;
  } finally {
    for (const cleanUp of cleanUps.toReversed()) await cleanUp();
  }
  process.exit();
}

export async function query(login: Login, sql: string, values: unknown[] = []) {
  const connection = await mysql.createConnection(login);
  try {
    return (await connection.query(sql, values))[0];
  } finally {
    connection.destroy();
  }
}

/** Waits until both replicas have applied everything that the primary has committed. */
export async function waitUntilApplied([primary, ...replicas]: readonly Login[]): Promise<void> {
  const [{ gtids }] = await query(primary, 'SELECT @@GLOBAL.gtid_executed AS gtids');
  const wait = 'SELECT WAIT_FOR_EXECUTED_GTID_SET(?, 900) AS late';
  const answers = await Promise.all(replicas.map((it) => query(it, wait, [gtids])));
  if (answers.some(([{ late }]) => Number(late) !== 0)) throw new Error('a replica is stuck');
}

/** The sample cluster with the environment's profile. `changes` are dotted paths below `spec`. */
export async function startProduct(
  changes: Record<string, unknown>,
  cleanUps: CleanUps,
): Promise<Product> {
  const folder = await mkdtemp(join(tmpdir(), 'radondb-load-'));
  cleanUps.push(async () => await rm(folder, { recursive: true, force: true }));
  const [dataFolder, manifestFile] = [join(folder, 'data'), join(folder, 'cluster.yaml')];
  const sample = join(REPOSITORY, 'manifests/samples/cluster.yaml');
  const manifest = new Document(new Profile().over(parse(await readFile(sample, 'utf8'))));
  for (const [path, value] of Object.entries(changes))
    manifest.setIn(['spec', ...path.split('.')], value);
  await writeFile(manifestFile, manifest.toString());
  const cluster = new LocalCluster({
    profile: { durability: 'standard' },
    program: radondbProgram(REPOSITORY),
    dataFolder,
    manifestFile,
    keepData: false,
    network: null,
    distanceMs: 0,
    interposer: null,
    logsFolder: join(folder, 'logs'),
  });
  cleanUps.push(async () => await cluster.stop());
  await cluster.start(AbortSignal.timeout(READY_MS));
  const endpoint = { ...(await cluster.credentials()), database: DATABASE };
  await query({ ...endpoint, database: '' }, `CREATE DATABASE ${DATABASE}`);
  const runtime = await connectRuntime(dataFolderLayout(dataFolder));
  const status = async () => (await runtime.clusters())[0].status;
  const readyMembers = async () => {
    for (const endsAt = Date.now() + READY_MS; Date.now() < endsAt; await sleep(250)) {
      const { members = [], primary, readyMembers } = await status();
      if (readyMembers !== '3/3' || primary === undefined) continue;
      return members.toSorted((a, b) => Number(b.name === primary) - Number(a.name === primary));
    }
    throw new Error(`the cluster is not ready: ${JSON.stringify((await status()).members)}`);
  };
  const pids = () => processesOf(dataFolder).map(({ pid }) => pid);
  const servers = async () =>
    (await readyMembers()).map(({ local }) => {
      const [host, port] = local.mysqlAddress.split(':');
      return { ...endpoint, host, port: Number(port) };
    });
  await waitUntilApplied((await servers()).map((it) => ({ ...it, database: '' })));
  return {
    endpoint,
    status,
    pids,
    switchover: async () => {
      const { code, err } = await runCli(['switchover', 'demo', '--data', dataFolder], process.env);
      if (code !== 0) throw new Error(err);
      // The status follows the members with a delay.
      await sleep(2_000);
    },
    servers,
    cpuMs: async () => {
      const { members, primary } = await status();
      const mysqlds = members.map(({ local }) => local.mysqldPid);
      const agents = members.map(({ local }) => local.agentPid);
      const primaryPid = members.find(({ name }) => name === primary).local.mysqldPid;
      return {
        primary: cpuMsOf([primaryPid]),
        replicas: cpuMsOf(mysqlds.filter((pid) => pid !== primaryPid)),
        agents: cpuMsOf(agents),
        runtime: cpuMsOf(pids().filter((pid) => ![...mysqlds, ...agents].includes(pid))),
      };
    },
  };
}

/** The sandbox's small server, set back to MySQL's defaults. */
const MYSQL_DEFAULTS = [
  'innodb-buffer-pool-size=128M',
  'innodb-redo-log-capacity=100M',
  'performance-schema-max-table-instances=-1',
  'table-open-cache=4000',
  'max-connections=151',
];

/** The memory and the workers of the production sample. The dependency history keeps its default. */
const TUNED = [
  'innodb-buffer-pool-size=2G',
  'innodb-redo-log-capacity=1G',
  'replica-parallel-workers=32',
];

/** A semi-sync primary that waits for one of its two replicas, as with `durability: standard`. */
export async function startBare(settings: readonly string[], cleanUps: CleanUps): Promise<Subject> {
  const found = await findRealMysqld();
  if ('reason' in found) throw new Error(found.reason);
  const profile = new Profile();
  const isTuned = profile.settings === 'production';
  const myCnf = [...MYSQL_DEFAULTS, ...(isTuned ? TUNED : []), ...settings];
  const sandbox = await openMysqldSandbox(found.installation, { myCnf });
  cleanUps.push(async () => await sandbox.close());
  const { env } = process;
  process.env = (await profile.up([], env, sandbox.directory)).env;
  const members = await sandbox.cluster(['a', 'b', 'c']).finally(() => (process.env = env));
  const [primary, ...replicas] = members;
  const account = { user: 'bench', password: randomBytes(12).toString('hex'), database: DATABASE };
  await primary.server.sql.setWaitCount(1);
  await primary.server.sql.ensureApplicationAccount(account);
  const { executed } = await primary.server.sql.content();
  for (const { server } of replicas) {
    const wait = { deadlineMs: READY_MS, signal: AbortSignal.timeout(READY_MS) };
    await server.sql.waitExecuted(executed, wait);
    await server.sql.allowReadOnlyClients();
  }
  return {
    servers: async () =>
      members.map(({ config }) => ({ ...account, ...config.listen.mysql, ...profile.client })),
    cpuMs: async () => ({
      primary: cpuMsOf([primary.server.pid]),
      replicas: cpuMsOf(replicas.map(({ server }) => server.pid)),
    }),
  };
}

export function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch (error) {
      if (error.code !== 'ESRCH') throw error;
    }
  }
}

/** User and system time from /proc, which counts in hundredths of a second. */
export function cpuMsOf(pids: readonly number[]): number {
  const times = pids.map((pid) => {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return (Number(fields[11]) + Number(fields[12])) * 10;
  });
  return times.reduce((sum, ms) => sum + ms, 0);
}
