import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { CONFIG_MAPS } from '@radondb/kube/resources';
import { aRunningCluster, restarts } from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';

const conditionOf = (world, name = 'ReadOnly') =>
  world.cluster.status.conditions.find(({ type }) => type === name);

async function look(world) {
  await reconcileOnce(world);
  await reconcileOnce(world);
  const { status, reason } = conditionOf(world);
  return `${status} ${reason}`;
}

suite('spec.readOnly', () => {
  test('is reported as in force only when the primary says so, and then through a failover', async () => {
    const world = await aRunningCluster();
    assert.equal(conditionOf(world), undefined);
    world.spec({ readOnly: true });
    assert.equal(await look(world), 'False ReadOnlyPending');
    assert.ok(world.readOnly);
    assert.match(JSON.stringify(world.get(CONFIG_MAPS, 'demo-config').data), /readOnly\\": true/);
    world.readOnlyReport = { isEnforced: false, obstacle: 'prepared XA' };
    assert.equal(await look(world), 'False ReadOnlyPending');
    assert.match(conditionOf(world).message, /prepared XA/);
    world.readOnlyReport = { isEnforced: true };
    assert.equal(await look(world), 'True ReadOnlyInForce');
    await converge(world);
    assert.equal(conditionOf(world, 'Ready').status, 'True');
    assert.match(conditionOf(world, 'Available').message, /serves only reads/);
    assert.deepEqual(restarts(world), []);

    world.primary = null;
    assert.equal(await look(world), 'True ReadOnlyInForce');
    world.readOnlyReport = { isEnforced: false };
    world.settle();
    assert.equal(await look(world), 'True ReadOnlyInForce');

    world.spec({ readOnly: false });
    assert.equal(await look(world), 'Unknown ReadOnlyEnding');
    assert.ok(!world.readOnly);
    world.readOnlyReport = undefined;
    assert.equal(await look(world), 'False ReadWrite');
  });

  test('is not sent while the cluster is paused', async () => {
    const world = await aRunningCluster();
    world.spec({ readOnly: true, paused: true });
    assert.equal(await look(world), 'False ReadOnlyPending');
    assert.ok(!world.readOnly);
  });
});
