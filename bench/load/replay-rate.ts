/** Compares the rate of a replay with the rate at which a three-member cluster wrote it. */

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { containsGtids, parseGtidSet } from '@radondb/api/gtid';
import { readPlan, withRestoredData } from '@radondb/backup/restore';
import { VolumeStore } from '../../lib/backup/src/store/volume-store.ts';
import { radondbProgram } from '../../test/chaos/local-cluster.ts';
import {
  findRealMysqld,
  NEVER,
  openMysqldSandbox,
} from '../../test/support/mysql/mysqld-sandbox.ts';
import {
  type CleanUps,
  cpuMsOf,
  query,
  REPOSITORY,
  runAndCleanUp,
  signalAll,
  startProduct,
} from './subjects.ts';
import { prepare } from './sysbench.ts';
import { measureThroughput } from './throughput.ts';

const text = (fallback: string) => ({ type: 'string', default: fallback }) as const;
const { values } = parseArgs({
  options: {
    workload: text('oltp_insert'),
    seconds: text('120'),
    runs: text('5'),
    'table-size': text('100000'),
    'memory-mib': text('768'),
  },
});
const load = {
  workload: values.workload,
  seconds: Number(values.seconds),
  tableSize: Number(values['table-size']),
  rate: 0,
};
const COUNT = `SELECT ${[1, 2, 3, 4].map((it) => `(SELECT COUNT(*) FROM sbtest.sbtest${it})`).join(' + ')} AS n`;

/** Takes a backup, runs the load, and suspends the cluster once everything is archived. */
async function write(cleanUps: CleanUps) {
  process.env['RADONDB_LOCAL_BACKUPS'] = 'manual';
  const product = await startProduct({}, cleanUps);
  await prepare((await product.servers())[0], load.tableSize);
  const [dataFolder] = (await product.status()).members[0].local.dataDir.split('/clusters/');
  const PATH = `${dirname(process.execPath)}:${process.env['PATH']}`;
  const env = { ...process.env, RADONDB_DATA: dataFolder, PATH };
  const backUp = ['backup', 'create', 'demo', '--no-verify'];
  await promisify(execFile)(radondbProgram(REPOSITORY), backUp, { env });
  const written = await measureThroughput(product, load);
  const [primary] = await product.servers();
  const [{ gtids }] = await query(primary, 'SELECT @@GLOBAL.gtid_executed AS gtids');
  const [{ n: rows }] = await query(primary, COUNT);
  const store = new VolumeStore(join(dataFolder, 'backups'), '');
  const [namespace] = await store.folders('');
  for (const endsAt = Date.now() + 60_000; Date.now() < endsAt; await sleep(500)) {
    const plan = await readPlan(store, { namespace, name: 'demo' }, { kind: 'archive-end' });
    const archived = parseGtidSet([plan.backup.gtids, ...plan.spans.map((it) => it.gtids)].join());
    if (!containsGtids(archived, parseGtidSet(gtids))) continue;
    signalAll(product.pids(), 'SIGSTOP');
    // A merge may have replaced segments since.
    return {
      written,
      rows: Number(rows),
      store,
      plan: await readPlan(store, { namespace, name: 'demo' }, { kind: 'archive-end' }),
    };
  }
  throw new Error('The archive does not catch up');
}

/** The time runs from the start of the server until the last transaction has been applied. */
async function replay({ store, plan, rows }, mysqld) {
  const directory = await mkdtemp(join(tmpdir(), 'radondb-replay-'));
  const folder = join(directory, 'data');
  let beganAtMs: number | undefined;
  const options = {
    place: { directory, mysqld, serverArgs: mysqld.serverArgs },
    folder,
    signal: NEVER,
    serverMemory: async () => Number(values['memory-mib']) * 2 ** 20,
    report: ({ phase }) => {
      if (phase === 'Replaying') beganAtMs ??= performance.now();
    },
  };
  try {
    return await withRestoredData(store, plan, options, async ({ session, transactions }) => {
      const seconds = (performance.now() - beganAtMs) / 1_000;
      const cpuMs = cpuMsOf([Number(readFileSync(join(folder, 'mysqld.pid'), 'utf8'))]);
      const [{ n }] = await session.rows(COUNT);
      if (Number(n) !== rows) throw new Error(`The replay has ${n} rows instead of ${rows}`);
      return {
        seconds,
        perSecond: Math.round(transactions / seconds),
        cpuUsPerTransaction: Math.round((1_000 * cpuMs) / transactions),
      };
    });
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

await runAndCleanUp(async (cleanUps) => {
  const found = await findRealMysqld();
  if ('reason' in found) throw new Error(found.reason);
  const sandbox = await openMysqldSandbox(found.installation);
  cleanUps.push(() => sandbox.close());
  const { mysqld } = (await sandbox.member('replay')).config;
  const source = await write(cleanUps);
  const replays = [];
  for (let run = 0; run < Number(values.runs); run += 1) replays.push(await replay(source, mysqld));
  const ratios = replays
    .map(({ perSecond }) => Number((perSecond / source.written.sustainedPerSecond).toFixed(2)))
    .toSorted((a, b) => a - b);
  const result = {
    load,
    written: source.written,
    replays,
    ratios,
    median: ratios[ratios.length >> 1],
  };
  process.stdout.write(`${JSON.stringify(result, null, 2)}\n`);
});
