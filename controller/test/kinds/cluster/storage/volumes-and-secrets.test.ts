/** The volumes, and the Secrets that their data depends on, outlive all other objects. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { MysqlClusterStatus } from '@radondb/api';
import { CONFIG_MAPS, PERSISTENT_VOLUME_CLAIMS, SECRETS } from '@radondb/kube/resources';
import { aRunningCluster, condition, restarts } from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import { at, dataOf, World } from '../support/world.ts';

suite('volumes', () => {
  const claim = (world: World) => world.get(PERSISTENT_VOLUME_CLAIMS, 'data-demo-1');

  test('are expanded in place, and the StatefulSet is recreated without restarting its pods', async () => {
    const world = await aRunningCluster({ storage: { size: '10Gi' } });
    world.spec({ storage: { size: '20Gi' } });
    await converge(world);
    assert.equal(at(claim(world), 'spec', 'resources', 'requests', 'storage'), '20Gi');
    assert.ok(world.writes.includes('delete StatefulSet demo'));
    assert.deepEqual(restarts(world), []);
    const reasons = world.events.map((it) => it.reason);
    assert.ok(reasons.includes('StatefulSetRecreated') && reasons.includes('VolumeResized'));
  });

  test('that cannot be expanded are reported, and block no other change, including their owner', async () => {
    const world = await aRunningCluster({ storage: { size: '10Gi' } });
    world.growthRefused = 'the storageclass that provisions the pvc must support resize';
    world.spec({
      storage: { size: '20Gi', reclaimPolicy: 'Delete' },
      mysql: { config: { table_open_cache: 300 } },
    });
    for (let turn = 0; turn < 10; turn += 1) {
      await reconcileOnce(world);
      world.settle();
    }
    assert.equal(restarts(world).length, 4);
    assert.equal(claim(world)?.metadata.ownerReferences?.[0]?.uid, 'uid-of-the-cluster');
    const notes = (reason: string) =>
      world.events.filter((it) => it.reason === reason).map(({ note }) => note);
    assert.match(notes('ApplyFailed')[0] ?? '', /data-demo-0: .*must support resize/);
    assert.deepEqual(notes('VolumeResized'), []);
    world.growthRefused = null;
    await converge(world);
    assert.deepEqual(notes('VolumeResized'), [
      'Requested expansion of data-demo-0 from 10Gi to 20Gi: spec.storage.size has increased',
      'Requested expansion of data-demo-1 from 10Gi to 20Gi: spec.storage.size has increased',
      'Requested expansion of data-demo-2 from 10Gi to 20Gi: spec.storage.size has increased',
    ]);
  });

  test('have no owner with Retain, and belong to the MysqlCluster with Delete', async () => {
    const world = await aRunningCluster();
    assert.equal(claim(world)?.metadata.ownerReferences, undefined);
    const secret = () => world.get(SECRETS, 'demo-internal')!.metadata.ownerReferences;
    assert.equal(secret(), undefined, 'without its passwords the data is of no use');
    world.spec({ storage: { reclaimPolicy: 'Delete' } });
    await converge(world);
    assert.equal(claim(world)?.metadata.ownerReferences?.[0]?.uid, 'uid-of-the-cluster');
    assert.equal(secret()?.[0]?.uid, 'uid-of-the-cluster');
    world.spec({ storage: { reclaimPolicy: 'Retain' } });
    await converge(world);
    assert.equal(claim(world)?.metadata.ownerReferences, undefined);
    assert.equal(secret(), undefined);
    assert.deepEqual(restarts(world), []);
  });

  test('that were retained are taken over with the identity and the number of members they have, and scaled from there', async () => {
    const former = await aRunningCluster();
    const world = new World({ replicas: 5 }, 'uid-of-a-new-one');
    for (const resource of [PERSISTENT_VOLUME_CLAIMS, SECRETS])
      for (const object of former.all(resource)) world.put(resource, object);
    const configs: { readonly clusterId: string; readonly members: readonly unknown[] }[] = [];
    for (let turn = 0; turn < 8; turn += 1) {
      await reconcileOnce(world);
      world.settle();
      const map = world.get(CONFIG_MAPS, 'demo-config');
      if (map !== undefined) configs.push(JSON.parse(dataOf(map, 'cluster.json')));
    }
    assert.equal(configs.at(-1)?.clusterId, 'uid-of-the-cluster');
    assert.deepEqual([configs[0]?.members.length, configs.at(-1)?.members.length], [3, 5]);
    assert.deepEqual(
      world.get(SECRETS, 'demo-internal')!['data'],
      former.get(SECRETS, 'demo-internal')!['data'],
    );
  });

  for (const lost of ['data-demo-0', 'data-demo-1'])
    test(`that were retained are taken over without ${lost}, whose member joins the others`, async () => {
      const former = await aRunningCluster();
      const world = new World({}, 'uid-of-a-new-one');
      former.remove(PERSISTENT_VOLUME_CLAIMS, lost);
      for (const resource of [PERSISTENT_VOLUME_CLAIMS, SECRETS])
        for (const object of former.all(resource)) world.put(resource, object);
      await reconcileOnce(world);
      const text = dataOf(world.get(CONFIG_MAPS, 'demo-config'), 'cluster.json');
      const { clusterId, members, bootstrap } = JSON.parse(text);
      assert.deepEqual([clusterId, members.length], ['uid-of-the-cluster', 3]);
      assert.equal(bootstrap, false, 'nobody begins a raft log of their own');
    });

  test('and Secrets are left alone by an Argo CD that tracks by label, also those of an earlier version', async () => {
    const world = await aRunningCluster();
    const kinds = [PERSISTENT_VOLUME_CLAIMS, SECRETS];
    const options = () =>
      kinds
        .flatMap((kind) => world.all(kind))
        .map((it) => it.metadata.annotations?.['argocd.argoproj.io/sync-options']);
    const expected = Array.from({ length: 7 }, () => 'Prune=false,Delete=false');
    assert.deepEqual(options(), expected);
    const annotations = {
      'argocd.argoproj.io/sync-options': null,
      'argocd.argoproj.io/compare-options': null,
    };
    for (const kind of kinds)
      for (const { metadata } of world.all(kind))
        world.edit(kind, metadata.name, { metadata: { annotations } });
    await converge(world);
    assert.deepEqual(options(), expected);
    assert.deepEqual(restarts(world), []);
  });
});

suite('a Secret that is gone', () => {
  const stalled = (status: MysqlClusterStatus) =>
    status.conditions?.find(({ type }) => type === 'Stalled')?.message ?? '';

  test('with the passwords of existing data is not regenerated, and stalls the cluster until it is restored', async () => {
    const world = await aRunningCluster();
    const secret = world.get(SECRETS, 'demo-internal')!;
    world.remove(SECRETS, 'demo-internal');
    const { status } = await reconcileOnce(world);
    assert.deepEqual(world.writes, []);
    assert.match(stalled(status), /Secret demo-internal is missing.*data-demo-0.*restore it/);
    assert.equal(condition(status, 'Available'), 'True PrimaryOpen');
    world.put(SECRETS, secret);
    await converge(world);
    assert.deepEqual(restarts(world), []);
  });

  test('with the passwords is regenerated when the last volume is being deleted', async () => {
    const world = new World();
    await reconcileOnce(world);
    await reconcileOnce(world);
    world.tick('stateful-set');
    world.remove(SECRETS, 'demo-internal');
    for (const { metadata } of world.all(PERSISTENT_VOLUME_CLAIMS))
      world.edit(PERSISTENT_VOLUME_CLAIMS, metadata.name, {
        metadata: { deletionTimestamp: 'now' },
      });
    await reconcileOnce(world);
    assert.notEqual(world.get(SECRETS, 'demo-internal'), undefined);
  });

  for (const gone of [['demo-ca'], ['demo-ca', 'demo-tls']])
    test(`with the CA (${gone.join(', ')}) is regenerated only when all members have stopped`, async () => {
      const world = await aRunningCluster();
      for (const name of gone) world.remove(SECRETS, name);
      const { status } = await reconcileOnce(world);
      assert.deepEqual(world.writes, []);
      assert.match(stalled(status), /Secret demo-ca is missing.*spec\.replicas: 0/);
      world.spec({ replicas: 0 });
      await reconcileOnce(world);
      assert.equal(world.get(SECRETS, 'demo-ca'), undefined, 'members still run');
      await converge(world);
      assert.notEqual(world.get(SECRETS, 'demo-ca'), undefined);
      world.spec({ replicas: 3 });
      const again = await converge(world);
      assert.equal(condition(again.status, 'Ready'), 'True AllMembersReady');
    });
});
