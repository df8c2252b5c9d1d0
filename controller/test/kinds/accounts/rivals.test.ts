import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MYSQL_CLUSTERS, MYSQL_DATABASES, MYSQL_USERS } from '@radondb/kube/resources';
import { DONE, World } from './world.ts';

const CLUSTER = { namespace: 'shop', name: 'demo' };
const ALL = { accounts: { namespaces: { from: 'All' } } };

for (const resource of [MYSQL_USERS, MYSQL_DATABASES]) {
  /** The object in `other` is the older one. */
  async function twoObjects(cluster, older = {}) {
    const world = await World.open(cluster);
    const spec = { clusterRef: CLUSTER };
    await world.put(resource, { namespace: 'other', name: 'web' }, { spec: { ...spec, ...older } });
    await world.put(resource, { namespace: 'shop', name: 'web' }, { spec });
    return world;
  }
  const reconcile = async (world, namespace) => {
    const key = `${namespace}/web`;
    const run = resource === MYSQL_USERS ? world.reconcileUser(key) : world.reconcileDatabase(key);
    return (await run).outcome;
  };

  describe(`an older ${resource.kind} of the same name`, () => {
    it('wins if it can be applied', async () => {
      await using world = await twoObjects(ALL);
      assert.equal(await reconcile(world, 'shop'), 'DeclaredTwice');
    });

    it('is ignored in a namespace that is not allowed, and does not win once it is', async () => {
      await using world = await twoObjects({});
      assert.equal(await reconcile(world, 'shop'), 'InForce');
      await world.patch(MYSQL_CLUSTERS, CLUSTER, { spec: ALL });
      assert.equal(await reconcile(world, 'shop'), 'InForce');
      assert.equal(await reconcile(world, 'other'), 'DeclaredTwice');
    });

    it('is ignored if its spec is invalid', async () => {
      await using world = await twoObjects(ALL, { reclaimPolicy: 'Never' });
      assert.equal(await reconcile(world, 'other'), 'InvalidSpec');
      assert.equal(await reconcile(world, 'shop'), 'InForce');
    });

    it('does not keep the owner from what was retained for it', async () => {
      await using world = await twoObjects(ALL);
      const problems = [{ code: 'CONFLICT', field: '', message: 'was kept' }];
      world.answer = (_, { owner }) =>
        owner.name === 'shop/web' ? DONE : { ...DONE, done: false, problems };
      assert.equal(await reconcile(world, 'other'), 'Conflict');
      assert.equal(await reconcile(world, 'shop'), 'InForce');
    });
  });
}
