import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MYSQL_CLUSTERS, MYSQL_USERS } from '@radondb/kube/resources';
import { conditionsOf, messageOf, World } from '../world.ts';

const CLUSTER = { namespace: 'shop', name: 'demo' };

async function reconcile(world: World, namespace: string, binlogAccess?: boolean) {
  const name = { namespace, name: 'cdc' };
  await world.secret(name, { password: 'a-password' });
  const spec = { clusterRef: CLUSTER, passwordSecretRef: { name: 'cdc' }, binlogAccess };
  await world.put(MYSQL_USERS, name, { spec });
  await world.reconcileUser(`${namespace}/cdc`);
  return world.read(MYSQL_USERS, name);
}

test('the agent gets the entitlement, and the user says when the cluster cannot serve it', async () => {
  await using world = await World.open();
  const stateOf = async (binlogAccess?: boolean) => [
    conditionsOf(await reconcile(world, 'shop', binlogAccess)).BinlogUnavailable,
    world.asked.at(-1).request.binlogAccess,
  ];
  assert.deepEqual(await stateOf(true), ['True EndpointDisabled', true]);
  await world.patch(MYSQL_CLUSTERS, CLUSTER, { spec: { binlog: { endpoint: true } } });
  assert.deepEqual(await stateOf(true), [undefined, true]);
  assert.deepEqual(await stateOf(), [undefined, undefined]);
});

test('another namespace is refused even if the webhook was bypassed', async () => {
  await using world = await World.open({ accounts: { namespaces: { from: 'All' } } });
  const user = await reconcile(world, 'other', true);
  assert.equal(conditionsOf(user).Stalled, 'True InvalidSpec');
  assert.match(
    messageOf(user),
    /spec.binlogAccess: is allowed only in the namespace of the cluster/,
  );
  assert.deepEqual(world.asked, []);
});
