import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { nodeOfVolume } from '../../../../src/kinds/cluster/storage/observe-nodes.ts';
import { aClusterWithVolumes, deletions, isAtRest, notes } from './storage-world.ts';

const ha = { replaceLostMembers: { enabled: true, after: '30s' } };
const notice = (world) => world.condition('LostMembersReplaced');

suite('a member whose node is gone', () => {
  test('keeps its claim unless the spec opts in', async () => {
    const world = await aClusterWithVolumes({});
    world.loseNode('demo-1');
    await world.run(3);
    world.nowMs += 3_600_000;
    await world.run(3);
    assert.deepEqual([deletions(world), notice(world)], [[], undefined]);
  });

  test('gets a new volume after the delay, outside the maintenance window too', async () => {
    const maintenance = { schedule: '0 3 1 6 *', duration: '1h' };
    const world = await aClusterWithVolumes({ ha, maintenance });
    world.loseNode('demo-0');
    await world.run(29);
    assert.deepEqual([deletions(world), notice(world).reason], [[], 'NodeGone']);
    await world.until(isAtRest(world));
    assert.deepEqual([deletions(world), world.completeVoters().length], [['demo-0'], 3]);
    assert.match(notes(world, 'VolumeDeleted')[0], /node that no longer exists .* at least 30s/);
  });

  test('keeps its volume if the node returns, and the delay starts again', async () => {
    const world = await aClusterWithVolumes({ ha });
    for (const _time of [1, 2]) {
      world.loseNode('demo-1');
      await world.run(20);
      world.goneNodes.clear();
      await world.until(isAtRest(world));
    }
    assert.deepEqual(deletions(world), []);
  });

  test('keeps its volume while the node is only drained or unreachable', async () => {
    const world = await aClusterWithVolumes({ ha });
    const taints = ['unschedulable', 'unreachable'].map((it) => ({
      key: `node.kubernetes.io/${it}`,
    }));
    world.keptNodes = [{ spec: { unschedulable: true, taints } }];
    world.loseNode('demo-1');
    await world.run(40);
    assert.deepEqual(deletions(world), []);
  });

  test('is not replaced without a healthy majority', async () => {
    for (const harm of [
      (world) => world.loseNode('demo-2'),
      (world) => world.down.add('demo-2'),
      (world) => world.behind.set('demo-2', 'receives'),
    ]) {
      const world = await aClusterWithVolumes({ ha });
      world.loseNode('demo-1');
      harm(world);
      await world.run(40);
      assert.deepEqual([deletions(world), notice(world).reason], [[], 'RepairBlocked']);
    }
  });

  test('is replaced only after the one before it is a complete voter again', async () => {
    const world = await aClusterWithVolumes({ ha, replicas: 5, readers: { replicas: 1 } });
    world.onDeleteClaim = () => assert.equal(world.completeVoters().length, 5);
    for (const member of ['demo-reader-0', 'demo-3', 'demo-4']) world.loseNode(member);
    await world.run(3);
    await world.until(isAtRest(world));
    assert.deepEqual(deletions(world), ['demo-3', 'demo-4', 'demo-reader-0']);
  });

  test('is not replaced when the controller may not read nodes', async () => {
    const world = await aClusterWithVolumes({ ha });
    world.nodesForbidden = true;
    world.loseNode('demo-1');
    await world.run(40);
    assert.deepEqual([deletions(world), notice(world).reason], [[], 'NodeUnknown']);
  });
});

test('only a volume that one node can mount counts as local', () => {
  const of = (...nodeSelectorTerms) =>
    nodeOfVolume({ spec: { nodeAffinity: { required: { nodeSelectorTerms } } } })?.selection;
  const is = (key, ...values) => [{ key, operator: 'In', values }];
  const on = (key, ...values) => ({ matchExpressions: is(key, ...values) });
  for (const key of ['kubernetes.io/hostname', 'topology.topolvm.io/node', 'openebs.io/nodename'])
    assert.deepEqual(of(on(key, 'a')), { labelSelector: `${key}=a` });
  assert.deepEqual(of({ matchFields: is('metadata.name', 'a') }), {
    fieldSelector: 'metadata.name=a',
  });
  assert.equal(of(on('topology.kubernetes.io/zone', 'a')), undefined);
  assert.equal(of(on('kubernetes.io/hostname', 'a', 'b')), undefined);
  assert.equal(of(on('kubernetes.io/hostname', 'a'), on('kubernetes.io/hostname', 'b')), undefined);
  assert.equal(nodeOfVolume({ spec: {} }), null);
});
