/** The settings that only agents after 0.4.0 apply online. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { PODS, STATEFUL_SETS } from '@radondb/kube/resources';
import { STATIC_REVISION_ANNOTATION } from '../../../../src/kinds/cluster/resources/pod-template.ts';
import { aRunningCluster, condition, restarts } from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import type { World } from '../support/world.ts';

/** The world starts at 08:00. */
const maintenance = { schedule: '0 2 * * *', duration: '1h' };
const LIMITS = {
  connection_memory_limit: '64M',
  global_connection_memory_limit: '1G',
  global_connection_memory_tracking: true,
};
const MEMBERS = ['demo-0', 'demo-1', 'demo-2'];
const configured = (world: World) => world.writes.filter((it) => it.startsWith('configure'));

/** Turns the pods and their agents into those of 0.4.0. */
function makeOld(world: World, members = MEMBERS): void {
  const metadata = { annotations: { [STATIC_REVISION_ANNOTATION]: null } };
  world.edit(STATEFUL_SETS, 'demo', { spec: { template: { metadata } } });
  for (const member of members) {
    world.edit(PODS, member, { metadata });
    world.online.delete(member);
  }
}

test('they are set and removed at once, outside the maintenance window', async () => {
  const world = await aRunningCluster({ maintenance, readers: { replicas: 1 } });
  for (const config of [LIMITS, null]) {
    world.writes.length = 0;
    world.spec({ mysql: { config } });
    const { status } = await converge(world);
    assert.equal(configured(world).length, 4);
    assert.deepEqual(restarts(world), []);
    assert.equal(condition(status, 'ConfigApplied'), 'True AllCurrent');
    assert.equal(condition(status, 'MaintenancePending'), 'False NothingPending');
  }
});

test('they do not count as applied while a member refuses them', async () => {
  const world = await aRunningCluster();
  world.settingsRefused = 'mysqld is starting';
  world.spec({ mysql: { config: LIMITS } });
  await reconcileOnce(world);
  const { status } = await reconcileOnce(world);
  assert.equal(condition(status, 'ConfigApplied'), 'False ApplyingSettings');
});

test('after one has changed, another spelling of the image still restarts nothing', async () => {
  const world = await aRunningCluster({ mysql: { image: 'mysql:9.7.4' } });
  world.spec({ mysql: { image: 'docker.io/library/mysql:9.7.4', config: LIMITS } });
  await converge(world);
  assert.deepEqual(restarts(world), []);
});

suite('members with the agent of 0.4.0', () => {
  test('are left alone if they have started with these settings', async () => {
    const world = await aRunningCluster({ mysql: { config: LIMITS } });
    makeOld(world);
    const { status } = await converge(world);
    assert.deepEqual([restarts(world), configured(world)], [[], []]);
    assert.equal(condition(status, 'ConfigApplied'), 'True AllCurrent');
    world.spec({ mysql: { config: { max_connections: 300 } } });
    await converge(world);
    assert.deepEqual([restarts(world), configured(world).length], [[], 3]);
  });

  test('restart for a change, and the others do not', async () => {
    const world = await aRunningCluster();
    makeOld(world, ['demo-1']);
    world.spec({ mysql: { config: LIMITS } });
    await converge(world);
    assert.deepEqual(restarts(world), ['delete Pod demo-1']);
    assert.deepEqual(configured(world), ['configure demo-0', 'configure demo-2']);
  });

  test('restart for a change even in a pod of the current template', async () => {
    const world = await aRunningCluster();
    world.online.delete('demo-1');
    world.spec({ mysql: { config: LIMITS } });
    await converge(world);
    assert.deepEqual(restarts(world), ['delete Pod demo-1']);
  });

  test('keep a change pending for the window until it is reverted', async () => {
    const world = await aRunningCluster({ maintenance });
    makeOld(world);
    world.spec({ mysql: { config: LIMITS } });
    const { status } = await converge(world);
    assert.equal(condition(status, 'ConfigApplied'), 'False WaitingForWindow');
    assert.deepEqual(status.maintenance.pending, ['restart of demo-0, demo-1, demo-2']);
    world.spec({ mysql: { config: null } });
    assert.equal(condition((await converge(world)).status, 'ConfigApplied'), 'True AllCurrent');
    assert.deepEqual(restarts(world), []);
  });
});
