/** Settings that are applied online. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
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
const configured = (world: World) => world.writes.filter((it) => it.startsWith('configure'));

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
