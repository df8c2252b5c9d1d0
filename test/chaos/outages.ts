/** `npm run outages`: short outages between the members, and the sessions that they cost. See README.md. */
import { mkdtemp, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { MEMBER_PORTS } from '@radondb/api';
import { waysBetween } from './inject-network.ts';
import { addressOf } from './injection.ts';
import { LocalCluster, radondbProgram } from './local-cluster.ts';
import { writeManifest } from './manifest.ts';
import { enterOwnNetwork, isInOwnNetwork, LoopbackNetwork } from './network.ts';
import { connect, openTransactions } from './open-transactions.ts';
import type { ClusterView, MemberView, Target } from './ports.ts';

const REPOSITORY = resolve(import.meta.dirname, '../..');
const [SHORTEST_MS, LONGEST_MS] = [300, 5_000];
const KINDS = ['isolate-primary', 'isolate-all', 'sigstop-replica-agents'];

const { values } = parseArgs({
  options: { outages: { type: 'string', default: '100' }, delay: { type: 'string' } },
});
const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function whole(cluster: LocalCluster): Promise<ClusterView> {
  for (const until = Date.now() + 120_000; Date.now() < until; await sleep(100)) {
    const view = await cluster.view();
    const states = view.members.map(({ state }) => state).toSorted();
    if (states.join() === 'following,following,primary') return view;
  }
  throw new Error('the members did not recover within two minutes');
}

/** Returns what ends the outage. */
async function begin(cluster: LocalCluster, kind: string, view: ClusterView) {
  const primary = view.members.find(({ name }) => name === view.primary) as MemberView;
  if (kind === 'sigstop-replica-agents') {
    const agents = view.members
      .filter((it) => it !== primary)
      .map(({ name, agentPid }): Target => ({ member: name, kind: 'agent', pid: agentPid ?? 0 }));
    cluster.send(agents, 'SIGSTOP');
    return () => cluster.send(agents, 'SIGCONT');
  }
  const { host } = addressOf(primary);
  const ways = waysBetween(view.members);
  await cluster.cut(ways.filter((it) => kind === 'isolate-all' || [it.from, it.to].includes(host)));
  return () => cluster.mend();
}

async function measure(cluster: LocalCluster, count: number): Promise<boolean> {
  const account = await cluster.credentials();
  const totals = new Map(KINDS.map((kind) => [kind, { outages: 0, failovers: 0, lost: 0 }]));
  let slowestMs = 0;
  for (let i = 0; i < count; i += 1) {
    const kind = KINDS[i % KINDS.length] as string;
    const ms = Math.round(SHORTEST_MS + ((LONGEST_MS - SHORTEST_MS) * i) / Math.max(1, count - 1));
    const view = await whole(cluster);
    const primary = view.members.find(({ name }) => name === view.primary) as MemberView;
    const direct = { ...account, ...addressOf(primary) };
    const finish = await openTransactions(
      [account, direct, { ...direct, port: MEMBER_PORTS.primaryProxy }],
      [{ ...direct, port: MEMBER_PORTS.replicasProxy }],
    );
    const end = await begin(cluster, kind, view);
    const endsAtMs = performance.now() + ms;
    const errors = await finish(sleep(ms).then(end));
    const resumedMs = Math.round(performance.now() - endsAtMs);
    // A failover can still follow, when a raft leader has been elected.
    await sleep(1_000);
    const session = await connect(account);
    await session.query('INSERT INTO outages.t VALUES ()');
    await session.end();
    const isFailover = (await whole(cluster)).epoch !== view.epoch;
    const total = totals.get(kind) as { outages: number; failovers: number; lost: number };
    total.outages += 1;
    if (isFailover) total.failovers += 1;
    else {
      total.lost += errors.length;
      slowestMs = Math.max(slowestMs, resumedMs);
    }
    const result = isFailover ? 'failover' : errors.join('; ') || `committed ${resumedMs} ms later`;
    print(`${i + 1}/${count} ${kind} for ${ms} ms: ${result}`);
  }
  for (const [kind, { outages, failovers, lost }] of totals)
    print(`${kind}: ${outages} outages, ${failovers} failovers, ${lost} sessions lost without one`);
  print(`The slowest commit returned ${slowestMs} ms after the end of its outage.`);
  return [...totals.values()].every((it) => it.lost === 0 && (!values.delay || it.failovers === 0));
}

if (!isInOwnNetwork()) enterOwnNetwork();
const folder = await realpath(await mkdtemp(join(tmpdir(), 'radondb-outages-')));
const cluster = new LocalCluster({
  program: radondbProgram(REPOSITORY),
  dataFolder: join(folder, 'data'),
  manifestFile: await writeManifest(REPOSITORY, folder, 3, values.delay),
  network: await LoopbackNetwork.open(join(folder, 'network')),
  logsFolder: join(tmpdir(), `radondb-outages-logs-${process.pid}`),
  ...{ keepData: false, distanceMs: 0, interposer: null },
});
const stopped = new Promise<never>((_, reject) => {
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => reject(new Error(signal)));
});
let hasPassed = false;
try {
  await cluster.start(AbortSignal.timeout(330_000));
  hasPassed = await Promise.race([measure(cluster, Number(values.outages)), stopped]);
} finally {
  await cluster.mend();
  if (!hasPassed) print(`Logs were saved:\n  ${(await cluster.saveLogs()).join('\n  ')}`);
  for (const problem of await cluster.stop()) print(problem);
  await rm(folder, { recursive: true, force: true });
}
process.exit(hasPassed ? 0 : 1);
