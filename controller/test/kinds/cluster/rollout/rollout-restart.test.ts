/** `kubectl rollout restart` on the StatefulSets. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MYSQL_CLUSTERS, STATEFUL_SETS } from '@radondb/kube/resources';
import { isBack } from '../../../../src/kinds/cluster/operations/restart.ts';
import { aRunningCluster, ask, operations, restarts } from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import type { World } from '../support/world.ts';

const RESTARTED_AT = 'kubectl.kubernetes.io/restartedAt';
const [FIRST, SECOND] = ['2027-01-15T08:00:00Z', '2027-01-15T09:00:01+01:00'];
const IN_ORDER = [
  'delete Pod demo-2',
  'delete Pod demo-1',
  'switchover from demo-0',
  'delete Pod demo-0',
];
/** The world starts at 08:00. */
const CLOSED = { schedule: '0 2 * * *', duration: '1h' };

function rolloutRestart(world: World, time: string | null, set = 'demo'): void {
  const metadata = { annotations: { [RESTARTED_AT]: time } };
  world.edit(STATEFUL_SETS, set, { spec: { template: { metadata } } });
}

const states = (world: World) => operations(world).map(({ id, state }) => `${id} ${state}`);

async function untilFirstRestart(world: World): Promise<void> {
  for (let turn = 0; turn < 5 && restarts(world).length === 0; turn += 1) {
    await reconcileOnce(world);
    world.settle();
  }
  assert.deepEqual(restarts(world), ['delete Pod demo-2']);
}

test('restarts the replicas, switches over, restarts the former primary, and only once', async () => {
  const world = await aRunningCluster();
  rolloutRestart(world, FIRST);
  await converge(world);
  assert.deepEqual(restarts(world), IN_ORDER);
  assert.deepEqual(states(world), [`statefulset/${FIRST} Done`]);
  world.spec({ mysql: { config: { max_connections: 300 } } });
  await converge(world);
  assert.deepEqual(restarts(world), IN_ORDER);
});

test('restarts only the pods of the StatefulSet that it names', async () => {
  const world = await aRunningCluster({ readers: { replicas: 2 } });
  rolloutRestart(world, FIRST, 'demo-reader');
  await converge(world);
  assert.deepEqual(restarts(world), ['delete Pod demo-reader-1', 'delete Pod demo-reader-0']);
  assert.match(operations(world)[0].message, /readers have been restarted/);
  world.writes.length = 0;
  rolloutRestart(world, FIRST);
  await converge(world);
  assert.deepEqual(restarts(world), IN_ORDER);
});

test('an annotation from before the upgrade starts nothing, and the next one does', async () => {
  const world = await aRunningCluster();
  world.edit(STATEFUL_SETS, 'demo', {
    metadata: { annotations: { 'radondb.com/ignored-restart': null } },
  });
  rolloutRestart(world, FIRST);
  await converge(world);
  await converge(world);
  assert.deepEqual([restarts(world), states(world)], [[], []]);
  rolloutRestart(world, SECOND);
  await converge(world);
  assert.deepEqual(restarts(world), IN_ORDER);
});

test('a second request replaces the first, and restarts every member again', async () => {
  const world = await aRunningCluster();
  rolloutRestart(world, FIRST);
  await untilFirstRestart(world);
  rolloutRestart(world, SECOND);
  await converge(world);
  assert.deepEqual(restarts(world), ['delete Pod demo-2', ...IN_ORDER]);
  assert.deepEqual(states(world), [`statefulset/${SECOND} Done`, `statefulset/${FIRST} Failed`]);
});

test('together with radondb restart, each member restarts once', async () => {
  const world = await aRunningCluster();
  rolloutRestart(world, FIRST);
  ask(world, 'restart', 'one');
  await converge(world);
  assert.deepEqual(restarts(world), IN_ORDER);
  assert.deepEqual(states(world).toSorted(), ['one Done', `statefulset/${FIRST} Done`]);
});

test('does not wait for the maintenance window, and applies what waited for it', async () => {
  const world = await aRunningCluster({ maintenance: CLOSED });
  world.spec({ mysql: { config: { table_open_cache: 300 } } });
  await converge(world);
  assert.deepEqual(restarts(world), []);
  rolloutRestart(world, FIRST);
  await untilFirstRestart(world);
  const reasonOf = ({ status }) =>
    status.conditions.find(({ type }) => type === 'MaintenancePending').reason;
  assert.equal(reasonOf(await reconcileOnce(world)), 'MaintenanceRunning');
  assert.equal(reasonOf(await converge(world)), 'NothingPending');
  assert.deepEqual(restarts(world), IN_ORDER);
});

test('waits while the cluster is paused, and says so', async () => {
  const world = await aRunningCluster();
  world.spec({ paused: true });
  rolloutRestart(world, FIRST);
  for (let turn = 0; turn < 3; turn += 1) {
    await reconcileOnce(world);
    world.settle();
  }
  assert.deepEqual(restarts(world), []);
  assert.match(operations(world)[0].message, /spec\.paused/);
  world.spec({ paused: false });
  await converge(world);
  assert.deepEqual(restarts(world), IN_ORDER);
});

test('does not restart a hibernated cluster after it has started', async () => {
  const world = await aRunningCluster();
  world.spec({ replicas: 0 });
  await converge(world);
  world.writes.length = 0;
  rolloutRestart(world, FIRST);
  await converge(world);
  world.spec({ replicas: 3 });
  await converge(world);
  assert.deepEqual([restarts(world), states(world)], [[], []]);
});

test('neither a lost status nor a new StatefulSet repeats a finished restart', async () => {
  const world = await aRunningCluster();
  rolloutRestart(world, FIRST);
  await converge(world);
  world.writes.length = 0;
  world.edit(MYSQL_CLUSTERS, 'demo', { status: { operations: null } });
  await converge(world);
  world.remove(STATEFUL_SETS, 'demo');
  await converge(world);
  assert.deepEqual([restarts(world), states(world)], [[], []]);
});

for (const [cause, withdraw] of [
  ['the annotation is removed', (world) => rolloutRestart(world, null)],
  ['the StatefulSet is created again', (world) => world.remove(STATEFUL_SETS, 'demo')],
])
  test(`stops with a warning when ${cause}`, async () => {
    const world = await aRunningCluster();
    rolloutRestart(world, FIRST);
    await untilFirstRestart(world);
    withdraw(world);
    await converge(world);
    assert.deepEqual(restarts(world), ['delete Pod demo-2']);
    const warning = world.events.find(({ reason }) => reason === 'OperationFailed');
    assert.match(warning.note, /StatefulSet was created again/);
  });

test('the same annotation in spec.pod is a change of the spec, which waits for the window', async () => {
  const annotated = (time) => ({ pod: { annotations: { [RESTARTED_AT]: time } } });
  const world = await aRunningCluster({ maintenance: CLOSED });
  for (const time of [FIRST, SECOND, null, FIRST]) {
    world.spec(annotated(time));
    await converge(world);
    assert.deepEqual([restarts(world), states(world)], [[], []]);
  }
  rolloutRestart(world, SECOND);
  await converge(world);
  assert.deepEqual([restarts(world), states(world)], [[], [`statefulset/${SECOND} Refused`]]);
});

test('a restart waits for a member whose mysqld is still starting, unless the user has fenced it', () => {
  const backWith = (report) =>
    isBack('demo-0', {
      pods: [{ name: 'demo-0', isTerminating: false }],
      view: { ready: [], members: new Map([['demo-0', report]]) },
    });
  assert.equal(backWith({ fenced: true, fencedByHand: false }), false);
  assert.equal(backWith({ fenced: true, fencedByHand: true }), true);
});
