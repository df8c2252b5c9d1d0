/** A GitOps tool can remove an annotation, or set it back to the value in Git. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aRunningCluster, ask, operations, restarts } from '../support/a-running-cluster.ts';
import { pass } from '../support/passing-time.ts';
import { converge } from '../support/reconcile-once.ts';
import type { World } from '../support/world.ts';

const deletions = (world: World) => restarts(world).filter((it) => it.startsWith('delete'));

async function restarted(...ids: string[]): Promise<World> {
  const world = await aRunningCluster({ readers: { replicas: 1 } });
  for (const id of ids) {
    ask(world, 'restart', id);
    await converge(world);
  }
  assert.equal(deletions(world).length, 4 * ids.length);
  world.writes.length = 0;
  return world;
}

for (const value of [null, '', 'r1']) {
  test(`nothing restarts when the restart annotation goes from r2 to ${JSON.stringify(value)}`, async () => {
    const world = await restarted('r1', 'r2');
    ask(world, 'restart', value);
    const { status } = await converge(world);
    assert.deepEqual(restarts(world), []);
    assert.equal(status.conditions?.find((it) => it.type === 'Ready')?.status, 'True');
    ask(world, 'restart', 'r3');
    await converge(world);
    assert.equal(deletions(world).length, 4);
  });
}

test('without the annotation, a changed setting still restarts each member once', async () => {
  const world = await restarted('r1');
  ask(world, 'restart', null);
  world.spec({ mysql: { config: { table_open_cache: 1_000 } } });
  await converge(world);
  assert.equal(deletions(world).length, 4);
});

test('removing the annotation during the restart ends it, and repeats no part of it', async () => {
  const world = await aRunningCluster();
  ask(world, 'restart', 'r1');
  while (deletions(world).length === 0) await pass(world, 1);
  ask(world, 'restart', null);
  await converge(world);
  assert.deepEqual(restarts(world), ['delete Pod demo-2']);
  assert.match(operations(world)[0]?.message ?? '', /withdrawn/);
});
