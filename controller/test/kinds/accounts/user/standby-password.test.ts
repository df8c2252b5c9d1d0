import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MYSQL_CLUSTERS, MYSQL_USERS } from '@radondb/kube/resources';
import { conditionsOf, World } from '../world.ts';

const NAME = { namespace: 'shop', name: 'app' };

test('a MysqlUser on a standby reports a password that differs from the active site', async () => {
  await using world = await World.open();
  const sites = { role: 'Standby', active: 'east', term: 1, link: 'Up', lead: 'demo-0' };
  await world.setStatus(MYSQL_CLUSTERS, { namespace: 'shop', name: 'demo' }, { sites });
  await world.secret(NAME, { password: 'set-at-west' });
  const passwordSecretRef = { name: 'app', key: 'password' };
  await world.put(MYSQL_USERS, NAME, { spec: { clusterRef: { name: 'demo' }, passwordSecretRef } });

  world.replicatedPassword = 'set-at-east';
  const result = await world.reconcileUser('shop/app');
  assert.deepEqual(result, { outcome: 'PasswordDiffers', requeueAfterMs: 60_000 });
  assert.equal(conditionsOf(world.read(MYSQL_USERS, NAME))['Stalled'], 'True PasswordDiffers');
  assert.doesNotMatch(world.dump(), /set-at-/);

  await world.secret(NAME, { password: 'set-at-east' });
  assert.equal((await world.reconcileUser('shop/app')).outcome, 'ClusterIsStandby');
  assert.deepEqual(world.asked, []);
});
