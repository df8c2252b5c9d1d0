// Failover time and throughput under sustained writes. See README.md.
import { mkdir, writeFile } from 'node:fs/promises';
import { availableParallelism, cpus, loadavg } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Profile } from '../../test/support/cluster/profile.ts';
import { CheckedWriter } from './checked-writer.ts';
import { measureFailover } from './failover.ts';
import {
  type CleanUps,
  type Product,
  REPOSITORY,
  runAndCleanUp,
  type Subject,
  signalAll,
  startBare,
  startProduct,
  waitUntilApplied,
} from './subjects.ts';
import { type Load, prepare, THREADS } from './sysbench.ts';
import { measureThroughput } from './throughput.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    workload: { type: 'string', default: Object.keys(THREADS).join(',') },
    seconds: { type: 'string' },
    runs: { type: 'string' },
    'old-primary': { type: 'string', default: 'alternate' },
    'table-size': { type: 'string', default: '100000' },
    threads: { type: 'string' },
    rate: { type: 'string', default: '0' },
    'no-flow-control': { type: 'boolean', default: false },
    'bare-setting': { type: 'string', multiple: true, default: [] },
    json: { type: 'string' },
  },
});

function oneOf(name: string, value: string | undefined, allowed: readonly string[]): string {
  if (allowed.includes(value)) return value;
  process.stderr.write(`${name} must be one of: ${allowed.join(', ')}\n`);
  process.exit(2);
}

function whole(name: string, text: string, least = 1): number {
  if (/^\d+$/.test(text) && Number(text) >= least) return Number(text);
  process.stderr.write(`--${name} must be a whole number of at least ${least}\n`);
  process.exit(2);
}

const kind = oneOf('The benchmark', positionals[0], ['failover', 'throughput']);
const workloads = values.workload
  .split(',')
  .map((it) => oneOf('--workload', it, Object.keys(THREADS)));
const ways = ['returns', 'stays-down', 'alternate'];
const oldPrimary = oneOf('--old-primary', values['old-primary'], ways);
const seconds = whole('seconds', values.seconds ?? (kind === 'failover' ? '90' : '15'));
const runs = whole('runs', values.runs ?? (kind === 'failover' ? '5' : '2'));
const tableSize = whole('table-size', values['table-size']);
const rate = whole('rate', values.rate, 0);
const threads = values.threads === undefined ? undefined : whole('threads', values.threads);
const flowControl = !values['no-flow-control'];
const changes = flowControl ? {} : { 'ha.flowControl.enabled': false };
const profile = new Profile();
const isProduction = profile.settings === 'production';
const file =
  values.json ??
  join(REPOSITORY, `bench/results/load/${kind}${isProduction ? '-production' : ''}.json`);

const print = (text: string): void => void process.stdout.write(`${text}\n`);
const results = {
  startedAt: new Date().toISOString(),
  machine: { cores: availableParallelism(), cpu: cpus()[0]?.model, loadBefore: loadavg()[0] },
  profile: String(profile),
  options: { seconds, tableSize, threads, rate, flowControl, bareSettings: values['bare-setting'] },
  runs: [],
};

async function save(result: object): Promise<void> {
  results.runs.push(result);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, `${JSON.stringify(results, null, 2)}\n`);
}

/** The workloads take turns, so that a benchmark that is cut short has results for each. */
function* loads(): Generator<[Load, number]> {
  for (let round = 0; round < runs; round += 1)
    for (const workload of workloads)
      yield [{ workload, seconds, tableSize, threads, rate }, round];
}

async function failovers(product: Product): Promise<void> {
  const writer = new CheckedWriter(product.endpoint);
  await writer.createTable();
  for (const [load, round] of loads()) {
    const returns = oldPrimary === 'alternate' ? round % 2 === 1 : oldPrimary === 'returns';
    // A crash within a minute of a failover would wait for `failover.delay`.
    if (isProduction && results.runs.length > 0) await product.switchover();
    const { samples, ...it } = await measureFailover(product, writer, { load, returns });
    const throttledShare = samples.filter(({ throttled }) => throttled).length / samples.length;
    const estimatesMs = samples.map(({ fastestMs, slowestMs }) => `${fastestMs}-${slowestMs}`);
    await save({ ...it, throttledShare, estimatesMs: estimatesMs.join(' ') });
    print(
      `${it.workload}, old primary ${it.oldPrimary}: outage ${it.outageMs} ms ` +
        `(${it.sinceKillMs} ms after the kill), reported ${it.reportedMs} ms, ` +
        `estimated ${it.estimated?.fastestMs}-${it.estimated?.slowestMs} ms, ` +
        `${it.epochs} epoch(s), throttled ${Math.round(100 * throttledShare)} % of the time, ` +
        `${it.missingRows} of ${it.acknowledgedRows} acknowledged rows missing`,
    );
    if (it.missingRows > 0) throw new Error('acknowledged rows are missing');
  }
}

/** The agents and the local runtime must not take processor time from the subject that is measured. */
async function whileStopped<T>(others: readonly Subject[], work: () => Promise<T>): Promise<T> {
  const pids = others.flatMap((it) => it.pids?.() ?? []);
  signalAll(pids, 'SIGSTOP');
  try {
    return await work();
  } finally {
    signalAll(pids, 'SIGCONT');
    // Leases and replication connections have timed out meanwhile.
    await sleep(4_000);
    // That can cause a failover, which must end before the next measurement.
    for (const subject of others) await subject.servers();
  }
}

async function withTables<T extends Subject>(subject: T): Promise<T> {
  await prepare((await subject.servers())[0], tableSize);
  await waitUntilApplied(await subject.servers());
  return subject;
}

async function throughput(cleanUps: CleanUps): Promise<void> {
  const start = async (durability: string) =>
    await withTables(await startProduct({ ...changes, 'ha.durability': durability }, cleanUps));
  const subjects = {
    bare: await withTables(await startBare(values['bare-setting'], cleanUps)),
    cluster: await start('standard'),
    ...(isProduction && { strict: await start('strict') }),
  };
  for (const [load, round] of loads()) {
    const measured = {};
    const turns = Object.entries(subjects);
    for (const [name, subject] of round % 2 === 0 ? turns : turns.toReversed()) {
      const others = Object.values(subjects).filter((it) => it !== subject);
      measured[name] = await whileStopped(others, () => measureThroughput(subject, load));
    }
    const ratio = measured.cluster.sustainedPerSecond / measured.bare.sustainedPerSecond;
    await save({ workload: load.workload, ratio, ...measured });
    print(`${load.workload}: ${Math.round(100 * ratio)} % of the bare servers`);
    for (const [name, it] of Object.entries(measured)) {
      const cpu = Object.entries(it.cpuUsPerTransaction).map(([of, us]) => `${of} ${us}`);
      print(
        `  ${name}: ${it.sustainedPerSecond}/s, applied ${it.drainMs} ms after the load; ` +
          `CPU µs per transaction: ${cpu.join(', ')}`,
      );
    }
  }
}

async function benchmark(cleanUps: CleanUps): Promise<void> {
  print('Starting the servers and loading the tables');
  if (kind === 'throughput') await throughput(cleanUps);
  else await failovers(await withTables(await startProduct(changes, cleanUps)));
  print(`Saved in ${file}`);
}

await runAndCleanUp(benchmark);
