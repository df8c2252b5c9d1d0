// The cost of the audit log, and a flood of the slow log. See README.md.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { kubectlOf } from '../../test/support/cluster/demo-kubectl.ts';
import { applySpec } from '../../test/support/cluster/find-in-logs.ts';
import { DemoCluster } from '../../test/support/cluster/radondb-command.ts';
import { query, REPOSITORY } from './subjects.ts';
import { prepare, run } from './sysbench.ts';

const { values } = parseArgs({
  options: {
    pairs: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '3' },
    'flood-seconds': { type: 'string', default: '120' },
  },
});
const LOAD = { tableSize: 10_000, rate: 0, threads: 16, seconds: Number(values.seconds) };
const WORKLOADS = ['oltp_read_write', 'oltp_point_select'];
const print = (text: string): void => void process.stdout.write(`${text}\n`);
const demo = new DemoCluster({}, { durability: 'standard' });

/** Transactions per second, with the audit log off and on in alternating order. */
async function auditCost(login, kubectl) {
  const pairs = WORKLOADS.map((workload) => ({ workload, off: [], on: [] }));
  for (let round = 0; round < Number(values.pairs); round += 1)
    for (const state of round % 2 === 0 ? ['off', 'on'] : ['on', 'off']) {
      await applySpec({ kubectl }, { logs: { slow: null, audit: { enabled: state === 'on' } } });
      for (const it of pairs) {
        const transactions = await run(login, { ...LOAD, workload: it.workload });
        it[state].push(Math.round(transactions / LOAD.seconds));
        print(`${it.workload}, audit ${state}: ${it[state].at(-1)} transactions/s`);
      }
    }
  return pairs;
}

async function flood(login, kubectl) {
  await applySpec({ kubectl }, { logs: { slow: { enabled: true, threshold: '0s' } } });
  const before = await demo.status();
  const { local } = await demo.member(before.primary);
  const seconds = Number(values['flood-seconds']);
  const peak = { logBytes: 0, workerKib: 0 };
  const sampler = setInterval(() => {
    const logs = join(local.dataDir, 'logs');
    const files = readdirSync(logs).map((name) => join(logs, name));
    const sizes = [...files, join(local.dataDir, 'mysql/mysql/slow_log.CSV')].map(
      (file) => statSync(file, { throwIfNoEntry: false })?.size ?? 0,
    );
    peak.logBytes = Math.max(
      peak.logBytes,
      sizes.reduce((sum, size) => sum + size),
    );
  }, 500);
  const load = { ...LOAD, workload: 'oltp_read_write', threads: 32, seconds };
  const transactions = await run(login, load).finally(() => clearInterval(sampler));
  await sleep(1_000);
  const [host] = local.mysqlAddress.split(':');
  const metrics = await (await fetch(`http://${host}:9104/metrics`)).text();
  const series = metrics.split('\n').filter((it) => /^radondb_(log_rec|task_fail|.*loop)/.test(it));
  const children = readFileSync(`/proc/${local.agentPid}/task/${local.agentPid}/children`, 'utf8');
  const read = (pid: string, file: string) => readFileSync(`/proc/${pid}/${file}`, 'utf8');
  const worker = children
    .trim()
    .split(' ')
    .find((pid) => read(pid, 'cmdline').includes('query-logs'));
  peak.workerKib = Number(/RssAnon:\s+(\d+)/.exec(read(worker, 'status'))?.[1]);
  const after = await demo.status();
  const [from, to] = [before, after].map(({ primary, epoch }) => ({ primary, epoch }));
  return { seconds, perSecond: Math.round(transactions / seconds), from, to, ...peak, series };
}

try {
  const results = {
    startedAt: new Date().toISOString(),
    cpu: cpus()[0]?.model,
    load: loadavg()[0],
  };
  const save = (more: object): void => {
    const text = `${JSON.stringify(Object.assign(results, more), null, 2)}\n`;
    writeFileSync(join(REPOSITORY, 'bench/results/load/logs.json'), text);
    print(JSON.stringify(more));
  };
  print('Starting the cluster and loading the tables');
  await demo.ok('up', '--detach', '--timeout', '220s');
  await demo.whole();
  const { user, password } = JSON.parse(await demo.ok('credentials', 'demo', '--format', 'json'));
  const { local } = await demo.member((await demo.status()).primary);
  const [host, port] = local.mysqlAddress.split(':');
  const login = { host, port: Number(port), user, password, database: 'sbtest' };
  await query({ ...login, database: '' }, 'CREATE DATABASE sbtest');
  await prepare(login, LOAD.tableSize);
  await run(login, { ...LOAD, workload: WORKLOADS[0] });
  const kubectl = await kubectlOf(demo);
  const flooded = await flood(login, kubectl);
  save({ flood: flooded });
  assert.deepEqual(flooded.to, flooded.from, 'the flood caused a failover');
  save({ audit: await auditCost(login, kubectl) });
} catch (error) {
  print((await demo.run('explain', 'demo')).out);
  print((await demo.run('logs', 'demo', '--type', 'agent')).out);
  throw error;
} finally {
  await demo.close();
}
