import assert from 'node:assert/strict';
import { test } from 'node:test';
import { validateMysqlUser } from '@radondb/api';
import { MYSQL_DATABASES, MYSQL_USERS } from '@radondb/kube/resources';
import { messageOf, World } from './world.ts';

const clusterRef = { namespace: 'shop', name: 'demo' };
const NAME = { namespace: 'shop', name: 'web' };

for (const resource of [MYSQL_USERS, MYSQL_DATABASES]) {
  const reconcile = async (world, key = 'shop/web') =>
    (await (resource === MYSQL_USERS ? world.reconcileUser(key) : world.reconcileDatabase(key)))
      .outcome;

  test(`a ${resource.kind} adopts only in the namespace of its cluster`, async () => {
    await using world = await World.open({ accounts: { namespaces: { from: 'All' } } });
    const tenant = { ...NAME, namespace: 'other' };
    await world.put(resource, tenant, { spec: { clusterRef, adopt: true } });
    assert.equal(await reconcile(world, 'other/web'), 'InvalidSpec');
    assert.match(
      messageOf(world.read(resource, tenant)),
      /spec\.adopt: is allowed only in .* shop/,
    );
    assert.deepEqual(world.asked, []);
  });

  test(`deleting an adopting ${resource.kind} drops only on request`, async () => {
    await using world = await World.open();
    for (const [more, policy] of [
      [{}, 'retain'],
      [{ reclaimPolicy: 'Delete' }, 'drop'],
    ]) {
      await world.put(resource, NAME, { spec: { clusterRef, adopt: true, ...more } });
      await reconcile(world);
      assert.equal(world.asked.at(-1).request.adopt, true);
      await world.delete(resource, NAME);
      await reconcile(world);
      assert.equal(world.asked.at(-1).request.policy, policy);
    }
  });
}

test('surprising fields of a MysqlUser cause an error or a warning', () => {
  const findings = (spec, metadata = {}) => {
    const { problems, warnings } = validateMysqlUser({
      apiVersion: 'radondb.com/v1',
      kind: 'MysqlUser',
      metadata: { ...NAME, ...metadata },
      spec: { clusterRef, ...spec },
    });
    return [...problems, ...warnings].map(({ field, message }) => `${field} ${message}`).join();
  };
  const own = { passwordSecretRef: { name: 'own' } };
  const annotations = { 'radondb.com/rotate-credentials': '1' };
  assert.equal(findings({ adopt: true }, { annotations }), '');
  assert.match(findings({ adopt: true, reclaimPolicy: 'Delete' }), /drops the adopted account/);
  assert.match(findings(own, { annotations }), /rotate-credentials has no effect/);
  assert.match(findings({ ...own, connectionSecretName: 'own' }), /must differ/);
  assert.match(findings({ connectionSecretName: 'demo-credentials' }), /Secret of MysqlCluster/);
  assert.match(
    findings({ user: 'web' }, { name: 'a'.repeat(250) }),
    /connectionSecretName must be set/,
  );
});
