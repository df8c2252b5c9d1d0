import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONFIG_MAPS } from '@radondb/kube/resources';
import { aRunningCluster, condition, restarts } from '../support/a-running-cluster.ts';
import { notesOf, pass, reporting, statusOf } from '../support/passing-time.ts';
import { dataOf, type World } from '../support/world.ts';

const TURN_MS = 20_000;
const POLICY = {
  maxReplicas: 3,
  target: { activeSessions: 10 },
  scaleOutDelay: '1m',
  scaleInDelay: '2m',
  drainTimeout: '2m',
};
const scaling = (world: World) => condition(statusOf(world), 'Autoscaling');
const draining = (world: World): string[] =>
  JSON.parse(dataOf(world.get(CONFIG_MAPS, 'demo-config'), 'cluster.json')).autoscale?.draining ??
  [];

/** Two voters serve reads. All sessions are on demo-1, and stay there like pooled connections. */
async function underLoad(readers: number, change = {}) {
  const world = await aRunningCluster({ readers: { replicas: readers } });
  const clients = { active: 0, onReaders: 0, proxied: 0 };
  reporting(world, ({ member, mysql }) => ({
    load: { cpu: 0, connections: 0, activeSessions: member === 'demo-1' ? clients.active : 0 },
    draining: draining(world).includes(member),
    proxyConnections: clients.proxied,
    mysql: { ...mysql, connections: clients.onReaders },
  }));
  world.spec({ readers: { autoscale: { ...POLICY, ...change } } });
  const run = async (active: number, turns: number) => {
    clients.active = active;
    await pass(world, turns, TURN_MS);
    return world.running().filter((name) => name.includes('reader')).length;
  };
  return { world, clients, run };
}

test('a steady load changes nothing in the status', async () => {
  const { world, run } = await underLoad(0);
  await run(15, 3);
  const before = structuredClone(statusOf(world).autoscale);
  await run(15, 5);
  assert.deepEqual(statusOf(world).autoscale, before);
});

test('readers are added after the delay, as many as were needed throughout it', async () => {
  const { world, run } = await underLoad(0);
  const spec = structuredClone(world.cluster['spec']);
  assert.equal(await run(35, 1), 0);
  assert.equal(await run(500, 1), 0);
  assert.equal(await run(35, 2), 0);
  assert.equal(await run(35, 10), 2);
  assert.deepEqual(notesOf(world, 'ReadersAdded'), [
    'Scaling from 0 to 2 readers: the load is 175% of target.activeSessions',
  ]);
  assert.equal(statusOf(world).readyMembers, '5/5');
  assert.equal(statusOf(world).replicas, 3);
  assert.deepEqual(world.cluster['spec'], spec);
  assert.deepEqual(restarts(world), []);
});

test('a load that flaps changes nothing', async () => {
  const { world, run } = await underLoad(1);
  for (let round = 0; round < 4; round += 1) {
    assert.equal(await run(100, 3), 1);
    assert.equal(await run(0, 5), 1);
  }
  assert.deepEqual(world.events, []);
});

test('a long gap between two measurements does not count towards the delay', async () => {
  const { world, run } = await underLoad(0);
  await run(35, 1);
  world.nowMs += 3_600_000;
  assert.equal(await run(35, 3), 0);
  assert.equal(await run(35, 3), 2);
});

test('a reader drains first, and stays if the load returns', async () => {
  const { world, clients, run } = await underLoad(1);
  clients.onReaders = 1;
  assert.equal(await run(0, 9), 1);
  assert.deepEqual(draining(world), ['demo-reader-0']);
  assert.equal(scaling(world), 'True Draining');
  await run(25, 2);
  assert.deepEqual(draining(world), []);
  assert.equal(notesOf(world, 'ReaderKept').length, 1);

  assert.equal(await run(0, 9), 1);
  Object.assign(clients, { onReaders: 0, proxied: 1 });
  assert.equal(await run(0, 2), 1);
  clients.proxied = 0;
  assert.equal(await run(0, 4), 0);
  assert.match(notesOf(world, 'ReaderRemoved').join(), /demo-reader-0: it has no connections left/);
});

test('a lower maximum drains the surplus, for at most the drain timeout', async () => {
  const { world, clients, run } = await underLoad(2, { maxReplicas: 1 });
  clients.onReaders = 1;
  assert.equal(await run(100, 6), 2);
  assert.equal(await run(100, 9), 1);
  assert.match(notesOf(world, 'ReaderRemoved').join(), /demo-reader-1 with open connections/);
  assert.equal(scaling(world), 'False MaximumReached');
  assert.equal(notesOf(world, 'ReaderLimitReached').length, 1);
});

test('the minimum is kept, also through a pause', async () => {
  const { world, run } = await underLoad(0, { minReplicas: 1 });
  assert.equal(await run(0, 12), 1);
  world.spec({ paused: true });
  await run(0, 2);
  assert.equal(statusOf(world).autoscale?.readers, 1);
});

test('no reader is removed while a member reports no load', async () => {
  const world = await aRunningCluster({ readers: { replicas: 1, autoscale: POLICY } });
  await pass(world, 12, TURN_MS);
  assert.equal(scaling(world), 'Unknown LoadUnknown');
  assert.equal(statusOf(world).autoscale?.trend, undefined);
  assert.equal(statusOf(world).readyMembers, '4/4');
});
