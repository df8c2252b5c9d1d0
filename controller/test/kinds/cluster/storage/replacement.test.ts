import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { PERSISTENT_VOLUME_CLAIMS as CLAIMS, MYSQL_CLUSTERS, PODS } from '@radondb/kube/resources';
import { GIB } from '../../../../src/kinds/cluster/storage/volume.ts';
import { ask } from '../support/a-running-cluster.ts';
import { aClusterWithVolumes, deletions, isAtRest, notes } from './storage-world.ts';

const large = (spec = {}) => aClusterWithVolumes({ storage: { size: '20Gi' }, ...spec });
const shrink = (world) => world.spec({ storage: { size: '5Gi' } });
const all = (what, count = 3) => Array.from({ length: count }, (_, i) => `demo-${i} ${what}`);
const notice = (world) => world.condition('VolumesReplaced');
const IN_JUNE = { schedule: '0 3 1 6 *', duration: '1h' };

suite('a smaller size or another class', () => {
  for (const replicas of [1, 2, 3, 5])
    test(`replaces ${replicas} volumes while as many complete voters remain`, async () => {
      const world = await large({ replicas });
      const { epoch } = world;
      world.onDeleteClaim = (member) => {
        assert.ok(!world.raft.includes(member));
        assert.equal(world.completeVoters().length, replicas);
      };
      shrink(world);
      await world.until(isAtRest(world));
      assert.deepEqual(world.volumes(), all('5Gi standard', replicas));
      assert.deepEqual(deletions(world).slice(-2), ['demo-0', `demo-${replicas}`]);
      assert.equal(world.epoch - epoch, replicas === 1 ? 2 : 1);
      assert.equal(notes(world, 'VolumeDeleted').length, replicas + 1);
      assert.equal(notes(world, 'VolumeReplacement').length, 2);
    });

  test('replaces the readers before the primary, and keeps a size that has grown', async () => {
    const storage = { size: '10Gi', expand: { maximum: '1Ti', step: '100%' } };
    const world = await aClusterWithVolumes({ storage, readers: { replicas: 2 } });
    world.dataBytes = 9 * GIB;
    await world.run(5);
    world.spec({ storage: { storageClassName: 'fast' } });
    await world.until(isAtRest(world));
    const readers = ['demo-reader-0', 'demo-reader-1'];
    assert.deepEqual(deletions(world), ['demo-1', 'demo-2', ...readers, 'demo-0', 'demo-3']);
    assert.ok(world.volumes().every((it) => it.endsWith(' 20Gi fast')));
  });

  test('replaces nothing when the spec only names what the volumes are', async () => {
    const world = await large();
    world.spec({ storage: { storageClassName: 'standard', size: '20480Mi' } });
    await world.run(10);
    assert.deepEqual([deletions(world), world.voters.length], [[], 3]);
  });

  test('replaces nothing that differed from the spec before the operator was upgraded', async () => {
    const world = await large({ storage: { size: '20Gi', storageClassName: 'fast' } });
    const annotations = { 'radondb.com/declared-size': null, 'radondb.com/declared-class': null };
    const spec = { storageClassName: 'old', resources: { requests: { storage: '90Gi' } } };
    world.edit(CLAIMS, 'data-demo-1', { metadata: { annotations }, spec });
    await world.run(10);
    assert.deepEqual([deletions(world), notice(world)], [[], undefined]);
  });

  test('is refused when the data would not fit, and new members get the old size', async () => {
    const world = await large();
    world.dataBytes = 4 * GIB;
    world.spec({ storage: { size: '5Gi' }, readers: { replicas: 1 } });
    await world.run(15);
    assert.equal(world.condition('Stalled').reason, 'DataDoesNotFit');
    assert.match(notice(world).message, /Set spec.storage.size to 6Gi or more/);
    assert.deepEqual([deletions(world), world.requestOf('demo-reader-0')], [[], '20Gi']);
    world.spec({ storage: { size: '6Gi' } });
    await world.until(isAtRest(world));
    assert.ok(world.volumes().every((it) => it.includes(' 6Gi ')));
  });

  test('stops and removes the temporary voter when the data outgrows the new size', async () => {
    const world = await large();
    shrink(world);
    await world.until(() => deletions(world).length === 1);
    world.dataBytes = 4.6 * GIB;
    await world.run(40);
    assert.deepEqual(deletions(world), ['demo-1', 'demo-3']);
    assert.deepEqual([notice(world).reason, world.completeVoters().length], ['DataDoesNotFit', 3]);
  });

  test('is refused for seven voters', async () => {
    const world = await large({ replicas: 7 });
    shrink(world);
    await world.run(3);
    assert.equal(world.condition('Stalled').reason, 'TooManyVoters');
  });

  test('deletes no data while the new class provides no volume, and can be corrected', async () => {
    const world = await large();
    world.spec({ storage: { storageClassName: 'misspelt' } });
    await world.run(20);
    assert.deepEqual(deletions(world), []);
    assert.match(notice(world).message, /demo-3 cannot be scheduled/);
    world.spec({ storage: { storageClassName: 'standard' } });
    await world.until(isAtRest(world));
    assert.deepEqual(world.volumes(), all('20Gi standard'));
    assert.deepEqual(new Set(deletions(world)), new Set(['demo-3']));
  });

  test('uses a retained volume for the temporary voter, and retains it again', async () => {
    const world = await large({ replicas: 5 });
    world.spec({ replicas: 3 });
    await world.until(() => isAtRest(world)() && world.running().length === 3);
    shrink(world);
    await world.until(isAtRest(world));
    assert.deepEqual(deletions(world), ['demo-1', 'demo-2', 'demo-0']);
  });

  test('takes a member back when another voter fails before its volume is deleted', async () => {
    const world = await large();
    shrink(world);
    await world.until(() => world.voters.includes('demo-3') && !world.voters.includes('demo-1'));
    world.down.add('demo-3');
    await world.run(15);
    assert.deepEqual([deletions(world), world.voters.includes('demo-1')], [[], true]);
  });

  test('replaces a claim again that was created just before the class changed back', async () => {
    const world = await large();
    world.spec({ storage: { storageClassName: 'fast' } });
    await world.until(() => world.claim('demo-1')?.spec.storageClassName === 'fast');
    world.spec({ storage: { storageClassName: 'standard' } });
    await world.until(isAtRest(world));
    assert.deepEqual(world.volumes(), all('20Gi standard'));
  });

  test('schedules a replaced member without regard to the temporary voter', async () => {
    const world = await large();
    shrink(world);
    await world.until(() => deletions(world).length === 2);
    const [{ labelSelector }] = world.get(PODS, 'demo-1').spec.topologySpreadConstraints;
    assert.deepEqual(labelSelector.matchExpressions.at(-1).values, ['demo-3']);
  });

  test('keeps the volume of the temporary voter while a declared voter is down', async () => {
    const world = await large();
    shrink(world);
    await world.until(() => world.cluster.status.storage.replacement?.phase === 'Finishing');
    await world.until(() => !world.raft.includes('demo-3'));
    world.down.add('demo-2');
    await world.run(10);
    assert.match(notice(world).message, /the volume of demo-3 is kept while demo-2/);
    assert.ok(!deletions(world).includes('demo-3'));
    world.down.clear();
    await world.until(isAtRest(world));
    assert.equal(deletions(world).at(-1), 'demo-3');
  });

  test('never deletes the pod of a voter whose claim the user has deleted', async () => {
    const world = await large();
    world.edit(CLAIMS, 'data-demo-2', { metadata: { deletionTimestamp: 'now' } });
    await world.run(10);
    assert.deepEqual(world.writes, []);
  });

  test('switches over to a promotable voter, and not back to the old volume', async () => {
    const primary = {
      preferred: { members: ['demo-0'] },
      nonPromotable: { members: ['demo-1'] },
      switchBack: { delay: '0s' },
    };
    const world = await large({ primary });
    shrink(world);
    await world.until(() => deletions(world).includes('demo-0'));
    const switchovers = world.writes.filter((it) => it.startsWith('switchover'));
    assert.deepEqual(switchovers, ['switchover from demo-0 to demo-2']);
  });
});

suite('a replacement waits', () => {
  test('for the maintenance window, which the user can override', async () => {
    const world = await large({ maintenance: IN_JUNE });
    shrink(world);
    await world.run(10);
    assert.deepEqual([notice(world).reason, world.running().length], ['ReplacementWaits', 3]);
    assert.deepEqual(world.cluster.status.maintenance.pending, ['replacement of the volumes']);
    ask(world, 'maintenance', 'now');
    await world.until(isAtRest(world));
    assert.deepEqual(world.volumes(), all('5Gi standard'));
  });

  test('with all voters when the window closes or the cluster is paused', async () => {
    for (const spec of [{ maintenance: IN_JUNE }, { paused: true }]) {
      const world = await large();
      shrink(world);
      await world.until(() => deletions(world).length === 1 && world.wanted.includes('demo-1'));
      world.spec(spec);
      await world.run(20);
      assert.deepEqual([deletions(world), world.completeVoters().length], [['demo-1'], 4]);
      world.spec({ maintenance: null, paused: null });
      await world.until(isAtRest(world));
      assert.deepEqual(world.volumes(), all('5Gi standard'));
    }
  });

  const unsound = { type: 'DataSound', status: 'False', reason: 'XaRolledBack', message: 'rows' };
  const store = { volume: { claimName: 'backups' } };
  const fence = { metadata: { annotations: { 'radondb.com/fenced-members': 'demo-2' } } };
  for (const [what, cause, expected] of [
    ['the temporary voter lags', (world) => world.behind.set('demo-3', 'applies'), /catching up/],
    ['a copy may lack rows', (world) => (world.findings = [unsound]), /may differ/],
    [
      'the size of the data is unknown',
      (world) => (world.measuresVolumes = false),
      /has not reported/,
    ],
    ['a member is fenced', (world) => world.edit(MYSQL_CLUSTERS, 'demo', fence), /is fenced/],
    ['the binlog is not archived', (world) => world.spec({ backup: { store } }), /Archiving/],
  ])
    test(`while ${what}`, async () => {
      const world = await large();
      cause(world);
      await world.run(25);
      shrink(world);
      await world.run(25);
      assert.deepEqual(deletions(world), []);
      assert.match(notice(world).message, expected);
    });
});
