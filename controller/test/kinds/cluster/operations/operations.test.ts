/**
 * Restarts and fencing by annotation, and how long requests are remembered. Switchovers and
 * rebuilds have their own files.
 */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { MysqlClusterStatus } from '@radondb/api';
import { PODS } from '@radondb/kube/resources';
import {
  aRunningCluster,
  ask,
  restarts as moves,
  operations,
} from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';

suite('a restart that is asked for by annotation', () => {
  test('of one replica restarts that one only', async () => {
    const world = await aRunningCluster();
    ask(world, 'restart-member', 'a member=demo-1');
    await converge(world);
    assert.deepEqual(moves(world), ['delete Pod demo-1']);
    assert.equal(operations(world)[0]?.state, 'Done');
    assert.ok(world.events.some(({ note }) => note === 'Restarting demo-1 on request'));
    await converge(world);
    assert.equal(moves(world).length, 1);
  });

  test('of the primary switches over first', async () => {
    const world = await aRunningCluster();
    ask(world, 'restart-member', 'a member=demo-0');
    await converge(world);
    assert.deepEqual(moves(world), ['switchover from demo-0', 'delete Pod demo-0']);
    assert.equal(operations(world)[0]?.message, 'demo-0 has been restarted.');
  });

  test('waits while another member is away, says so, and can be withdrawn', async () => {
    const world = await aRunningCluster();
    world.broken.add('demo-2');
    ask(world, 'restart-member', 'a member=demo-1');
    for (let turn = 0; turn < 3; turn += 1) await reconcileOnce(world);
    const [waiting] = operations(world);
    assert.equal(waiting?.state, 'Running');
    assert.match(waiting?.message ?? '', /demo-2 is not ready yet/);
    ask(world, 'restart-member', null);
    await reconcileOnce(world);
    assert.equal(operations(world)[0]?.state, 'Refused');
    assert.deepEqual(moves(world), []);
  });

  test('of all restarts them in turn, and ends when the last is back', async () => {
    const world = await aRunningCluster();
    ask(world, 'restart', '2026-11-27');
    await reconcileOnce(world);
    assert.equal(operations(world)[0]?.state, 'Running');
    await converge(world);
    assert.deepEqual(moves(world), [
      'delete Pod demo-2',
      'delete Pod demo-1',
      'switchover from demo-0',
      'delete Pod demo-0',
    ]);
    assert.equal(operations(world)[0]?.state, 'Done');
  });

  test('of an unknown member, or one without a pod, is refused', async () => {
    const world = await aRunningCluster();
    ask(world, 'restart-member', 'a member=other-0');
    await reconcileOnce(world);
    assert.match(operations(world)[0]?.message ?? '', /other-0 is not a member/);
    world.remove(PODS, 'demo-2');
    ask(world, 'restart-member', 'b member=demo-2');
    await reconcileOnce(world);
    assert.match(operations(world)[0]?.message ?? '', /demo-2 has no pod to restart/);
  });
});

test('the latest 16 requests are remembered', async () => {
  const world = await aRunningCluster();
  for (let i = 0; i < 20; i += 1) {
    ask(world, 'switchover', `r${i} to=nobody-0`);
    await reconcileOnce(world);
  }
  const ids = operations(world).map(({ id }) => id);
  assert.equal(ids.length, 16);
  assert.equal(ids[0], 'r19');
});

test('a request is remembered while its annotation exists, however many follow it', async () => {
  const world = await aRunningCluster();
  ask(world, 'restart-member', 'a member=demo-1');
  await converge(world);
  for (let i = 0; i < 20; i += 1) {
    ask(world, 'switchover', `r${i} to=nobody-0`);
    await reconcileOnce(world);
  }
  await converge(world);
  assert.deepEqual(moves(world), ['delete Pod demo-1']);
  assert.equal(operations(world).length, 16);
});

suite('members that are declared fenced', () => {
  test('are fenced and reported, and unfenced when the annotation no longer names them', async () => {
    const world = await aRunningCluster();
    ask(world, 'fenced-members', 'demo-1, nobody-7');
    for (let turn = 0; turn < 3; turn += 1) await reconcileOnce(world);
    assert.deepEqual([...world.fenced], ['demo-1']);
    assert.deepEqual(
      world.writes.filter((it) => it.includes('fence')),
      ['fence demo-1'],
    );
    const { members, conditions } = world.cluster['status'] as MysqlClusterStatus;
    assert.equal(members?.find(({ name }) => name === 'demo-1')?.fenced, true);
    assert.equal(conditions?.find(({ type }) => type === 'Ready')?.status, 'False');
    assert.ok(world.events.some(({ reason }) => reason === 'MemberFenced'));
    ask(world, 'fenced-members', null);
    await converge(world);
    assert.deepEqual([...world.fenced], []);
    assert.ok(world.events.some(({ reason }) => reason === 'MemberUnfenced'));
  });

  test('keep serving if they are the primary, and the reason is reported', async () => {
    const world = await aRunningCluster();
    ask(world, 'fenced-members', 'demo-0');
    await reconcileOnce(world);
    assert.equal(world.primary, 'demo-0');
    const told = world.events.find(({ reason }) => reason === 'FenceFailed');
    assert.match(told?.note ?? '', /demo-0 is not fenced yet: .*switch over first/);
  });

  test('are not touched while the cluster is paused', async () => {
    const world = await aRunningCluster({ paused: false });
    world.spec({ paused: true });
    ask(world, 'fenced-members', 'demo-1');
    await reconcileOnce(world);
    assert.deepEqual([...world.fenced], []);
  });
});
