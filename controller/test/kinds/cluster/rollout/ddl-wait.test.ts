import assert from 'node:assert/strict';
import { test } from 'node:test';
import { POD_DISRUPTION_BUDGETS, STATEFUL_SETS } from '@radondb/kube/resources';
import { aRunningCluster, ask, operations, restarts } from '../support/a-running-cluster.ts';
import { pass, reporting, statusOf } from '../support/passing-time.ts';

const RUNNING = { connection: 7, seconds: 4, isReplay: false };
const REPLAY = { ...RUNNING, isReplay: true };
const NEEDS_RESTART = { mysql: { config: { table_open_cache: 2_000 } } };

async function aClusterWith(ddl) {
  const world = await aRunningCluster();
  reporting(world, ({ member }) => ({ ddl: ddl[member] }));
  return world;
}

const budgetOf = (world) => [
  world.get(POD_DISRUPTION_BUDGETS, 'demo').spec.maxUnavailable,
  statusOf(world).conditions.find(({ type }) => type === 'DisruptionAllowed')?.reason,
];

test('a rollout and evictions wait for hours of DDL, and then for its replay', async () => {
  const ddl = { 'demo-0': RUNNING };
  const world = await aClusterWith(ddl);
  world.spec(NEEDS_RESTART);
  await pass(world, 4, 3_600_000);
  assert.deepEqual([restarts(world), budgetOf(world)], [[], [0, 'DDLRunning']]);
  assert.match(JSON.stringify(statusOf(world)), /restart is waiting: connection 7 is running/);
  Object.assign(ddl, { 'demo-0': undefined, 'demo-2': REPLAY });
  await pass(world, 4, 3_600_000);
  assert.deepEqual([restarts(world), budgetOf(world)], [[], [0, 'DDLReplaying']]);
  ddl['demo-2'] = undefined;
  await pass(world, 20);
  assert.deepEqual([restarts(world).length, budgetOf(world)], [4, [1, undefined]]);
});

test('waitForDDL: false ends the wait, and restarts nothing by itself', async () => {
  const world = await aClusterWith({ 'demo-2': REPLAY });
  await pass(world, 2);
  world.spec({ ha: { waitForDDL: false } });
  await pass(world, 4);
  assert.deepEqual([restarts(world), budgetOf(world)], [[], [1, undefined]]);
  world.spec({ ...NEEDS_RESTART, ha: { waitForDDL: false } });
  await pass(world, 20);
  assert.equal(restarts(world).length, 4);
});

test('a requested switchover waits for a recent statement and its replay', async () => {
  const ddl = { 'demo-0': RUNNING };
  const world = await aClusterWith(ddl);
  ask(world, 'switchover', 'a timeout=5m');
  await pass(world, 3);
  Object.assign(ddl, { 'demo-0': undefined, 'demo-2': REPLAY });
  await pass(world, 3);
  assert.deepEqual(restarts(world), []);
  assert.match(operations(world)[0].message, /^Waiting until .* demo-2 is replaying/);
  ddl['demo-2'] = undefined;
  await pass(world, 3);
  assert.equal(operations(world)[0].state, 'Done');
});

test('during an old statement, the primary is asked at once, so that it can refuse', async () => {
  const world = await aClusterWith({ 'demo-0': { ...RUNNING, seconds: 11 } });
  ask(world, 'switchover', 'a timeout=5m');
  await pass(world, 2);
  assert.equal(restarts(world).length, 1);
});

test('hibernation waits for the statement, which could not commit without the replicas', async () => {
  const ddl = { 'demo-0': RUNNING };
  const world = await aClusterWith(ddl);
  world.spec({ replicas: 0 });
  for (const replicas of [3, 0]) {
    await pass(world, 3);
    assert.equal(world.get(STATEFUL_SETS, 'demo').spec.replicas, replicas);
    ddl['demo-0'] = undefined;
  }
});

test('replicas that are ready only as the read fallback allow no eviction', async () => {
  const world = await aRunningCluster({ ha: { readFallback: 'replica' } });
  const lagMs = {};
  reporting(world, ({ member, mysql }) => ({ mysql: { ...mysql, lagMs: lagMs[member] ?? 0 } }));
  for (const [member, maxUnavailable] of [
    ['demo-1', 1],
    ['demo-2', 0],
  ]) {
    lagMs[member] = 60_000;
    await pass(world, 2);
    assert.equal(budgetOf(world)[0], maxUnavailable);
  }
});
