import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CAPABILITIES } from '@radondb/api/agent-protocol';
import { MYSQL_CLUSTERS, MYSQL_USERS } from '@radondb/kube/resources';
import { conditionsOf, World } from '../world.ts';

const NAME = { namespace: 'shop', name: 'app' };

test('a restricted account reports the members whose proxy does not enforce its hosts', async () => {
  await using world = await World.open();
  const members = ['demo-0', 'demo-1', 'demo-2'].map((name) => ({ name }));
  await world.setStatus(MYSQL_CLUSTERS, { namespace: 'shop', name: 'demo' }, { members });
  await world.secret(NAME, { password: 'a-password' });
  const reconcile = async (hosts) => {
    const spec = { clusterRef: { name: 'demo' }, passwordSecretRef: { name: 'app' }, hosts };
    await world.put(MYSQL_USERS, NAME, { spec });
    const { requeueAfterMs } = await world.reconcileUser('shop/app');
    const { Ready, HostsNotEnforced } = conditionsOf(world.read(MYSQL_USERS, NAME));
    return [Ready, HostsNotEnforced, requeueAfterMs === 60_000];
  };
  const quiet = ['True InForce', undefined, false];
  world.reports = { 'demo-0': { capabilities: CAPABILITIES }, 'demo-2': {} };
  assert.deepEqual(await reconcile(['%']), quiet);
  assert.deepEqual(await reconcile(['10.0.0.0/8']), ['True InForce', 'True AgentTooOld', true]);
  assert.match(
    world.dump(),
    /\(Service demo-any\), because these members run an older agent: demo-2\./,
  );
  world.reports['demo-2'] = { capabilities: CAPABILITIES };
  assert.deepEqual(await reconcile(['10.0.0.0/8']), quiet);
});
