import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  aRunningCluster,
  ask,
  condition,
  operations,
  restarts,
} from '../support/a-running-cluster.ts';
import { reporting } from '../support/passing-time.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';

const ACCEPTED = { replicas: 'accepted', clients: 'accepted' };
const NO_CLIENTS = { replicas: 'accepted', clients: 'refused', cause: 'init_connect fails' };
const NO_REPLICAS = { replicas: 'refused', clients: 'unchecked', cause: 'no cipher' };

/** Each member reports `before` until it is restarted, and then what `after` returns. */
async function rolling(before, after) {
  const world = await aRunningCluster();
  reporting(world, ({ member }) => ({
    logins: restarts(world).includes(`delete Pod ${member}`)
      ? after()
      : (before[member] ?? ACCEPTED),
  }));
  world.spec({ mysql: { config: { init_connect: 'DO 1' } } });
  const turns = async () => {
    for (let turn = 0; turn < 12; turn += 1) {
      await reconcileOnce(world);
      world.settle();
    }
    return (await reconcileOnce(world)).status;
  };
  return { world, turns };
}

test('a rollout waits for the login check, stops at a refusal, and a revert recovers', async () => {
  let logins = { replicas: 'accepted', clients: 'unchecked' };
  const { world, turns } = await rolling({}, () =>
    restarts(world).length > 1 ? ACCEPTED : logins,
  );
  assert.equal(condition(await turns(), 'PendingRestart'), 'True RestartWaits');
  logins = NO_CLIENTS;
  const status = await turns();
  assert.deepEqual(restarts(world), ['delete Pod demo-2']);
  assert.equal(condition(status, 'Stalled'), 'True LoginsRefused');
  assert.match(
    status.conditions.find(({ type }) => type === 'PendingRestart').message,
    /demo-2 refuses client logins \(init_connect fails\)/,
  );
  world.spec({ mysql: null });
  assert.equal(condition((await converge(world)).status, 'Stalled'), 'False Progressing');
  assert.deepEqual(restarts(world), ['delete Pod demo-2', 'delete Pod demo-2']);
});

test('a correction goes first to the replica that refuses logins', async () => {
  const { world, turns } = await rolling({ 'demo-1': NO_CLIENTS }, () => ACCEPTED);
  await turns();
  assert.equal(restarts(world)[0], 'delete Pod demo-1');
});

test('a primary that no restarted replica can rejoin is restarted after the first of them', async () => {
  const all = { 'demo-0': NO_REPLICAS, 'demo-1': NO_REPLICAS, 'demo-2': NO_REPLICAS };
  const { world, turns } = await rolling(all, () => ({
    replicas: 'accepted',
    clients: 'unchecked',
  }));
  reporting(world, ({ member, mysql }) =>
    member === 'demo-2' && restarts(world).length === 1
      ? { mysql: { ...mysql, ioRunning: false, lastError: 'SSL connection error' } }
      : {},
  );
  await turns();
  assert.deepEqual(restarts(world).slice(0, 2), ['delete Pod demo-2', 'delete Pod demo-0']);
});

test('without a primary, a correction reaches a member that refuses replication logins', async () => {
  const { world } = await rolling({ 'demo-1': NO_REPLICAS }, () => ACCEPTED);
  for (let turn = 0; turn < 6; turn += 1) {
    world.primary = null;
    await reconcileOnce(world);
    world.settle();
  }
  assert.deepEqual(restarts(world), ['delete Pod demo-1']);
});

test('a replica that falls behind does not get settings that lock logins out', async () => {
  const { world, turns } = await rolling({}, () => NO_CLIENTS);
  await turns();
  world.behind.set('demo-1', 'applies');
  await turns();
  assert.deepEqual(restarts(world), ['delete Pod demo-2']);
});

test('an older primary is not asked to switch over to a member that refuses logins', async () => {
  const world = await aRunningCluster();
  reporting(world, ({ member }) => (member === 'demo-2' ? { logins: NO_REPLICAS } : {}));
  ask(world, 'switchover', 'a to=demo-2');
  await reconcileOnce(world);
  const [{ state, message }] = operations(world);
  assert.equal(state, 'Refused');
  assert.match(message, /demo-2 refuses replication logins \(no cipher\)/);
});
