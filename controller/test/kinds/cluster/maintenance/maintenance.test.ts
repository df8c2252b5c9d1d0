import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settingsRejected } from '@radondb/api/status';
import { POD_DISRUPTION_BUDGETS, PODS } from '@radondb/kube/resources';
import {
  aRunningCluster,
  ask,
  condition,
  operations,
  restarts,
} from '../support/a-running-cluster.ts';
import { notesOf, pass, statusOf } from '../support/passing-time.ts';

/** The world starts on 2027-01-15 at 08:00. */
const maintenance = { schedule: '0 2 * * *', duration: '1h' };
const OPENS = '2027-01-16T02:00:00Z';
const STATIC = { mysql: { config: { table_open_cache: 1_000 } } };
const ROLLOUT = [
  'delete Pod demo-2',
  'delete Pod demo-1',
  'switchover from demo-0',
  'delete Pod demo-0',
];

async function waiting() {
  const world = await aRunningCluster({ maintenance });
  world.spec(STATIC);
  await pass(world, 4);
  return world;
}

test('a restart waits for the window, and the status says what waits and until when', async () => {
  const world = await waiting();
  const status = statusOf(world);
  assert.deepEqual(restarts(world), []);
  assert.deepEqual(status.maintenance?.pending, ['restart of demo-0, demo-1, demo-2']);
  assert.equal(status.maintenance?.windowStart, OPENS);
  assert.deepEqual(
    ['Ready', 'Reconciling', 'PendingRestart', 'MaintenancePending'].map((it) =>
      condition(status, it),
    ),
    ['True AllMembersReady', 'False UpToDate', 'True WaitingForWindow', 'True WaitingForWindow'],
  );
  assert.equal(notesOf(world, 'MaintenanceDeferred').length, 1);

  world.nowMs = Date.parse(OPENS);
  await pass(world, 8);
  assert.deepEqual(restarts(world), ROLLOUT);
  assert.match(notesOf(world, 'MaintenanceStarted').join(), /^The maintenance window is open/);
  assert.equal(condition(statusOf(world), 'MaintenancePending'), 'False NothingPending');
});

test('a rollout stops when the window closes, and continues in the next one', async () => {
  const world = await waiting();
  world.nowMs = Date.parse(OPENS) + 3_599_500;
  await pass(world, 5);
  assert.deepEqual(restarts(world), ['delete Pod demo-2']);
  assert.deepEqual(statusOf(world).maintenance?.pending, ['restart of demo-0, demo-1']);
  world.nowMs = Date.parse(OPENS) + 24 * 3_600_000;
  await pass(world, 6);
  assert.deepEqual(restarts(world), ROLLOUT);
});

test('the override applies what is pending, and not what is changed afterwards', async () => {
  const world = await waiting();
  ask(world, 'maintenance', 'now');
  await pass(world, 8);
  assert.deepEqual(restarts(world), ROLLOUT);
  assert.equal(operations(world)[0]?.state, 'Done');
  world.spec({ mysql: { config: { table_open_cache: 2_000 } } });
  await pass(world, 4);
  assert.deepEqual(restarts(world), ROLLOUT);
});

test('an override that is stuck ends, and one without work is done at once', async () => {
  const world = await aRunningCluster({ maintenance });
  ask(world, 'maintenance', 'one');
  await pass(world, 1);
  assert.equal(operations(world)[0]?.message, 'No maintenance is pending.');
  world.spec(STATIC);
  world.switchoverRefused = 'a long transaction';
  ask(world, 'maintenance', 'two');
  await pass(world, 6, 3 * 3_600_000 + 1);
  assert.match(operations(world)[0]?.message ?? '', /Not finished within 12 hours/);
});

test('dynamic settings and new readers do not wait behind a pending restart', async () => {
  const world = await waiting();
  world.spec({ mysql: { config: { max_connections: 77 } }, readers: { replicas: 1 } });
  await pass(world, 5);
  assert.ok(world.writes.includes('configure demo-0'));
  assert.equal(statusOf(world).readyMembers, '4/4');
  assert.equal(world.readers.length, 1);
  assert.deepEqual(restarts(world), []);
});

test('a failed member is repaired at once, and the healthy ones still wait', async () => {
  const world = await waiting();
  world.broken.add('demo-1');
  world.onDelete = (pod) => void world.broken.delete(pod);
  await pass(world, 5);
  assert.deepEqual(restarts(world), ['delete Pod demo-1']);
});

test('a primary that serves with its last good settings is not restarted outside the window', async () => {
  const world = await aRunningCluster({ maintenance, replicas: 1 });
  world.findings = [settingsRejected('unknown value')];
  world.spec(STATIC);
  await pass(world, 4);
  assert.deepEqual(restarts(world), []);
});

test('a requested restart does not wait', async () => {
  const world = await waiting();
  ask(world, 'restart-member', 'one member=demo-1');
  await pass(world, 5);
  assert.deepEqual(restarts(world), ['delete Pod demo-1']);
  ask(world, 'restart', 'all');
  await pass(world, 9);
  assert.deepEqual(restarts(world).slice(1), ROLLOUT);
});

test('a budget that no controller has computed, as in a local cluster, holds nothing up', async () => {
  const world = await aRunningCluster();
  const conditions = [{ type: 'Ready', status: 'True' }];
  for (const name of world.running()) world.edit(PODS, name, { status: { conditions } });
  const status = { disruptionsAllowed: 0, expectedPods: 0 };
  world.edit(POD_DISRUPTION_BUDGETS, 'demo', { status });
  world.spec(STATIC);
  await pass(world, 12);
  assert.deepEqual(restarts(world), ROLLOUT);
});

test('a rollout waits while the disruption budget is used up', async () => {
  const world = await aRunningCluster();
  const conditions = [{ type: 'Ready', status: 'True' }];
  for (const name of world.running()) world.edit(PODS, name, { status: { conditions } });
  world.edit(POD_DISRUPTION_BUDGETS, 'demo', { status: { disruptionsAllowed: 0 } });
  world.spec(STATIC);
  await pass(world, 4);
  assert.deepEqual(restarts(world), []);
  const pending = statusOf(world).conditions?.find(({ type }) => type === 'PendingRestart');
  assert.match(pending?.message ?? '', /PodDisruptionBudget demo allows no disruption/);
  world.edit(POD_DISRUPTION_BUDGETS, 'demo', { status: { disruptionsAllowed: 1 } });
  await pass(world, 8);
  assert.deepEqual(restarts(world), ROLLOUT);
});
