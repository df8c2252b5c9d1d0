import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settingsRejected } from '@radondb/api/status/rejected-settings';
import { aRunningCluster, condition, restarts } from './a-running-cluster.ts';
import { converge, reconcileOnce } from './reconcile-once.ts';

test('settings that mysqld rejects stop the rollout and set Stalled with its message', async () => {
  const world = await aRunningCluster();
  world.onDelete = () => {
    world.findings = [settingsRejected("Unknown locale: 'xx'.")];
  };
  world.spec({ mysql: { config: { lc_messages: 'xx' } } });
  for (let turn = 0; turn < 10; turn += 1) {
    await reconcileOnce(world);
    world.settle();
  }
  assert.deepEqual(restarts(world), ['delete Pod demo-2']);
  const { status } = await reconcileOnce(world);
  assert.equal(condition(status, 'Stalled'), 'True SettingsRejected');
  assert.equal(condition(status, 'ConfigApplied'), 'False SettingsRejected');
  assert.match(status.conditions.find(({ type }) => type === 'Stalled').message, /locale: 'xx'/);

  world.findings = [];
  world.onDelete = () => {};
  world.spec({ mysql: null });
  assert.equal(condition((await converge(world)).status, 'Stalled'), 'False Progressing');
  assert.deepEqual(restarts(world), ['delete Pod demo-2', 'delete Pod demo-2']);
});
