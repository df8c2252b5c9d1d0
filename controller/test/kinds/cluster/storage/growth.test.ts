import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { ApiError } from '@radondb/kube';
import { PERSISTENT_VOLUME_CLAIMS as CLAIMS, PODS } from '@radondb/kube/resources';
import { Registry } from 'prom-client';
import { planMysqlCluster } from '../../../../src/kinds/cluster/plan.ts';
import { registerConditionMetrics } from '../../../../src/kinds/cluster/status/metrics.ts';
import { GIB, MIB } from '../../../../src/kinds/cluster/storage/volume.ts';
import { restarts } from '../support/a-running-cluster.ts';
import { reconcileOnce } from '../support/reconcile-once.ts';
import { aClusterWithVolumes, deletions, isAtRest, notes } from './storage-world.ts';

const expanding = (expand = {}, spec = {}) =>
  aClusterWithVolumes({
    ...spec,
    storage: { size: '10Gi', expand: { maximum: '20Gi', ...expand } },
  });
const requests = (world) => ['demo-0', 'demo-1', 'demo-2'].map(world.requestOf);
const reasonOf = (world) => world.condition('VolumesExpanded')?.reason;
const resize = (world, member, storage) =>
  world.edit(CLAIMS, `data-${member}`, { spec: { resources: { requests: { storage } } } });

suite('automatic expansion', () => {
  test('grows only the volume that is full, by one step, and says why', async () => {
    const world = await expanding();
    const spec = structuredClone(world.cluster.spec);
    world.used.set('demo-1', 7.95 * GIB).set('demo-2', 8.15 * GIB);
    await world.run(5);
    assert.deepEqual(requests(world), ['10Gi', '10Gi', '12Gi']);
    assert.deepEqual(notes(world, 'VolumeResized'), [
      'Requested expansion of data-demo-2 from 10Gi to 12Gi: it is 81% full, and the threshold is 80%',
    ]);
    assert.deepEqual([world.cluster.spec, restarts(world), reasonOf(world)], [spec, [], undefined]);
    const { storage } = world.cluster.status;
    assert.deepEqual(storage, { size: '10Gi', dataSize: '1Gi', usedPercent: 79 });
  });

  test('takes a larger step when one step would leave the volume above the threshold', async () => {
    const world = await expanding({ threshold: '50%', step: '1Gi' });
    world.used.set('demo-0', 9 * GIB);
    await world.run(5);
    assert.equal(notes(world, 'VolumeResized').length, 1);
    assert.equal(world.requestOf('demo-0'), '19Gi');
  });

  test('does not grow twice on a report from before the first expansion', async () => {
    const world = await expanding({ step: '1%' });
    world.sharedBytes = 10 * GIB;
    world.used.set('demo-0', 8.15 * GIB);
    await world.run(5);
    assert.equal(world.requestOf('demo-0'), '11Gi');
  });

  test('does not wait for the maintenance window', async () => {
    const world = await expanding({}, { maintenance: { schedule: '0 3 1 6 *', duration: '1h' } });
    world.used.set('demo-0', 9 * GIB);
    await world.run(2);
    assert.equal(world.requestOf('demo-0'), '12Gi');
  });

  test('is not held up by another object that the API server refuses', async () => {
    const world = await expanding();
    const { apply } = world.client;
    world.client.apply = async (resource, ...rest) => {
      if (resource.kind !== 'StatefulSet') return await apply(resource, ...rest);
      throw new ApiError({ code: 403, reason: 'Forbidden', message: 'denied by a policy' });
    };
    world.spec({ mysql: { config: { table_open_cache: 999 } } });
    world.used.set('demo-0', 9 * GIB);
    await assert.rejects(reconcileOnce(world), /denied by a policy/);
    assert.equal(world.requestOf('demo-0'), '12Gi');
  });

  test('gives new and returning members the size that the others have reached', async () => {
    const world = await expanding({ step: '100%' }, { readers: { replicas: 1 } });
    world.spec({ readers: { replicas: 0 } });
    await world.run(10);
    world.dataBytes = 12 * GIB;
    world.used.set('demo-reader-0', GIB);
    await world.run(5);
    world.spec({ readers: { replicas: 2 } });
    await world.until(isAtRest(world));
    assert.deepEqual(new Set(world.volumes().map((it) => it.split(' ')[1])), new Set(['20Gi']));
    assert.equal(world.cluster.status.storage.size, '20Gi');
    assert.deepEqual(deletions(world), []);
  });

  test('stops at the maximum and reports that once', async () => {
    const world = await expanding({ maximum: '11500Mi' });
    world.used.set('demo-0', 9.9 * GIB);
    await world.run(6);
    assert.equal(world.requestOf('demo-0'), '11500Mi');
    assert.equal(reasonOf(world), 'MaximumSizeReached');
    assert.equal(notes(world, 'StorageProblem').length, 1);
    const registry = new Registry();
    registerConditionMetrics(registry, { of: () => ({ store: [world.cluster] }) });
    assert.match(
      await registry.metrics(),
      /,cluster="demo",mysql_cluster="demo",.*reason="MaximumSizeReached"} 1\n/,
    );
    world.spec({ storage: { expand: { maximum: '30Gi' } } });
    await world.until(isAtRest(world));
    assert.equal(world.requestOf('demo-0'), '14Gi');
  });

  test('checks a small volume again before it can fill up', async () => {
    const world = await aClusterWithVolumes({
      storage: { size: '2Gi', expand: { maximum: '9Gi' } },
    });
    world.dataBytes = 1448 * MIB;
    assert.ok((await reconcileOnce(world)).requeueAfterMs <= 3_000);
    assert.equal((await reconcileOnce(await expanding())).requeueAfterMs, 10_000);
  });

  test('reports a shared file system instead of guessing', async () => {
    const world = await expanding();
    world.sharedBytes = 500 * GIB;
    world.used.set('demo-0', 490 * GIB);
    await world.run(3);
    assert.match(world.condition('VolumesExpanded').message, /shares a larger file system/);
    assert.deepEqual(requests(world), ['10Gi', '10Gi', '10Gi']);
  });
});

suite('an expansion that does not succeed', () => {
  for (const [reason, refusal] of [
    ['ExpansionNotSupported', 'the storageclass that provisions the pvc must support resize'],
    ['QuotaExceeded', 'exceeded quota: disks, requested: requests.storage=2Gi'],
    ['ExpansionRefused', 'denied by a policy'],
  ])
    test(`is reported as ${reason}, and repeated until it is accepted`, async () => {
      const world = await expanding();
      world.growthRefused = refusal;
      world.used.set('demo-0', 9 * GIB);
      await world.run(5);
      assert.equal(reasonOf(world), reason);
      assert.ok(world.condition('VolumesExpanded').message.includes(refusal));
      assert.equal(notes(world, 'ApplyFailed').length, 1);
      assert.equal(world.condition('Stalled').status, 'False');
      world.growthRefused = null;
      await world.until(isAtRest(world));
      assert.equal(world.requestOf('demo-0'), '12Gi');
      assert.equal(
        world.claim('demo-0').metadata.annotations['radondb.com/resize-refused'],
        undefined,
      );
    });

  const failed = (type, message) => ({ conditions: [{ type, status: 'True', message }] });
  for (const [reason, status] of [
    ['Expanding', {}],
    ['ExpansionFailing', failed('NodeResizeError', 'resize2fs failed')],
    ['ExpansionCoolDown', failed('ControllerResizeError', 'VolumeModificationRateExceeded: wait')],
    [
      'ExpansionCoolDown',
      failed(
        'ControllerResizeError',
        'volume "vol-1" in OPTIMIZING state, cannot currently modify',
      ),
    ],
    [
      'ExpansionInfeasible',
      { allocatedResourceStatuses: { storage: 'ControllerResizeInfeasible' } },
    ],
  ])
    test(`is reported as ${reason}, and no second one is requested`, async () => {
      const world = await expanding();
      world.resizes = false;
      world.used.set('demo-0', 9 * GIB);
      await world.run(2);
      world.edit(CLAIMS, 'data-demo-0', { status });
      world.used.set('demo-0', 9.9 * GIB);
      await world.run(3);
      assert.deepEqual([reasonOf(world), world.requestOf('demo-0')], [reason, '12Gi']);
    });

  test('restarts the pod once if the file system grows only when it is mounted', async () => {
    const world = await expanding();
    const time = () => new Date(world.nowMs).toISOString();
    world.edit(PODS, 'demo-1', { metadata: { creationTimestamp: time() } });
    world.resizes = false;
    world.used.set('demo-1', 9 * GIB);
    await world.run(2);
    const pending = { type: 'FileSystemResizePending', status: 'True', lastTransitionTime: time() };
    world.edit(CLAIMS, 'data-demo-1', { status: { conditions: [pending] } });
    await world.run(3);
    assert.deepEqual([reasonOf(world), restarts(world)], ['FileSystemResizePending', []]);
    world.nowMs += 300_000;
    await world.run(5);
    world.edit(PODS, 'demo-1', { metadata: { creationTimestamp: time() } });
    await world.run(5);
    assert.deepEqual(restarts(world), ['delete Pod demo-1']);
    assert.match(notes(world, 'MemberRestarting')[0], /file system/);
  });

  test('of spec.storage.size stalls the cluster, and can be taken back', async () => {
    const world = await aClusterWithVolumes({ storage: { size: '10Gi' } });
    world.resizes = false;
    world.spec({ storage: { size: '100Ti' } });
    await world.run(3);
    const status = { allocatedResourceStatuses: { storage: 'ControllerResizeInfeasible' } };
    world.edit(CLAIMS, 'data-demo-0', { status });
    await world.run(1);
    assert.equal(world.condition('Stalled').reason, 'ExpansionInfeasible');
    world.spec({ storage: { size: '10Gi' } });
    await world.run(1);
    world.resizes = true;
    await world.until(isAtRest(world));
    assert.deepEqual([requests(world), deletions(world)], [Array(3).fill('10241Mi'), []]);
  });
});

suite('a claim that was enlarged by hand', () => {
  test('is left alone, and stops neither a rollout nor later growth', async () => {
    const world = await aClusterWithVolumes({ storage: { size: '10Gi' } });
    resize(world, 'demo-1', '50Gi');
    world.spec({ storage: { size: '15Gi' }, mysql: { config: { table_open_cache: 300 } } });
    await world.run(30);
    assert.deepEqual(requests(world), ['15Gi', '50Gi', '15Gi']);
    assert.deepEqual([restarts(world).length, deletions(world)], [4, []]);
    assert.deepEqual(planMysqlCluster(await world.observe()).actions, []);
  });

  test('is not lowered by a controller that has not seen the change yet', async () => {
    const world = await expanding();
    world.freezeCache(CLAIMS);
    world.resizes = false;
    resize(world, 'demo-0', '50Gi');
    world.used.set('demo-0', 9 * GIB);
    await world.run(2);
    assert.equal(world.requestOf('demo-0'), '50Gi');
  });
});
