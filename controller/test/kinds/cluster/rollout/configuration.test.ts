/** Which members a configuration change restarts, in which order, and what delays it. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { CONFIG_MAPS, MYSQL_CLUSTERS, SERVICES } from '@radondb/kube/resources';
import { aRunningCluster, condition, restarts } from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import { at, dataOf } from '../support/world.ts';

suite('a change of the configuration', () => {
  test('restarts the replicas one at a time, switches over, and restarts the former primary', async () => {
    const world = await aRunningCluster();
    assert.equal(world.primary, 'demo-0');
    world.spec({ mysql: { config: { table_open_cache: 300 } } });
    const { status } = await converge(world);
    assert.deepEqual(restarts(world), [
      'delete Pod demo-2',
      'delete Pod demo-1',
      'switchover from demo-0',
      'delete Pod demo-0',
    ]);
    assert.equal(new Set(world.revisions()).size, 1);
    assert.equal(condition(status, 'ConfigApplied'), 'True AllCurrent');
    const reasons = world.events.map((it) => it.reason);
    assert.equal(reasons.filter((it) => it === 'MemberRestarting').length, 3);
    assert.ok(reasons.includes('Switchover') && reasons.includes('Failover'));
  });

  test('is reported in the status while it is in progress', async () => {
    const world = await aRunningCluster();
    world.spec({ mysql: { config: { table_open_cache: 300 } } });
    await reconcileOnce(world);
    world.settle();
    const { status } = await reconcileOnce(world);
    assert.equal(condition(status, 'Reconciling'), 'True RollingRestart');
    assert.equal(condition(status, 'PendingRestart'), 'True RollingRestart');
    assert.equal(condition(status, 'ConfigApplied'), 'False RollingRestart');
    assert.equal(condition(status, 'Available'), 'True PrimaryOpen');
  });

  test('of a dynamic setting reaches every member without a restart', async () => {
    const world = await aRunningCluster();
    world.spec({ mysql: { config: { max_connections: 300 } } });
    await reconcileOnce(world);
    const { status } = await reconcileOnce(world);
    assert.equal(condition(status, 'ConfigApplied'), 'True AllCurrent');
    await converge(world);
    assert.deepEqual(
      world.writes.filter((it) => !it.startsWith('apply')),
      ['configure demo-0', 'configure demo-1', 'configure demo-2'],
    );
  });

  test('that allows a failover reaches the members while there is no primary', async () => {
    const world = await aRunningCluster({ replicas: 3, ha: { failover: { enabled: false } } });
    world.broken.add('demo-0');
    world.primary = null;
    world.spec({ ha: { failover: { enabled: true } } });
    await reconcileOnce(world);
    assert.deepEqual(
      world.writes.filter((it) => it.startsWith('configure')),
      ['configure demo-0', 'configure demo-1', 'configure demo-2'],
    );
    assert.deepEqual(restarts(world), []);
  });

  test('that a member refuses is reported and retried', async () => {
    const world = await aRunningCluster();
    world.settingsRefused = 'mysqld does not run now: ask again';
    world.spec({ mysql: { config: { max_connections: 300 } } });
    await reconcileOnce(world);
    const { status } = await reconcileOnce(world);
    assert.equal(condition(status, 'ConfigApplied'), 'False ApplyingSettings');
    assert.equal(condition(status, 'Reconciling'), 'True ApplyingSettings');
    assert.equal(condition(status, 'PendingRestart'), 'False AllCurrent');
    const failed = world.events.find((it) => it.reason === 'SettingsFailed');
    assert.match(failed?.note ?? '', /mysqld does not run now/);
    world.settingsRefused = null;
    await converge(world);
    assert.deepEqual(restarts(world), []);
  });

  test('of both static and dynamic settings is applied by the restart', async () => {
    const world = await aRunningCluster();
    world.spec({ mysql: { config: { max_connections: 300, table_open_cache: 300 } } });
    const { status } = await converge(world);
    assert.equal(restarts(world).length, 4);
    assert.equal(condition(status, 'ConfigApplied'), 'True AllCurrent');
  });

  test('causes another restart if the new pod mounted a stale ConfigMap', async () => {
    const world = await aRunningCluster();
    world.staleConfig = dataOf(world.get(CONFIG_MAPS, 'demo-config'), 'cluster.json');
    world.spec({ mysql: { config: { table_open_cache: 300 } } });
    const { status } = await converge(world);
    assert.deepEqual(restarts(world), [
      'delete Pod demo-2',
      'delete Pod demo-2',
      'delete Pod demo-1',
      'switchover from demo-0',
      'delete Pod demo-0',
    ]);
    assert.equal(condition(status, 'ConfigApplied'), 'True AllCurrent');
  });

  test('of the restart annotation causes one rolling restart', async () => {
    const world = await aRunningCluster();
    const annotations = { 'radondb.com/restart': '2026-11-22T10:00:00Z' };
    world.edit(MYSQL_CLUSTERS, 'demo', { metadata: { annotations } });
    await converge(world);
    assert.equal(restarts(world).length, 4);
    await converge(world);
    assert.equal(restarts(world).length, 4);
  });

  test('that does not affect running members causes no restart', async () => {
    const world = await aRunningCluster();
    world.spec({ routing: { service: { type: 'LoadBalancer' } }, accounts: { namespaces: {} } });
    await converge(world);
    assert.deepEqual(restarts(world), []);
    assert.equal(at(world.get(SERVICES, 'demo-primary'), 'spec', 'type'), 'LoadBalancer');
  });

  test('a member that does not come back stops the rollout, and reverting the change repairs it', async () => {
    const world = await aRunningCluster();
    world.broken.add('demo-2');
    world.spec({ mysql: { config: { table_open_cache: 300 } } });
    for (let turn = 0; turn < 10; turn += 1) {
      await reconcileOnce(world);
      world.settle();
    }
    assert.deepEqual(restarts(world), ['delete Pod demo-2']);
    const { status } = await reconcileOnce(world);
    assert.equal(condition(status, 'PendingRestart'), 'True RestartWaits');
    assert.equal(condition(status, 'Stalled'), 'True MemberFailed');
    world.spec({ mysql: null });
    world.onDelete = (pod) => world.broken.delete(pod);
    await converge(world);
    assert.deepEqual(restarts(world), ['delete Pod demo-2', 'delete Pod demo-2']);
  });

  test('a replica that is catching up delays the next restart, and the condition says so', async () => {
    const world = await aRunningCluster();
    world.onDelete = (pod) => world.behind.set(pod, 'receives');
    world.spec({ mysql: { config: { table_open_cache: 300 } } });
    for (let turn = 0; turn < 10; turn += 1) {
      await reconcileOnce(world);
      world.settle();
    }
    assert.deepEqual(restarts(world), ['delete Pod demo-2']);
    const { status } = await reconcileOnce(world);
    assert.equal(condition(status, 'PendingRestart'), 'True RestartWaits');
    const { message } = status.conditions?.find(({ type }) => type === 'PendingRestart') ?? {};
    assert.match(message ?? '', /demo-2 has not caught up with the primary yet/);
    world.behind.clear();
    world.onDelete = () => {};
    await converge(world);
    assert.equal(restarts(world).length, 4);
  });

  test('a primary that refuses the switchover is not restarted', async () => {
    const world = await aRunningCluster();
    world.switchoverRefused = 'transactions are older than 60 s: end them';
    world.spec({ mysql: { config: { table_open_cache: 300 } } });
    for (let turn = 0; turn < 10; turn += 1) {
      await reconcileOnce(world);
      world.settle();
    }
    assert.ok(!world.writes.includes('delete Pod demo-0'));
    const failed = world.events.find((it) => it.reason === 'SwitchoverFailed');
    assert.match(failed?.note ?? '', /demo-0.*older than 60 s: end them/);
    world.switchoverRefused = null;
    await converge(world);
    assert.equal(restarts(world).at(-1), 'delete Pod demo-0');
  });

  test('when no member can start, all of them get the corrected configuration', async () => {
    const world = await aRunningCluster();
    for (const name of ['demo-0', 'demo-1', 'demo-2']) world.broken.add(name);
    world.primary = null;
    world.spec({ mysql: { config: { table_open_cache: 300 } } });
    world.onDelete = (pod) => world.broken.delete(pod);
    await converge(world);
    assert.equal(world.broken.size, 0);
  });

  test('a single member is simply restarted', async () => {
    const world = await aRunningCluster({ replicas: 1 });
    world.spec({ mysql: { config: { table_open_cache: 300 } } });
    await converge(world);
    assert.deepEqual(restarts(world), ['delete Pod demo-0']);
  });
});
