import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settingsRejected } from '@radondb/api/status';
import { CONFIG_MAPS } from '@radondb/kube/resources';
import { aRunningCluster, condition, restarts } from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import { at } from '../support/world.ts';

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

test('without the webhook, a value that is known not to work reaches no member', async () => {
  const world = await aRunningCluster();
  world.spec({ mysql: { config: { max_allowed_packet: '1M' } } });
  const { status } = await reconcileOnce(world);
  assert.equal(condition(status, 'Stalled'), 'True InvalidSpec');
  assert.deepEqual(world.writes, []);
});

test('a cluster that already runs with such a value is still reconciled', async () => {
  const world = await aRunningCluster({ mysql: { config: { max_allowed_packet: '9M' } } });
  const text = at(world.get(CONFIG_MAPS, 'demo-config'), 'data', 'cluster.json');
  world.edit(CONFIG_MAPS, 'demo-config', { data: { 'cluster.json': text.replace('9M', '1M') } });
  world.spec({ mysql: { config: { max_allowed_packet: '1M' } } });
  assert.equal(condition((await converge(world)).status, 'Stalled'), 'False Progressing');
});

test("stating the operator's own value changes nothing", async () => {
  const world = await aRunningCluster();
  world.spec({ mysql: { config: { sync_binlog: 1, gtid_mode: 'ON' } } });
  assert.equal(condition((await converge(world)).status, 'ConfigApplied'), 'True AllCurrent');
  assert.deepEqual(world.writes, []);
});
