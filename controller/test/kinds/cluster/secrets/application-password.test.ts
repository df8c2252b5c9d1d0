import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { test } from 'node:test';
import { MYSQL_CLUSTERS, SECRETS, STATEFUL_SETS } from '@radondb/kube/resources';
import { aRunningCluster, ask, restarts } from '../support/a-running-cluster.ts';
import { notesOf, pass, reporting, statusOf } from '../support/passing-time.ts';
import { converge } from '../support/reconcile-once.ts';
import { at } from '../support/world.ts';

const keyOf = (world, key: string, secret = 'demo-credentials'): string =>
  atob(world.get(SECRETS, secret).data[key] ?? '');

/** The members that have read the Secret, and whether the primary has applied it. */
function withAgents(world, state = { stale: '', isApplied: true }): void {
  reporting(world, ({ member }) => {
    const hmac = createHmac('sha256', keyOf(world, 'agent', 'demo-internal'));
    const digest = hmac.update(keyOf(world, 'next-password')).digest('hex');
    return {
      ...(member !== state.stale && { nextPasswordRead: digest }),
      ...(member === world.primary && state.isApplied && { nextPasswordSet: digest }),
    };
  });
}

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
  withAgents(world);
  await converge(world);
  await rotate(world, 'one');
  await rotate(world, 'two');
  assert.deepEqual(restarts(world), []);
  assert.deepEqual(template(), released);
  assert.match(notesOf(world, 'CredentialsRotated')[0], /without a restart/);
});

test('a new password is published only when MySQL accepts it and every member has it', async () => {
  const world = await aRunningCluster();
  const state = { stale: '', isApplied: false };
  withAgents(world, state);
  const keys = () =>
    ['previous-password', 'password', 'next-password'].map((it) => keyOf(world, it));
  const [, old] = keys();
  ask(world, 'rotate-credentials', 'one');
  await pass(world, 4);
  const [, , next] = keys();
  assert.deepEqual(keys(), ['', old, next]);
  Object.assign(state, { stale: 'demo-2', isApplied: true });
  await pass(world, 4);
  assert.deepEqual(keys(), ['', old, next]);
  assert.match(
    statusOf(world).conditions.find((it) => it.type === 'PasswordChangePending').message,
    /demo-2/,
  );
  state.stale = '';
  await pass(world, 4, 900_000);
  assert.deepEqual(keys(), [old, next, '']);
  await pass(world, 2);
  assert.deepEqual(keys(), ['', next, '']);
});

test('the Secret gets the annotation of a rotation together with the new password', async () => {
  const world = await aRunningCluster();
  const state = { stale: '', isApplied: false };
  withAgents(world, state);
  const stamps = () =>
    ['rotate-credentials', 'pending-rotation'].map(
      (it) => world.get(SECRETS, 'demo-credentials').metadata.annotations[`radondb.com/${it}`],
    );
  ask(world, 'rotate-credentials', 'one');
  await pass(world, 4);
  assert.deepEqual(stamps(), [undefined, 'one']);
  const next = keyOf(world, 'next-password');
  state.isApplied = true;
  await pass(world, 4);
  assert.deepEqual([keyOf(world, 'password'), ...stamps()], [next, 'one', undefined]);
  state.isApplied = false;
  ask(world, 'rotate-credentials', 'two');
  await pass(world, 4);
  assert.deepEqual(stamps(), ['one', 'two']);
  world.spec({ replicas: 0 });
  await rotate(world, 'three');
  assert.deepEqual(stamps(), ['three', undefined]);
});

test('a hibernated cluster gets its new password at once', async () => {
  const world = await aRunningCluster();
  world.spec({ replicas: 0 });
  await converge(world);
  await rotate(world, 'one');
  assert.equal(keyOf(world, 'previous-password'), '');
});

test('a lost Secret comes back with the user and the database that it had', async () => {
  const world = await aRunningCluster();
  world.edit(SECRETS, 'demo-credentials', { data: { username: btoa('shop'), database: '' } });
  await converge(world);
  world.remove(SECRETS, 'demo-credentials');
  await converge(world);
  assert.deepEqual([keyOf(world, 'username'), keyOf(world, 'database')], ['shop', '']);
});
