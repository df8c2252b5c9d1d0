/** A requested rebuild starts once and is reported, or is refused with a remedy. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { PODS } from '@radondb/kube/resources';
import {
  aRunningCluster,
  ask,
  restarts as moves,
  operations,
} from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import type { World } from '../support/world.ts';

const pause = (world: World): void => world.spec({ paused: true });

suite('a rebuild that is asked for by annotation', () => {
  const asked = (world: World): readonly string[] =>
    world.writes.filter((it) => it.startsWith('rebuild'));

  test('is sent once, shows its progress, and is done when the member is a full voter again', async () => {
    const world = await aRunningCluster();
    ask(world, 'rebuild', 'a member=demo-1');
    await reconcileOnce(world);
    assert.deepEqual(asked(world), ['rebuild demo-1']);
    assert.equal(operations(world)[0]?.state, 'Running');
    assert.notEqual(operations(world)[0]?.acceptedAt, undefined);
    await reconcileOnce(world);
    assert.equal(operations(world)[0]?.message, 'demo-1 is cloning: 3 of 200 MiB.');
    await converge(world);
    const [done] = operations(world);
    assert.equal(done?.state, 'Done');
    assert.match(
      done?.message ?? '',
      /demo-1 has a new copy of the data, follows demo-0 and is a full voter/,
    );
    const event = world.events.find(({ reason }) => reason === 'OperationDone');
    assert.deepEqual([event?.action, event?.type], ['Rebuild', 'Normal']);
    ask(world, 'rebuild', null);
    await converge(world);
    ask(world, 'rebuild', 'a member=demo-1');
    await converge(world);
    assert.equal(asked(world).length, 1, 'the same ID is not carried out again');
    assert.deepEqual(moves(world), []);
  });

  for (const [why, value, expected, prepare] of [
    [
      'names no member',
      'a',
      /radondb\.com\/rebuild does not name a member.*It must be ID member=MEMBER/,
    ],
    ['names nobody', 'a member=demo-7', /demo-7 is not a member/],
    ['names the primary', 'a member=demo-0', /demo-0 is the primary.*switch over first/],
    [
      'names a member while another one is away',
      'a member=demo-1',
      /would depend on demo-1, because demo-2 has failed: mysqld does not start: bring it back first/,
      (world: World) => void world.broken.add('demo-2'),
    ],
    [
      'names a member whose agent does not answer',
      'a member=demo-1',
      /demo-1 does not answer/,
      (world: World) => world.remove(PODS, 'demo-1'),
    ],
    [
      'is refused by the member',
      'a member=demo-1',
      /demo-2 has not yet received all that the primary has; then retry with another ID/,
      (world: World) => {
        world.rebuildRefused = 'demo-2 has not yet received all that the primary has';
      },
    ],
    [
      'comes while nobody is primary',
      'a member=demo-1',
      /no available primary/,
      (world: World) => {
        world.primary = null;
      },
    ],
    ['comes while the cluster is paused', 'a member=demo-1', /spec\.paused/, pause],
  ] as const) {
    test(`that ${why} is refused with a remedy`, async () => {
      const world = await aRunningCluster();
      prepare?.(world);
      ask(world, 'rebuild', value);
      for (let turn = 0; turn < 3; turn += 1) await reconcileOnce(world);
      const [refused] = operations(world);
      assert.equal(refused?.state, 'Refused');
      assert.match(refused?.message ?? '', expected);
      assert.deepEqual(asked(world), []);
      const told = world.events.filter(({ reason }) => reason === 'OperationRefused');
      assert.equal(told.length, 1);
    });
  }

  test('of the only member, or of one of two, is refused', async () => {
    const one = await aRunningCluster({ replicas: 1 });
    ask(one, 'rebuild', 'a member=demo-0');
    await reconcileOnce(one);
    assert.match(operations(one)[0]?.message ?? '', /the only member/);
    const two = await aRunningCluster({ replicas: 2 });
    ask(two, 'rebuild', 'a member=demo-1');
    await reconcileOnce(two);
    assert.match(operations(two)[0]?.message ?? '', /demo-0 and demo-1 are the only voters/);
    assert.deepEqual([...asked(one), ...asked(two)], []);
  });

  test('is asked for once wherever the controller is killed or an answer is lost', async () => {
    for (let most = 0; most < 6; most += 1) {
      for (const lost of [null, 'before', 'after'] as const) {
        const world = await aRunningCluster();
        ask(world, 'rebuild', 'a member=demo-1');
        world.rebuildLost = lost;
        await reconcileOnce(world, most);
        await reconcileOnce(world);
        await converge(world);
        assert.deepEqual(asked(world), ['rebuild demo-1'], `killed after ${most}, ${lost}`);
        assert.equal(operations(world)[0]?.state, 'Done', `killed after ${most}, ${lost}`);
      }
    }
  });

  test('is retried after a newer epoch has interrupted it, even if it is refused for a while', async () => {
    const world = await aRunningCluster();
    ask(world, 'rebuild', 'a member=demo-1');
    await reconcileOnce(world);
    world.rebuilds.clear();
    world.rebuildRefused = 'no primary is available that it could be cloned from';
    await reconcileOnce(world);
    const [waiting] = operations(world);
    assert.equal(waiting?.state, 'Running');
    assert.match(waiting?.message ?? '', /Waiting: no primary is available/);
    world.rebuildRefused = null;
    await converge(world);
    assert.equal(operations(world)[0]?.state, 'Done');
    assert.equal(asked(world).length, 2);
  });

  test('is withdrawn by removing the annotation, and is not retried', async () => {
    const world = await aRunningCluster();
    ask(world, 'rebuild', 'a member=demo-1');
    await reconcileOnce(world);
    world.rebuilds.clear();
    ask(world, 'rebuild', null);
    await converge(world);
    assert.equal(operations(world)[0]?.state, 'Failed');
    assert.match(operations(world)[0]?.message ?? '', /withdrawn/);
    assert.equal(asked(world).length, 1);
  });

  test('fails if the member never accepts it', async () => {
    const world = await aRunningCluster();
    ask(world, 'rebuild', 'a member=demo-1');
    world.rebuildLost = 'before';
    await reconcileOnce(world);
    world.remove(PODS, 'demo-1');
    world.nowMs += 61_000;
    await reconcileOnce(world);
    assert.equal(operations(world)[0]?.state, 'Failed');
    assert.match(operations(world)[0]?.message ?? '', /demo-1 does not answer; then retry/);
  });

  test('does not hold up a switchover, and another rebuild waits for it', async () => {
    const world = await aRunningCluster();
    ask(world, 'rebuild', 'a member=demo-1');
    await reconcileOnce(world);
    ask(world, 'rebuild', 'a member=demo-1');
    ask(world, 'switchover', 'b to=demo-2');
    await reconcileOnce(world);
    assert.deepEqual(moves(world), ['switchover from demo-0 to demo-2']);
    await converge(world);
    assert.deepEqual(
      operations(world).map(({ operation, state }) => `${operation} ${state}`),
      ['switchover Done', 'rebuild Done'],
    );
  });
});
