/** What the operator leaves alone: objects of others, and what it was not asked to change. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  SECRETS,
  SERVICES,
  STATEFUL_SETS,
} from '@radondb/kube/resources';
import { aRunningCluster, condition } from './support/a-running-cluster.ts';
import { converge, reconcileOnce } from './support/reconcile-once.ts';
import { World } from './support/world.ts';

suite('a foreign object with a name that the cluster needs', () => {
  for (const [resource, name] of [
    [SERVICES, 'demo-primary'],
    [STATEFUL_SETS, 'demo'],
    [SECRETS, 'demo-credentials'],
  ] as const)
    test(`is left unchanged and reported: ${resource.kind}`, async () => {
      const world = new World();
      const metadata = { name, labels: { 'app.kubernetes.io/managed-by': 'Helm' } };
      const theirs = world.put(resource, { apiVersion: 'v1', kind: resource.kind, metadata });
      const reconcileAll = async (): Promise<void> => {
        for (let turn = 0; turn < 3; turn += 1) await reconcileOnce(world);
      };
      await assert.rejects(reconcileAll(), new RegExp(`${resource.kind} ${name} exists`));
      assert.deepEqual(world.get(resource, name), theirs);
      const told = world.events.find(({ reason }) => reason === 'NameTaken');
      assert.match(
        told?.note ?? '',
        new RegExp(`${resource.kind} ${name} .*Rename one of the two`),
      );
    });

  const putClaim = (world: World, name: string, labels: Record<string, string>) =>
    world.put(PERSISTENT_VOLUME_CLAIMS, {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name, labels },
    });

  test("is not mounted: the claim of Bitnami's chart, until its label is removed", async () => {
    const world = new World();
    putClaim(world, 'data-demo-0', { 'app.kubernetes.io/name': 'mysql', tier: 'fast' });
    await assert.rejects(converge(world), /data-demo-0 belongs to another application/);
    assert.equal(world.get(STATEFUL_SETS, 'demo'), undefined);
    assert.ok(world.events.some(({ reason }) => reason === 'NameTaken'));
    putClaim(world, 'data-demo-0', { tier: 'fast' });
    await reconcileOnce(world);
    assert.ok(world.get(STATEFUL_SETS, 'demo'));
  });

  test('is not mounted by a member that is added later', async () => {
    const world = await aRunningCluster();
    putClaim(world, 'data-demo-3', { app: 'mysql' });
    world.spec({ replicas: 5 });
    await assert.rejects(converge(world), /data-demo-3 belongs to another application/);
  });

  test('is not confused with an owned object that lost its label, which is restored', async () => {
    const world = await aRunningCluster();
    const labels = { 'app.kubernetes.io/managed-by': 'Helm' };
    world.edit(SERVICES, 'demo-any', { metadata: { labels } });
    await converge(world);
    assert.deepEqual(world.writes, ['apply Service demo-any']);
  });

  test('is looked up only on a cache miss, so updates need no extra call', async () => {
    const world = await aRunningCluster();
    world.reads.length = 0;
    world.spec({ mysql: { config: { table_open_cache: 300 } } });
    await converge(world);
    assert.deepEqual(world.reads, []);
  });
});

suite('the operator changes only what is requested', () => {
  test('an invalid stored spec changes nothing, and every problem is reported', async () => {
    const world = await aRunningCluster();
    world.spec({ replicas: 'many', mysql: { version: '5.5', config: { sync_binlog: 0 } } });
    const { status } = await reconcileOnce(world);
    assert.deepEqual(world.writes, []);
    assert.equal(condition(status, 'Stalled'), 'True InvalidSpec');
    assert.equal(condition(status, 'Available'), 'True PrimaryOpen');
    assert.equal(status.readyMembers, '3/3');
    assert.equal(status.observedGeneration, 2);
    const { message } = status.conditions!.find(({ type }) => type === 'Stalled')!;
    for (const field of ['spec.replicas', 'spec.mysql.version', 'sync_binlog'])
      assert.match(message, new RegExp(field.replaceAll('.', '\\.')));
    await reconcileOnce(world);
    assert.equal(world.events.filter((it) => it.reason === 'InvalidSpec').length, 1, 'told once');
  });

  for (const [what, before, after, expected] of [
    [
      'an older series',
      { mysql: { version: '9.7' } },
      { mysql: { version: '8.4' } },
      /cannot read/,
    ],
  ] as const)
    test(`${what} is refused here too`, async () => {
      const world = await aRunningCluster(before);
      world.spec(after);
      const { status } = await reconcileOnce(world);
      assert.deepEqual(world.writes, []);
      const stalled = status.conditions!.find(({ type }) => type === 'Stalled')!;
      assert.match(stalled.message, expected);
    });

  test('a paused cluster is not changed, but its status is updated', async () => {
    const world = await aRunningCluster();
    world.spec({ paused: true, mysql: { config: { table_open_cache: 300 } } });
    world.primary = 'demo-1';
    world.epoch += 1;
    const { status } = await reconcileOnce(world);
    assert.deepEqual(world.writes, []);
    assert.equal(condition(status, 'Paused'), 'True Asked');
    assert.equal(status.primary, 'demo-1');
    assert.equal(condition(status, 'ConfigApplied'), 'Unknown NotReconciled');
    world.spec({ paused: false });
    await converge(world);
    assert.equal(new Set(world.revisions()).size, 1);
  });

  test('scaling out updates the objects and then the membership, without a restart', async () => {
    const world = await aRunningCluster();
    const uids = world.all(PODS).map(({ metadata }) => metadata.uid);
    world.voters = ['demo-0', 'demo-1', 'demo-2'];
    world.spec({ replicas: 5 });
    const { status } = await converge(world);
    assert.deepEqual(world.wanted, ['demo-0', 'demo-1', 'demo-2', 'demo-3', 'demo-4']);
    assert.equal(world.all(PODS).length, 5);
    assert.deepEqual(
      world
        .all(PODS)
        .map(({ metadata }) => metadata.uid)
        .slice(0, 3),
      uids,
    );
    const told = world.writes.findIndex((it) => it.startsWith('set members'));
    const set = world.writes.findIndex((it) => it.includes('StatefulSet'));
    assert.ok(set >= 0 && told > set, world.writes.join(', '));
    assert.equal(condition(status, 'Ready'), 'False MembershipChanging');
    world.voters = world.wanted;
    assert.equal(condition((await converge(world)).status, 'Ready'), 'True AllMembersReady');
  });

  test('scaling in changes the membership before it removes a pod, and keeps the volume', async () => {
    const world = await aRunningCluster();
    const all = ['demo-0', 'demo-1', 'demo-2'];
    world.voters = all;
    world.spec({ replicas: 1 });
    const { status } = await converge(world);
    assert.deepEqual(world.wanted, ['demo-0']);
    assert.equal(world.all(PODS).length, 3, 'they still vote');
    assert.equal(condition(status, 'Ready'), 'False MembershipChanging');
    world.voters = ['demo-0', 'demo-1'];
    await converge(world);
    assert.equal(world.all(PODS).length, 2);
    world.voters = ['demo-0'];
    await converge(world);
    assert.equal(world.all(PODS).length, 1);
    assert.equal(world.all(PERSISTENT_VOLUME_CLAIMS).length, 3);
  });

  test('replicas: 0 stops all members and keeps their volumes, and the previous value starts them', async () => {
    const world = await aRunningCluster();
    world.spec({ replicas: 0 });
    await converge(world);
    assert.equal(world.all(PODS).length, 0);
    const { status } = await reconcileOnce(world);
    assert.equal(world.all(PERSISTENT_VOLUME_CLAIMS).length, 3);
    assert.equal(condition(status, 'Ready'), 'False Hibernated');
    assert.equal(condition(status, 'Reconciling'), 'False UpToDate');
    assert.equal(status.replicas, 0);
    world.spec({ replicas: 3 });
    const again = await converge(world);
    assert.equal(condition(again.status, 'Ready'), 'True AllMembersReady');
  });

  test('a new cluster with replicas: 0 creates nothing', async () => {
    const world = new World({ replicas: 0 });
    const { status } = await reconcileOnce(world);
    assert.deepEqual(world.writes, []);
    assert.equal(condition(status, 'Ready'), 'False Hibernated');
  });

  test('an object that is being deleted is not modified', async () => {
    const world = await aRunningCluster();
    world.edit(STATEFUL_SETS, 'demo', {
      metadata: { deletionTimestamp: 'now' },
      spec: { replicas: 1 },
    });
    await reconcileOnce(world);
    assert.deepEqual(world.writes, []);
  });
});
