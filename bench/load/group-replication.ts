// Compares both durabilities with Group Replication: throughput, latency and outages. See README.md.
import { writeFile } from 'node:fs/promises';
import { availableParallelism, cpus } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Profile } from '../../test/support/cluster/profile.ts';
import { CheckedWriter } from './checked-writer.ts';
import { measureFailover, measureGroupFailover } from './failover.ts';
import { startGroup } from './group.ts';
import {
  type CleanUps,
  REPOSITORY,
  runAndCleanUp,
  type Subject,
  signalAll,
  startProduct,
} from './subjects.ts';
import { type Load, prepare } from './sysbench.ts';
import { measureThroughput } from './throughput.ts';

interface Contender extends Subject {
  /** Stops all processes, so that they take no CPU time. Returns the function that resumes them. */
  suspend(): Promise<() => Promise<void>>;
  failover(options: {
    load: Load;
    returns: boolean;
  }): Promise<{ outageMs: number; missingRows: number }>;
}

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '10' },
    'no-outages': { type: 'boolean', default: false },
    json: {
      type: 'string',
      default: join(REPOSITORY, 'bench/results/load/group-replication.json'),
    },
  },
});
process.env['RADONDB_TEST_SETTINGS'] = 'production';
process.env['RADONDB_TEST_SYNC_MS'] ??= '2';

const CLUSTERS = ['strict cluster', 'standard cluster'];
const TABLE_SIZE = 10_000;
const SHORT_SECONDS = 3;
const [runs, seconds] = [Number(values.runs), Number(values.seconds)];
const results = {
  startedAt: new Date().toISOString(),
  machine: { cores: availableParallelism(), cpu: cpus()[0]?.model },
  profile: String(new Profile()),
  seconds,
  runs: [] as { row: string; name: string; value: number }[],
};

const print = (text: string): void => void process.stdout.write(`${text}\n`);
const loadOf = (workload: string, threads: number, seconds: number): Load => ({
  workload,
  threads,
  seconds,
  tableSize: TABLE_SIZE,
  rate: 0,
});

async function save(row: string, name: string, value: number, details: object): Promise<void> {
  results.runs.push({ row, name, value, ...details });
  print(`${row}, ${name}: ${value} ${JSON.stringify(details)}`);
  await writeFile(values.json, `${JSON.stringify(results, null, 2)}\n`);
}

async function cluster(durability: 'strict' | 'standard', cleanUps: CleanUps): Promise<Contender> {
  const product = await startProduct({ 'ha.durability': durability }, cleanUps);
  const writer = new CheckedWriter(product.endpoint);
  await writer.createTable();
  return {
    ...product,
    async suspend() {
      const pids = product.pids();
      signalAll(pids, 'SIGSTOP');
      return async () => {
        signalAll(pids, 'SIGCONT');
        // Leases have expired meanwhile, which can cause a failover.
        await sleep(4_000);
      };
    },
    async failover(options) {
      // A crash within a minute of a failover would wait for `failover.delay`.
      if (options.returns) await product.switchover();
      const { outageMs, missingRows } = await measureFailover(product, writer, options);
      return { outageMs, missingRows };
    },
  };
}

async function group(kind: 'default' | 'tuned', cleanUps: CleanUps): Promise<Contender> {
  const members = await startGroup(kind, cleanUps);
  const writer = new CheckedWriter(...(await members.servers()));
  await writer.createTable();
  return { ...members, failover: (options) => measureGroupFailover(members, writer, options) };
}

async function measureRates(name: string, contender: Contender): Promise<void> {
  const single = await measureThroughput(contender, loadOf('oltp_insert', 1, SHORT_SECONDS));
  const latencyMs = Number(((1_000 * SHORT_SECONDS) / single.transactions).toFixed(1));
  await save('One client, ms per insert', name, latencyMs, {});
  for (const workload of ['oltp_insert', 'oltp_write_only']) {
    const { sustainedPerSecond, ...details } = await measureThroughput(
      contender,
      loadOf(workload, 32, seconds),
    );
    await save(`${workload}, per second`, name, sustainedPerSecond, details);
  }
}

async function measureOutages(name: string, contender: Contender): Promise<void> {
  const load = loadOf('oltp_write_only', 32, SHORT_SECONDS);
  for (const returns of [true, false]) {
    await contender.servers();
    const { outageMs, missingRows } = await contender.failover({ load, returns });
    await save(`${returns ? 'Crash' : 'Lost node'}, ms of outage`, name, outageMs, { missingRows });
    if (missingRows > 0) throw new Error(`${name} has lost acknowledged rows`);
  }
}

function spread(numbers: readonly number[]): string {
  const sorted = numbers.map((it) => Number(it.toFixed(2))).toSorted((a, b) => a - b);
  return `${sorted[Math.floor(sorted.length / 2)]} (${sorted[0]} to ${sorted.at(-1)})`;
}

function printSummary(): void {
  for (const [row, all] of Map.groupBy(results.runs, (it) => it.row)) {
    const byName = Map.groupBy(all, (it) => it.name);
    print(row);
    for (const [name, own] of byName) {
      print(`  ${name}: ${spread(own.map(({ value }) => value))}`);
      for (const other of CLUSTERS.filter((it) => it !== name)) {
        const ratios = own.map(({ value }, round) => byName.get(other)[round].value / value);
        print(`    the ${other} has ${spread(ratios)} times that`);
      }
    }
  }
}

await runAndCleanUp(async (cleanUps) => {
  if (![runs, seconds].every((it) => Number.isInteger(it) && it > 0))
    throw new Error('--runs and --seconds must be positive whole numbers');
  const starts = {
    'default group': () => group('default', cleanUps),
    'strict cluster': () => cluster('strict', cleanUps),
    'standard cluster': () => cluster('standard', cleanUps),
    'tuned group': () => group('tuned', cleanUps),
  };
  const turns = [];
  for (const [name, start] of Object.entries(starts)) {
    print(`Starting and warming up the ${name}`);
    const contender = await start();
    await prepare((await contender.servers())[0], TABLE_SIZE);
    await measureThroughput(contender, loadOf('oltp_write_only', 32, seconds));
    const turn = { name, contender, resume: await contender.suspend() };
    turns.push(turn);
    // A suspended cluster could not be stopped.
    if (CLUSTERS.includes(name)) cleanUps.push(() => turn.resume());
  }
  for (const measure of values['no-outages'] ? [measureRates] : [measureRates, measureOutages])
    for (let round = 0; round < runs; round += 1)
      for (const turn of round % 2 === 0 ? turns : turns.toReversed()) {
        await turn.resume();
        await measure(turn.name, turn.contender);
        turn.resume = await turn.contender.suspend();
      }
  printSummary();
});
