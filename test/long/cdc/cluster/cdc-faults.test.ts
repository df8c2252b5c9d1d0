/**
 * Debezium and a MySQL replica take their snapshots under load and follow a cluster through faults.
 * FAULTS=kind,kind replaces the list of faults, and SEED repeats a schedule.
 */
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync } from 'node:fs';
import { mkdtemp, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { REPOSITORY } from '../../../chaos/archived-run.ts';
import { PACE, planFaults } from '../../../chaos/fault-plan.ts';
import { LocalCluster, radondbProgram } from '../../../chaos/local-cluster.ts';
import { DATABASE, MysqlDatabase } from '../../../chaos/mysql-database.ts';
import { enterOwnNetwork, isInOwnNetwork, LoopbackNetwork } from '../../../chaos/network.ts';
import { runChaos } from '../../../chaos/runner.ts';
import { saveLogs } from '../../../chaos/save-logs.ts';
import { seededRandom } from '../../../checker/random.ts';
import { violations } from '../../../checker/verdict.ts';
import { whyNoNetworkFaults } from '../../../support/cluster/chaos-run.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { whyNoControlPlane } from '../../../support/kube/find.ts';
import { eventually, findRealMysqld, NEVER } from '../../../support/mysql/mysqld-sandbox.ts';
import { testSeed } from '../../../support/seed.ts';
import { succeeded } from '../../applications/cluster/applications/guide.ts';
import { startDebezium, startReplica, workplace } from './change-data-capture/clients.ts';
import { endpointLogin, writeManifests } from './change-data-capture/endpoint.ts';
import { assertInsertsInOrder, replay } from './change-data-capture/history.ts';
import { fetchDebezium, whyNoClients } from './change-data-capture/programs.ts';

const KINDS = process.env['FAULTS']?.split(',') ?? [
  ...Array(6).fill('kill-with-tail'),
  ...Array(4).fill('switchover'),
  ...['sigterm-with-tail', 'kill-mysqld', 'kill-agent', 'kill-twice', 'kill-in-switchover'],
  ...['kill-all', 'lose-data', 'sigstop-both', 'isolate-primary', 'mute-primary'],
];
/** No fault begins later, so that the checks still run within the time limit of a test file. */
const LIMIT_MS = 720_000;
const TABLES = ['entries', 'counters', 'lists', 'registers', 'accounts', 'ledger'];

const print = (line: string) => process.stdout.write(`${line}\n`);

const skip = (await whyNoNetworkFaults()) || (await whyNoClients()) || (await whyNoControlPlane());
if (!skip && !isInOwnNetwork()) {
  await fetchDebezium();
  enterOwnNetwork();
}

/** Copies the newest binlog file of each mysqld that it kills, before its agent can rewind it. */
class WitnessedCluster extends LocalCluster {
  binlogs: string[] = [];
  folder = '';

  override send(targets, signal) {
    super.send(targets, signal);
    for (const { member, kind } of signal === 'SIGKILL' ? targets : []) {
      if (kind !== 'mysqld') continue;
      const data = join(this.folder, 'data/clusters/demo/members', member, 'mysql');
      const newest = readFileSync(join(data, 'binlog.index'), 'utf8').trim().split('\n').at(-1);
      this.binlogs.push(join(this.folder, `killed-${this.binlogs.length}`));
      copyFileSync(join(data, basename(newest)), this.binlogs.at(-1));
    }
  }
}

/** The keys that a binlog file inserts into the table `entries`. Its last event can be cut off. */
async function entriesIn(place, file: string): Promise<number[]> {
  const decode = `mysqlbinlog --no-defaults --verbose --base64-output=DECODE-ROWS '${file}'`;
  const keys = `awk '/^### INSERT INTO .*entries/ { key = NR + 3 } NR == key { print substr($2, 4) }'`;
  const output = succeeded(await place.run(`(${decode} 2>/dev/null || true) | ${keys}`));
  return output.split('\n').filter(Boolean).map(Number);
}

test(`Debezium and a replica follow a cluster through ${KINDS.length} faults`, {
  skip,
}, async (t) => {
  const seed = testSeed();
  const folder = await realpath(await mkdtemp(join(tmpdir(), 'radondb-cdc-')));
  const data = join(folder, 'data');
  const cluster = new WitnessedCluster({
    program: radondbProgram(REPOSITORY),
    dataFolder: data,
    manifestFile: await writeManifests(folder, (spec) => delete spec.mysql, DATABASE),
    keepData: false,
    network: await LoopbackNetwork.open(join(folder, 'network')),
    distanceMs: 0,
    interposer: null,
    logsFolder: folder,
  });
  cluster.folder = folder;
  let [debezium, replica] = Array.of();
  t.after(async () => {
    const logs = join(tmpdir(), `radondb-cdc-logs-${seed}`);
    if (!t.passed) print(`Saved ${(await saveLogs(folder, logs)).length} logs in ${logs}`);
    await Promise.all([debezium?.stop(), replica?.stop(), cluster.stop()]);
    await rm(folder, { recursive: true, force: true });
  });
  await cluster.start(NEVER);
  const credentials = await cluster.credentials();
  const login = await endpointLogin({ folder, data }, 'cdc');
  const { installation } = await findRealMysqld();
  const place = await workplace(join(folder, 'clients'), login, installation, DATABASE);

  async function query(sql: string) {
    const connection = await connectMysql({ ...credentials, database: DATABASE });
    return (await connection.query(sql).finally(() => connection.destroy()))[0];
  }

  /** A consumer that is still reconnecting would miss the next unacknowledged transactions. */
  async function catchUp() {
    let rows: unknown;
    const read = () => query('SELECT MAX(id) id, @@gtid_executed gtids FROM entries');
    await eventually('a primary', async () => (rows = await read().catch(() => null)), 120_000);
    const [{ id, gtids }] = rows;
    await debezium.until(`entry ${id}`, (it) => it.table === 'entries' && it.after.id >= id);
    await replica.until(gtids);
  }

  let operations: readonly unknown[] = [];
  const options = {
    faults: planFaults({
      seed,
      pace: { ...PACE, waitMs: [100, 600] },
      kinds: KINDS,
      count: KINDS.length,
    }),
    members: 3,
    clients: 4,
    xaClients: 0,
    rate: 30,
    random: seededRandom(seed).fork('workload'),
    healDeadlineMs: 180_000,
    lookEveryMs: 100,
    warmUpWrites: 50,
    minimumFaults: KINDS.length,
    budgetMs: LIMIT_MS,
    limitMs: LIMIT_MS,
  };
  const result = await runChaos(options, {
    cluster,
    database: new MysqlDatabase(credentials),
    print,
    signal: NEVER,
    onHistory: (recorded) => (operations = recorded),
    async beforeFault() {
      debezium ??= await startDebezium(place);
      replica ??= await startReplica(place);
      await catchUp();
    },
  });
  assert.deepEqual(violations(result.verdict), []);
  await query('INSERT INTO entries (k, process) VALUES (-1, -1)');
  await catchUp();

  const { first, rowsOf, repeated } = replay(debezium.changes);
  const inserts = assertInsertsInOrder(first, operations);
  for (const table of TABLES) {
    const sql = `SELECT * FROM ${DATABASE}.${table} ORDER BY id`;
    const rows = await query(sql);
    assert.deepEqual(rowsOf(table), rows, `Debezium's ${table}`);
    assert.deepEqual(await replica.sql(sql), rows.map(Object.values), `The replica's ${table}`);
  }
  const snapshot = first.filter(({ op, table }) => op === 'r' && table === 'entries').length;
  assert.ok(snapshot > 0 && snapshot < inserts, 'The snapshot was not taken under load');

  // The comparison above proves that no consumer has these rows.
  const kept = new Set(rowsOf('entries').map(({ k }) => k));
  const undone = [];
  for (const file of cluster.binlogs)
    undone.push((await entriesIn(place, file)).filter((key) => !kept.has(key)).length);
  const tails = undone.filter((count) => count > 0);
  t.diagnostic(`${inserts} acknowledged inserts, ${snapshot} of them in the snapshot`);
  t.diagnostic(`${first.length} changes, and ${repeated} delivered again`);
  t.diagnostic(`Debezium exited ${debezium.restarts()} times because it could not connect`);
  t.diagnostic(
    `Rows in the binlogs of killed primaries that were rolled back: ${tails.join(', ')}`,
  );
  assert.ok(tails.length >= KINDS.filter((kind) => kind === 'kill-with-tail').length / 2);
  assert.deepEqual(
    result.faults.map(({ failure }) => failure),
    KINDS.map(() => null),
  );
});
