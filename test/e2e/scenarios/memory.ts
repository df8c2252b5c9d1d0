/** Queries that need more memory than the production sample has, with and without the guard. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { MEMBER_PORTS } from '@radondb/api';
import { untilTrue } from '../../nodes/cluster.ts';
import { isV2, memoryUse } from '../../nodes/control-groups.ts';
import { Profile } from '../../support/cluster/profile.ts';
import { createConnection } from '../../support/mysql/mysql2.ts';
import {
  groupConcat,
  jsonAggregate,
  LITERAL,
  outcomeOf,
  WIDE_TABLE,
} from '../../support/workloads/large-queries.ts';
import type { MemberPod } from '../deployed-cluster.ts';
import { processesOf } from '../pod-processes.ts';
import type { Scenario, Stage } from '../scenario.ts';

const PLUGIN = fileURLToPath(new URL('../../../cli/src/kubectl.ts', import.meta.url));
const THREE_AGGREGATES = Array.from({ length: 3 }, () => jsonAggregate(2_500_000));

export const MEMORY_SCENARIOS: readonly Scenario[] = [
  {
    name: 'queries exhaust the memory',
    cluster: {
      quota: ['pods=10'],
      spec: new Profile({ settings: 'production', lacksProxy: true }).spec(),
    },
    act: async (stage) => {
      const { mysql, primary, say } = stage;
      say(`the nodes use cgroup ${isV2() ? 'v2' : 'v1'}`);
      for (const sql of WIDE_TABLE) assert.deepEqual(await run(stage, primary, [sql]), ['ok']);
      await withGuard(stage);
      await mysql.patch({ ha: { memoryGuard: false } });
      await mysql.kubectl(['wait', `myc/${mysql.name}`, '--for=condition=ConfigApplied']);
      await withoutGuard(stage, 'container');
      // With cgroup v2, Kubernetes has the kernel kill all processes of the container.
      if (!isV2()) await withoutGuard(stage, 'mysqld');
      await otherCrash(stage);
    },
  },
];

async function withGuard(stage: Stage): Promise<void> {
  const { mysql, primary, replica, say } = stage;
  const { epoch } = await statusOf(stage);
  for (const [what, pod, queries, expected] of [
    ['three JSON aggregates', primary, THREE_AGGREGATES, 'closed'],
    ['the same again', primary, THREE_AGGREGATES, 'closed'],
    ['GROUP_CONCAT', primary, [groupConcat(4_000_000)], 'closed'],
    ['an aggregate that fits', primary, [jsonAggregate(200_000)], 'ok'],
    ['an aggregate on a replica', replica, [jsonAggregate(2_500_000)], 'closed'],
  ] as const) {
    const groups = readFileSync(`/proc/${processesOf(pod.containerId).agent}/cgroup`, 'utf8');
    let peak = 0;
    const timer = setInterval(() => (peak = Math.max(peak, memoryUse(groups).used)), 50);
    const outcomes = await run(stage, pod, queries).finally(() => clearInterval(timer));
    say(`${what}: ${outcomes.join(', ')}; at most ${Math.round(peak / 2 ** 20)} MiB were in use`);
    assert.deepEqual(new Set(outcomes), new Set([expected]));
    assert.equal(memoryUse(groups).kills, 0);
  }
  assert.equal((await statusOf(stage)).epoch, epoch, 'no failover');
  const metrics = await fetch(`http://${primary.ip}:${MEMBER_PORTS.metrics}/metrics`);
  assert.match(await metrics.text(), /^radondb_sessions_closed_total.*"MemoryLimit".* 7$/m);
  const log = await mysql.kubectl(['logs', primary.name]);
  assert.match(log, /GROUP_CONCAT.*closed a session that was about to exhaust the memory/);
  const event = await untilEvent(stage, /connection \d+ of app .*JSON_ARRAYAGG.*\(MemoryLimit\)/);
  assert.ok(!`${log}${event}`.includes(LITERAL));
}

async function withoutGuard(stage: Stage, killed: 'mysqld' | 'container'): Promise<void> {
  const pod = await primaryOf(stage);
  if (killed === 'container') stage.mustGo(pod.containerId);
  if (killed === 'container' && !isV2()) {
    // The kernel then chooses the agent, and the container ends with its first process.
    const { agent, mysqld } = processesOf(pod.containerId);
    writeFileSync(`/proc/${agent}/oom_score_adj`, '1000');
    writeFileSync(`/proc/${mysqld}/oom_score_adj`, '0');
  }
  await run(stage, pod, THREE_AGGREGATES);
  await untilEvent(stage, new RegExp(`${pod.name} ran out of memory .* killed its ${killed}`));
  await stage.whole();
  await primaryOf(stage);
  const cause = new RegExp(`\\(${pod.name} ran out of memory\\)`);
  const explained = await plugin(stage, 'explain');
  assert.match(explained, cause);
  assert.match(explained, /ran out of memory, and the kernel killed its/);
  const status = await plugin(stage, 'status');
  assert.match(status, new RegExp(`OutOfMemory: ${pod.name} ran out of memory`));
  assert.match(status, cause);
  stage.say((await statusOf(stage)).lastFailover.cause);
}

async function otherCrash(stage: Stage): Promise<void> {
  const pod = await primaryOf(stage);
  const { epoch, oomKills } = await statusOf(stage);
  process.kill(processesOf(pod.containerId).mysqld, 'SIGKILL');
  await untilTrue('a failover', stage.signal, async () => (await statusOf(stage)).epoch > epoch);
  await stage.whole();
  const status = await statusOf(stage);
  assert.deepEqual(status.oomKills, oomKills);
  assert.doesNotMatch(status.failovers[0].cause, /memory/);
}

/** Runs the queries at once, each in its own session. */
async function run({ mysql }: Stage, pod: MemberPod, queries: readonly string[]) {
  const login = { ...(await mysql.credentials()), ssl: { ca: await mysql.caBundle() } };
  return await Promise.all(
    queries.map(async (sql) => {
      const session = await createConnection({ ...login, host: pod.ip, database: 'app' });
      session.on('error', () => {});
      return await outcomeOf(session.query(sql)).finally(() => session.destroy());
    }),
  );
}

async function statusOf({ mysql }: Stage) {
  return JSON.parse(await mysql.kubectl(['get', 'myc', mysql.name, '-o', 'json'])).status;
}

/** Waits until the cluster is Ready. */
async function primaryOf(stage: Stage): Promise<MemberPod> {
  const { mysql } = stage;
  await mysql.kubectl(['wait', `myc/${mysql.name}`, '--for=condition=Ready']);
  const { primary } = await statusOf(stage);
  return (await mysql.pods()).find(({ name }) => name === primary);
}

async function untilEvent({ mysql, signal, say }: Stage, note: RegExp): Promise<string> {
  let found = '';
  await untilTrue(`the event ${note.source}`, signal, async () => {
    found = note.exec(await mysql.kubectl(['get', 'events']))?.[0] ?? '';
    return found !== '';
  });
  say(`event: ${found}`);
  return found;
}

async function plugin({ nodes, mysql, signal }: Stage, command: string): Promise<string> {
  const place = ['--kubeconfig', nodes.controlPlane.kubeconfig, '-n', mysql.namespace];
  const args = ['--conditions=@radondb/source', PLUGIN, command, mysql.name, ...place];
  return (await promisify(execFile)(process.execPath, args, { signal })).stdout;
}
