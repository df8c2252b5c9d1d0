/** Runs one scenario from a healthy cluster with dirty buffer pools, and checks what happened. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isExpectedKill, unexpectedEvents } from '../../test/chaos/agent-log.ts';
import { type Cluster, MEMBERS } from './cluster.ts';
import { Observer } from './observer.ts';
import { megabytes, say, seconds } from './output.ts';
import { phasesOf } from './phases.ts';
import { SCENARIOS, type Scene } from './scenarios.ts';
import { reclaimSpace, Workload } from './workload.ts';

/** The load runs this long before the scenario. */
const STEADY_MS = 10_000;

export interface Setup extends Pick<Scene, 'cluster' | 'network' | 'dataBytes'> {
  readonly poolMiB: number;
  readonly diskRate: number;
  readonly pageRate: number;
}

export interface Result {
  readonly scenario: string;
  readonly failures: string[];
  readonly figures: Record<string, unknown>;
  phases: ReturnType<typeof phasesOf>;
  samples?: Observer['members'];
}

async function healthy(cluster: Cluster): Promise<void> {
  await cluster.until('all members are ready', async () => {
    const { members, conditions } = await cluster.status();
    const isIdle = conditions.some((it) => it.type === 'Reconciling' && it.status === 'False');
    return isIdle && members.every(({ state }) => state === 'primary' || state === 'following');
  });
}

async function caughtUp({ cluster, observer }: Scene): Promise<void> {
  const sinceMs = Date.now();
  await cluster.until('all members have caught up', () =>
    Object.values(observer.members).every(({ server }) =>
      server.some(({ atMs, hasCaughtUp }) => atMs > sinceMs && hasCaughtUp),
    ),
  );
  await healthy(cluster);
}

function checkPools({ observer }: Scene, poolMiB: number, result: Result): void {
  const pools = MEMBERS.map((name) => observer.members[name].server.at(-1));
  const poolMB = pools.map(({ poolBytes }) => megabytes(poolBytes));
  const dirtyMB = pools.map(({ dirtyBytes }) => megabytes(dirtyBytes));
  Object.assign(result.figures, { poolMB, dirtyMB });
  say(`The buffer pools hold ${poolMB.join(', ')} MB, of which ${dirtyMB.join(', ')} MB are dirty`);
  const size = megabytes(poolMiB * 2 ** 20);
  if (Math.min(...poolMB) < 0.9 * size || Math.min(...dirtyMB) < 0.5 * size)
    result.failures.push('A buffer pool was less than 90% full or 50% dirty before the scenario');
}

async function checkEvents(scene: Scene, sinceMs: number, result: Result): Promise<void> {
  const { cluster, observer, expected, primary } = scene;
  const [{ failovers }] = await cluster.runtime.views();
  const epochs = failovers.filter(({ noticedAtMs }) => noticedAtMs >= sinceMs);
  result.figures.epochs = epochs.map(({ kind, cause, to }) => `${kind} to ${to}: ${cause}`);
  const planned = expected[primary]?.event === 'crashed' ? 1 : 0;
  for (const { epoch, cause } of epochs.filter(({ kind }) => kind === 'failover').slice(planned))
    result.failures.push(`Unplanned failover in epoch ${epoch}: ${cause}`);
  for (const name of MEMBERS) {
    result.failures.push(...unexpectedEvents(name, cluster.log(name, sinceMs), expected[name]));
    await observer.countKills(name).catch((error) => result.failures.push(`${name}: ${error}`));
    for (const reason of observer.members[name].kills)
      if (!isExpectedKill(reason, expected[name]))
        result.failures.push(`${name}: radondb_mysqld_kills_total counts ${reason}`);
  }
}

async function play(scene: Scene, poolMiB: number, result: Result): Promise<void> {
  const { cluster, workload, observer, expected } = scene;
  await sleep(STEADY_MS);
  await caughtUp(scene);
  checkPools(scene, poolMiB, result);
  result.figures.stallBeforeSeconds = seconds(workload.prober.measure().longestStallMs);
  const beganMs = Date.now();
  try {
    await SCENARIOS[result.scenario](scene);
    await caughtUp(scene);
  } finally {
    result.figures.outageSeconds = seconds(workload.prober.measure().longestStallMs);
    result.figures.totalSeconds = seconds(Date.now() - beganMs);
    result.phases = MEMBERS.flatMap((name) =>
      phasesOf(name, {
        log: cluster.log(name, beganMs),
        samples: observer.members[name],
        hasCrashed: expected[name]?.event === 'crashed',
        beganMs,
      }),
    ).toSorted((a, b) => a.at - b.at);
  }
}

export async function measure(scenario: string, setup: Setup): Promise<Result> {
  const { cluster, network, poolMiB, diskRate, pageRate } = setup;
  const result: Result = { scenario, failures: [], figures: {}, phases: [] };
  const fail = (error: Error): void => {
    say(`FAILED: ${error.message}`);
    result.failures.push(error.message);
  };
  const workload = new Workload(cluster, poolMiB);
  try {
    say(`${scenario}: filling the buffer pools`);
    await healthy(cluster);
    await reclaimSpace(cluster);
    await workload.fillPools();
    const sinceMs = Date.now();
    const { primary } = await cluster.status();
    await workload.dirtyPools();
    cluster.limit(diskRate);
    await workload.setFlushing('DEFAULT');
    workload.start(pageRate);
    const observer = new Observer(cluster, workload);
    const replicas = MEMBERS.filter((name) => name !== primary);
    const scene: Scene = { ...setup, workload, observer, primary, replicas, expected: {} };
    await play(scene, poolMiB, result).catch(fail);
    await checkEvents(scene, sinceMs, result).catch(fail);
    await observer.stop();
    result.samples = observer.members;
  } catch (error) {
    fail(error);
  }
  cluster.limit(0);
  await network.mend();
  for (const name of MEMBERS) cluster.powerOn(name);
  await workload.stop();
  result.figures.verifiedWrites = await healthy(cluster)
    .then(() => workload.verify())
    .catch(fail);
  return result;
}
