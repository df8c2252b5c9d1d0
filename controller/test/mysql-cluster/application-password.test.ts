import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MYSQL_CLUSTERS, SECRETS, STATEFUL_SETS } from '@radondb/kube/resources';
import { aRunningCluster, restarts } from './a-running-cluster.ts';
import { notesOf, reporting } from './passing-time.ts';
import { converge } from './reconcile-once.ts';
import { at } from './world.ts';

async function rotate(world, id) {
  const password = () => at(world.get(SECRETS, 'demo-credentials'), 'data', 'password');
  const before = password();
  const annotations = { 'radondb.com/rotate-credentials': id };
  world.edit(MYSQL_CLUSTERS, 'demo', { metadata: { annotations } });
  await converge(world);
  assert.notEqual(password(), before);
}

test('a new password restarts no member whose agent reloads it', async () => {
  const world = await aRunningCluster();
  const template = () => at(world.get(STATEFUL_SETS, 'demo'), 'spec', 'template');
  const released = structuredClone(template());
  reporting(world, () => ({}));
  await converge(world);
  await rotate(world, 'one');
  await rotate(world, 'two');
  assert.deepEqual(restarts(world), []);
  assert.deepEqual(template(), released);
  assert.match(notesOf(world, 'CredentialsRotated')[0], /without a restart/);
});

test('one older agent is enough for a rolling restart', async () => {
  const world = await aRunningCluster();
  reporting(world, ({ member }) => (member === 'demo-2' ? { capabilities: [] } : {}));
  await converge(world);
  await rotate(world, 'one');
  assert.equal(restarts(world).length, 4);
  assert.match(notesOf(world, 'CredentialsRotated')[0], /after a rolling restart/);
});
