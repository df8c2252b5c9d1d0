import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MYSQL_USERS } from '@radondb/kube/resources';
import { conditionsOf, DONE, messageOf, World } from '../world.ts';

async function reconcile(world: World, namespace: string, more = {}) {
  const name = { namespace, name: 'dba' };
  await world.secret(name, { password: 'a-password' });
  const clusterRef = { namespace: 'shop', name: 'demo' };
  const spec = {
    clusterRef,
    passwordSecretRef: { name: 'dba' },
    connectionSecretName: 'out',
    administrator: true,
    ...more,
  };
  await world.put(MYSQL_USERS, name, { spec });
  await world.reconcileUser(`${namespace}/dba`);
  return world.read(MYSQL_USERS, name);
}

test('an administrator waits, without a Secret, for a member that is not confirmed', async () => {
  await using world = await World.open();
  const problem = { code: 'WAITING', field: 'administrator', message: 'not confirmed for demo-2' };
  world.answer = () => ({ ...DONE, done: false, problems: [problem] });
  const user = await reconcile(world, 'shop');
  assert.equal(conditionsOf(user).Ready, 'False AccountsNotProtected');
  assert.match(messageOf(user), /demo-2\. Other changes/);
  assert.equal(user.status.binding, undefined);
});

test('an invalid administrator is refused even if the webhook was bypassed', async () => {
  await using world = await World.open({ accounts: { namespaces: { from: 'All' } } });
  const byGrant = {
    administrator: false,
    grants: [{ schema: '*', privileges: ['ADMINISTRATOR'] }],
  };
  assert.match(messageOf(await reconcile(world, 'other')), /only in the namespace of the cluster/);
  assert.match(messageOf(await reconcile(world, 'other', byGrant)), /is not a privilege/);
  assert.match(
    messageOf(await reconcile(world, 'shop', { binlogAccess: true })),
    /cannot be combined/,
  );
  assert.deepEqual(world.asked, []);
});
