import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { VERIFY_ANNOTATION } from '@radondb/api/v1';
import { ApiError } from '@radondb/kube';
import {
  BACKUPS,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  JOBS,
  MYSQL_CLUSTERS,
  PERSISTENT_VOLUMES,
} from '@radondb/kube/resources';
import { silent } from '../../../../lib/kube/test/support/builders.ts';
import { createBackupReconcile } from '../../../src/kinds/backup/reconcile.ts';
import { BackupWorld, named, STORE } from './world.ts';

const SHARED = 'demo-backup-work';

async function aWorld(persistentVolumeReclaimPolicy) {
  const world = await BackupWorld.start();
  await world.put(PERSISTENT_VOLUMES, { name: 'pv' }, { spec: { persistentVolumeReclaimPolicy } });
  await world.put(CLAIMS, named('data-demo-0'), {
    spec: { volumeName: 'pv', storageClassName: 'db' },
  });
  return world;
}

async function change(world, spec) {
  await world.put(MYSQL_CLUSTERS, named('demo'), { spec: { backup: { store: STORE }, ...spec } });
  await world.setCluster({ Available: 'True', Ready: 'True' });
}

/** @returns the claims that its two Jobs had */
async function backUp(world, name) {
  await world.addBackup(name);
  const claims = [];
  while (world.job(name)?.pod.volumes.some((it) => it.name === 'data')) {
    const data = world.job(name).pod.volumes.find((it) => it.name === 'data');
    claims.push(world.read(CLAIMS, named(data.persistentVolumeClaim.claimName)));
    await world.finish(name);
  }
  assert.equal(claims.length, 2);
  return claims;
}

describe('the Backups of a cluster whose StorageClass retains volumes', () => {
  it('use one claim, which belongs to the cluster and grows with it', async () => {
    await using world = await aWorld('Retain');
    const first = await backUp(world, 'one');
    await change(world, { storage: { size: '30Gi' } });
    const claims = [...first, ...(await backUp(world, 'two'))];
    assert.equal(new Set(claims.map(({ metadata }) => metadata.uid)).size, 1);
    const { metadata, spec } = world.read(CLAIMS, named(SHARED));
    assert.deepEqual(
      [metadata.ownerReferences[0].kind, spec.resources.requests.storage],
      ['MysqlCluster', '30Gi'],
    );
  });

  it('give it up for a class of their own', async () => {
    await using world = await aWorld('Retain');
    await backUp(world, 'one');
    await change(world, { backup: { store: STORE, job: { storageClassName: 'scratch' } } });
    const [{ spec }] = await backUp(world, 'two');
    assert.deepEqual(
      [spec.storageClassName, await world.names(CLAIMS)],
      ['scratch', ['data-demo-0']],
    );
  });

  it('replace it if a pod cannot start with it', async () => {
    await using world = await aWorld('Retain');
    const [{ metadata }] = await backUp(world, 'one');
    await world.addBackup('two');
    world.nowMs += 31 * 60_000;
    await world.settle();
    assert.notEqual(world.read(CLAIMS, named(SHARED))?.metadata.uid, metadata.uid);
  });

  for (const order of [
    ['one', 'two'],
    ['two', 'one'],
  ]) {
    for (const isAhead of [false, true]) {
      it(`take turns if ${order} start at once${isAhead ? ', and the first has its Job' : ''}`, async () => {
        await using world = await aWorld('Retain');
        await backUp(world, 'one');
        await backUp(world, 'two');
        const annotations = { [VERIFY_ANNOTATION]: 'again' };
        for (const name of order)
          await world.patch(BACKUPS, named(name), { metadata: { annotations } });
        // Two workers that have read the cache before either has written.
        const deps = await world.deps();
        const context = { signal: new AbortController().signal, logger: silent };
        for (const name of isAhead ? [order[0], ...order] : order)
          await createBackupReconcile(deps)(`shop/${name}`, context);
        // The cache of Jobs is behind as well.
        const read = (resource, name) =>
          resource === JOBS ? undefined : world.read(resource, name);
        await createBackupReconcile({ ...(await world.deps()), read })(`shop/${order[0]}`, context);
        await world.settle();
        for (const name of isAhead ? order : ['one', 'two']) {
          assert.deepEqual(await world.names(JOBS), [world.job(name)?.metadata.name]);
          await world.finish(name);
          assert.equal(world.backup(name).status.verification.request, 'again');
        }
      });
    }
  }

  it('adopt it if it has lost its owner', async () => {
    await using world = await aWorld('Retain');
    const [first] = await backUp(world, 'one');
    await world.patch(CLAIMS, named(SHARED), { metadata: { ownerReferences: null } });
    const [{ metadata }] = await backUp(world, 'two');
    assert.deepEqual(
      [metadata.uid, metadata.ownerReferences],
      [first.metadata.uid, first.metadata.ownerReferences],
    );
  });

  for (const [code, reason] of [
    [403, 'Forbidden'],
    [422, 'Invalid'],
  ]) {
    it(`replace it if its expansion is ${reason}`, async () => {
      await using world = await aWorld('Retain');
      await backUp(world, 'one');
      await change(world, { storage: { size: '30Gi' } });
      await world.put(BACKUPS, named('two'), { spec: { clusterRef: { name: 'demo' } } });
      const patch = (resource, ...rest) =>
        resource === CLAIMS
          ? Promise.reject(new ApiError({ code, reason, message: 'it cannot grow' }))
          : world.client.patch(resource, ...rest);
      const get = (client, key) => (key === 'patch' ? patch : client[key].bind(client));
      await world.settle(new Proxy(world.client, { get }));
      assert.ok(world.job('two'));
      assert.equal(world.read(CLAIMS, named(SHARED)).spec.resources.requests.storage, '30Gi');
    });
  }

  it("never use somebody else's claim of that name", async () => {
    await using world = await aWorld('Retain');
    await world.put(CLAIMS, named(SHARED), { spec: {} });
    assert.notEqual((await backUp(world, 'one'))[0].metadata.name, SHARED);
  });

  it('are the only ones that keep a claim', async () => {
    await using world = await aWorld('Delete');
    await backUp(world, 'one');
    assert.deepEqual(await world.names(CLAIMS), ['data-demo-0']);
  });
});

for (const policy of ['Retain', 'Delete'])
  it(`Velero does not copy the working volume of a class with ${policy}`, async () => {
    await using world = await aWorld(policy);
    for (const { metadata } of await backUp(world, 'one'))
      assert.equal(metadata.labels['velero.io/exclude-from-backup'], 'true');
  });
