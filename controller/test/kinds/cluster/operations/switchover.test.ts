/** A requested switchover is executed once, or is refused with a remedy. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { applyActions } from '../../../../src/kinds/cluster/apply.ts';
import { planMysqlCluster } from '../../../../src/kinds/cluster/plan.ts';
import {
  aRunningCluster,
  ask,
  restarts as moves,
  operations,
} from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import type { World } from '../support/world.ts';

suite('a switchover that is asked for by annotation', () => {
  test('is executed once, and its outcome appears in the status and in an event', async () => {
    const world = await aRunningCluster();
    ask(world, 'switchover', '2026-11-27T16:00:00Z to=demo-2');
    await converge(world);
    assert.deepEqual(moves(world), ['switchover from demo-0 to demo-2']);
    const [done] = operations(world);
    assert.deepEqual(
      { ...done, startedAt: '', finishedAt: '' },
      {
        operation: 'switchover',
        id: '2026-11-27T16:00:00Z',
        state: 'Done',
        member: 'demo-2',
        from: 'demo-0',
        to: 'demo-2',
        epoch: 2,
        writesShutMs: 20,
        message: 'demo-0 → demo-2, epoch 2, writes were paused for 20 ms',
        startedAt: '',
        finishedAt: '',
      },
    );
    const event = world.events.find(({ reason }) => reason === 'OperationDone');
    assert.match(event?.note ?? '', /^switchover 2026-11-27T16:00:00Z: demo-0 → demo-2/);
    ask(world, 'switchover', null);
    await converge(world);
    ask(world, 'switchover', '2026-11-27T16:00:00Z to=demo-1');
    await converge(world);
    assert.equal(moves(world).length, 1, 'the same ID is not carried out again');
    ask(world, 'switchover', 'another');
    await converge(world);
    assert.equal(moves(world).length, 2);
    assert.deepEqual(
      operations(world).map(({ id }) => id),
      ['another', '2026-11-27T16:00:00Z'],
    );
  });

  for (const [why, value, expected, prepare] of [
    ['makes no sense', 'now! please', /radondb\.com\/switchover .*It must be ID/],
    ['names no member', 'a to=demo-7', /demo-7 is not a member.*demo-0, demo-1, demo-2/],
    ['names the primary', 'a to=demo-0', /demo-0 is already the primary/],
    [
      'comes while the cluster is paused',
      'a',
      /spec\.paused to false.*another ID/,
      (world: World) => world.spec({ paused: true }),
    ],
    [
      'comes while the stored spec is not valid',
      'a',
      /Stalled/,
      (world: World) => world.spec({ replicas: -4 }),
    ],
    [
      'comes while nobody is primary',
      'a',
      /no available primary.*Available/,
      (world: World) => {
        world.primary = null;
      },
    ],
    [
      'is refused by the primary',
      'a',
      /connection 7 has been in a transaction/,
      (world: World) => {
        world.switchoverRefused =
          'connection 7 has been in a transaction for 60 s: end it, or wait';
      },
    ],
  ] as const) {
    test(`that ${why} is refused with a remedy`, async () => {
      const world = await aRunningCluster();
      prepare?.(world);
      ask(world, 'switchover', value);
      for (let turn = 0; turn < 3; turn += 1) await reconcileOnce(world);
      const [refused] = operations(world);
      assert.equal(refused?.state, 'Refused');
      assert.match(refused?.message ?? '', expected);
      assert.equal(world.epoch, 1);
      const told = world.events.filter(({ reason }) => reason === 'OperationRefused');
      assert.equal(told.length, 1);
      assert.match(told[0]?.note ?? '', expected);
    });
  }

  test('is not carried out by a controller whose cache is older than the answer', async () => {
    const world = await aRunningCluster();
    ask(world, 'switchover', 'a');
    const old = await world.observe();
    await converge(world);
    const events: string[] = [];
    const deps = {
      client: world.client,
      members: world.members,
      record: ({ reason }: { reason: string }) => void events.push(reason),
      now: () => '',
    };
    const { actions } = planMysqlCluster(old);
    assert.ok(
      actions.some((it) => it.do === 'order-operation'),
      'it looks new from there',
    );
    await assert.rejects(applyActions(deps, old, actions, new AbortController().signal), {
      reason: 'Conflict',
    });
    assert.equal(moves(world).length, 1);
    assert.deepEqual(events, []);
  });

  test('is executed at most once wherever the controller is killed, and its outcome is reported', async () => {
    for (let most = 0; most < 6; most += 1) {
      const world = await aRunningCluster();
      ask(world, 'switchover', 'a');
      await reconcileOnce(world, most);
      for (let turn = 0; turn < 4; turn += 1) {
        world.nowMs += 600_000;
        await reconcileOnce(world);
        world.settle();
      }
      assert.ok(moves(world).length <= 1, `killed after ${most}: ${moves(world).join()}`);
      const [record] = operations(world);
      const expected = moves(world).length === 1 ? 'Done' : 'Failed';
      assert.equal(record?.state, expected, `killed after ${most}`);
      assert.equal(world.primary, expected === 'Done' ? 'demo-1' : 'demo-0');
    }
  });

  test('whose answer is lost is looked up in the members’ log', async () => {
    const world = await aRunningCluster();
    world.loseAnswer = true;
    ask(world, 'switchover', 'a');
    await reconcileOnce(world);
    assert.equal(operations(world)[0]?.state, 'Running');
    await converge(world);
    const [done] = operations(world);
    assert.equal(done?.state, 'Done');
    assert.match(done?.message ?? '', /demo-0 → demo-1, epoch 2/);
    assert.equal(moves(world).length, 1);
  });

  test('does not come between the steps of a rolling restart', async () => {
    for (let turns = 0; turns < 8; turns += 1) {
      const world = await aRunningCluster();
      world.spec({ mysql: { config: { table_open_cache: 300 } } });
      for (let turn = 0; turn < turns; turn += 1) {
        await reconcileOnce(world);
        world.settle();
      }
      ask(world, 'switchover', 'a');
      for (let turn = 0; turn < 30; turn += 1) {
        const { actions } = await reconcileOnce(world);
        const orders = actions.filter((it) =>
          ['order-operation', 'delete-pod', 'switchover'].includes(it.do),
        );
        assert.ok(orders.length <= 1, `after ${turns}: ${JSON.stringify(orders)}`);
        world.settle();
      }
      assert.equal(new Set(world.revisions()).size, 1);
    }
  });

  test('waits for the restart of a member that was asked for with it', async () => {
    const world = await aRunningCluster();
    world.loseAnswer = true;
    const annotations = {
      'radondb.com/switchover': 'a to=demo-2',
      'radondb.com/restart-member': 'b member=demo-2',
    };
    world.edit(MYSQL_CLUSTERS, 'demo', { metadata: { annotations } });
    for (let turn = 0; turn < 10; turn += 1) {
      await reconcileOnce(world);
      const running = operations(world).filter(({ state }) => state === 'Running');
      assert.ok(running.length <= 1, JSON.stringify(running));
      world.settle();
    }
    assert.deepEqual(moves(world), [
      'switchover from demo-0 to demo-2',
      'switchover from demo-2',
      'delete Pod demo-2',
    ]);
    assert.deepEqual(
      operations(world).map(({ state }) => state),
      ['Done', 'Done'],
    );
  });
});
