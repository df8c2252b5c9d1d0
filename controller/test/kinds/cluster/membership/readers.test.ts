/** `spec.readers`: members beside the voters, in a StatefulSet of their own. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { type MysqlClusterStatus, OPERATION_ANNOTATIONS } from '@radondb/api';
import {
  MYSQL_CLUSTERS,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  STATEFUL_SETS,
} from '@radondb/kube/resources';
import { pass } from '../support/passing-time.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import { at, World } from '../support/world.ts';

async function aClusterWith(readers: object): Promise<World> {
  const world = new World({ replicas: 3, readers });
  await converge(world);
  world.writes.length = 0;
  return world;
}

const reader = (world: World) => world.get(PODS, 'demo-reader-0');

suite('readers', () => {
  test('are added without restarting the voters', async () => {
    const world = await aClusterWith({});
    assert.equal(world.get(STATEFUL_SETS, 'demo-reader'), undefined);
    const before = ['demo-0', 'demo-1', 'demo-2'].map(
      (name) => world.get(PODS, name)?.metadata.uid,
    );
    world.spec({ readers: { replicas: 1 } });
    await converge(world);
    assert.deepEqual(
      world.readers.map(({ name }) => name),
      ['demo-reader-0'],
    );
    assert.deepEqual(
      ['demo-0', 'demo-1', 'demo-2'].map((name) => world.get(PODS, name)?.metadata.uid),
      before,
    );
    const status = world.cluster['status'] as MysqlClusterStatus;
    assert.equal(status.readyMembers, '4/4');
    assert.equal(status.replicas, 3, 'the scale subresource counts voters');
    assert.match(status.selector ?? '', /,!radondb\.com\/reader$/);
    assert.deepEqual(
      status.members?.map(({ role }) => role),
      ['primary', 'replica', 'replica', 'reader'],
    );
  });

  test('join only when no voter runs an unsupported agent', async () => {
    const world = await aClusterWith({});
    world.unsupported.add('demo-1');
    world.spec({ readers: { replicas: 1 } });
    await pass(world, 5);
    assert.deepEqual(world.readers, []);
    world.unsupported.clear();
    await converge(world);
    assert.equal(world.readers.length, 1);
  });

  test('lose their pods after they have left the cluster, and keep their volumes', async () => {
    const world = await aClusterWith({ replicas: 1 });
    world.spec({ readers: { replicas: 0 } });
    await reconcileOnce(world);
    assert.deepEqual(world.readers, []);
    assert.equal(at(world.get(STATEFUL_SETS, 'demo-reader'), 'spec', 'replicas'), 1);
    await converge(world);
    assert.equal(reader(world), undefined);
    assert.ok(world.get(PERSISTENT_VOLUME_CLAIMS, 'data-demo-reader-0'));
    assert.equal((world.cluster['status'] as MysqlClusterStatus).readyMembers, '3/3');
  });

  test('apply a new delay without a restart', async () => {
    const world = await aClusterWith({ replicas: 1 });
    const uid = reader(world)?.metadata.uid;
    world.spec({ readers: { replicas: 1, delay: '1h' } });
    await converge(world);
    assert.deepEqual(
      world.readers.map(({ delaySeconds }) => delaySeconds),
      [3_600],
    );
    assert.equal(reader(world)?.metadata.uid, uid);
  });

  test('are the only members that restart when their resources change', async () => {
    const world = await aClusterWith({ replicas: 2 });
    world.spec({ readers: { replicas: 2, resources: { limits: { memory: '2Gi' } } } });
    const deleted: string[] = [];
    world.onDelete = (pod) => deleted.push(pod);
    await converge(world);
    assert.deepEqual(deleted, ['demo-reader-1', 'demo-reader-0']);
  });

  test('that fail to start do not block the restart of a voter', async () => {
    const world = await aClusterWith({ replicas: 2 });
    const deleted: string[] = [];
    world.onDelete = (pod) => deleted.push(pod);
    world.broken.add('demo-reader-0');
    world.spec({ mysql: { config: { table_open_cache: 9 } } });
    await assert.rejects(converge(world), /rollout is waiting: demo-reader-0 is not ready yet/);
    for (const voter of ['demo-0', 'demo-1', 'demo-2']) assert.ok(deleted.includes(voter), voter);
  });

  test('are stopped with the voters by replicas: 0, and come back with them', async () => {
    const world = await aClusterWith({ replicas: 1 });
    world.spec({ replicas: 0 });
    await converge(world);
    assert.equal(world.all(PODS).length, 0);
    world.spec({ replicas: 3 });
    await converge(world);
    assert.equal(world.all(PODS).length, 4);
  });

  test('never become primary: a switchover to one is refused with a reason', async () => {
    const world = await aClusterWith({ replicas: 1 });
    const annotations = { [OPERATION_ANNOTATIONS.switchover]: 'one to=demo-reader-0' };
    world.edit(MYSQL_CLUSTERS, 'demo', { metadata: { annotations } });
    await reconcileOnce(world);
    const [operation] = (world.cluster['status'] as MysqlClusterStatus).operations ?? [];
    assert.match(`${operation?.state} ${operation?.message}`, /Refused.*is a reader/);
  });
});
