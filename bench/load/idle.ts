// The CPU time of idle agents, beside that of a release. See README.md.
import { readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { availableParallelism, cpus, loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { processesOf } from '../../test/chaos/process-check.ts';
import { LAST_RELEASE, releasedRoot } from '../../test/compatibility/released.ts';
import { DemoCluster } from '../../test/support/cluster/radondb-command.ts';
import { type CleanUps, cpuMsOf, REPOSITORY, runAndCleanUp, signalAll } from './subjects.ts';

const { values } = parseArgs({
  options: {
    release: { type: 'string', default: LAST_RELEASE },
    pairs: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '12' },
    json: { type: 'string', default: join(REPOSITORY, 'bench/results/load/idle.json') },
  },
});
/** V8 compiles most of the periodic code in this time. */
const WARM_UP_MS = 45_000;
/** A resumed cluster reconnects, and moves raft leadership back to the primary. */
const SETTLE_MS = 6_000;
/** After a status request, the local runtime polls the members at its full rate for a while. */
const UNWATCHED_MS = 4_000;

const print = (text: string): void => void process.stdout.write(`${text}\n`);
const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
const pidsOf = (demo: DemoCluster): number[] => processesOf(demo.data).map(({ pid }) => pid);

async function start(root: string, cleanUps: CleanUps): Promise<DemoCluster> {
  print(`Starting a cluster from ${root}`);
  const demo = new DemoCluster();
  const { main } = demo;
  cleanUps.push(async () => {
    signalAll(pidsOf(demo), 'SIGCONT');
    await demo.close();
  });
  demo.main = join(root, 'cli/src/main.ts');
  await demo.ok('up', '--detach', '-f', join(root, 'manifests/samples/cluster.yaml'));
  demo.main = main;
  return demo;
}

function wakeUpsOf(pid: number): number {
  const statuses = readdirSync(`/proc/${pid}/task`).map((thread) =>
    readFileSync(`/proc/${pid}/task/${thread}/status`, 'utf8'),
  );
  return sum(statuses.map((it) => Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(it)[1])));
}

/** Resumes the cluster for one measurement. The results are millicores, and wake-ups per second. */
async function measure(demo: DemoCluster): Promise<Record<string, number>> {
  signalAll(pidsOf(demo), 'SIGCONT');
  await sleep(SETTLE_MS);
  await demo.whole();
  const { members, primary, epoch } = await demo.status();
  const agents = members.map(({ local }) => local.agentPid);
  const mysqlds = members.map(({ local }) => local.mysqldPid);
  const others = pidsOf(demo).filter((pid) => ![...agents, ...mysqlds].includes(pid));
  const read = (): Record<string, number> => ({
    agent: cpuMsOf(agents) / agents.length,
    primaryAgent: cpuMsOf([members.find(({ name }) => name === primary).local.agentPid]),
    agentWakeUps: sum(agents.map(wakeUpsOf)) / agents.length,
    mysqld: cpuMsOf(mysqlds) / mysqlds.length,
    others: cpuMsOf(others),
  });
  await sleep(UNWATCHED_MS);
  const [before, beganAtMs] = [read(), performance.now()];
  await sleep(Number(values.seconds) * 1_000);
  const [after, seconds] = [read(), (performance.now() - beganAtMs) / 1_000];
  if ((await demo.status()).epoch !== epoch) throw new Error('the idle cluster has failed over');
  signalAll(pidsOf(demo), 'SIGSTOP');
  const rate = (key: string): number => Number(((after[key] - before[key]) / seconds).toFixed(1));
  return Object.fromEntries(Object.keys(after).map((key) => [key, rate(key)]));
}

await runAndCleanUp(async (cleanUps) => {
  for (const name of ['pairs', 'seconds'])
    if (!/^[1-9]\d*$/.test(values[name])) throw new Error(`--${name} must be a positive integer`);
  const machine = { cores: availableParallelism(), cpu: cpus()[0]?.model, load: loadavg()[0] };
  const clusters = {
    release: await start(await releasedRoot(values.release), cleanUps),
    current: await start(REPOSITORY, cleanUps),
  };
  print(`Warming up for ${WARM_UP_MS / 1_000} s`);
  await sleep(WARM_UP_MS);
  for (const demo of Object.values(clusters)) signalAll(pidsOf(demo), 'SIGSTOP');
  const pairs: Record<string, Record<string, number>>[] = [];
  while (pairs.length < Number(values.pairs)) {
    const pair = {};
    for (const name of pairs.length % 2 === 0 ? ['release', 'current'] : ['current', 'release']) {
      pair[name] = await measure(clusters[name]);
      print(`${name}: ${JSON.stringify(pair[name])}`);
    }
    pairs.push(pair);
  }
  const total = (name: string): number => sum(pairs.map((pair) => pair[name].agent));
  const ratio = Number((total('current') / total('release')).toFixed(3));
  print(`An idle agent needs ${ratio} times the CPU time of ${values.release.slice(0, 8)}`);
  const { settings } = clusters.current.profile;
  const results = { machine, release: values.release, settings, ratio, pairs };
  await writeFile(values.json, `${JSON.stringify(results, null, 2)}\n`);
});
