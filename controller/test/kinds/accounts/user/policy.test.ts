import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiError } from '@radondb/kube';
import { MYSQL_CLUSTERS, MYSQL_USERS, SECRETS } from '@radondb/kube/resources';
import { conditionsOf, DONE, messageOf, START_MS, World } from '../world.ts';

const NAME = { namespace: 'shop', name: 'app' };
const SECRET = { namespace: 'shop', name: 'app-mysql' };
const HOUR_MS = 3_600_000;
const PERSONAL = {
  username: 'alice',
  groups: ['support'],
  passwordHash: `$A$005$${'a'.repeat(63)}`,
};
const ALLOWED = {
  audit: 'WithValues',
  groups: [{ name: 'support', schemas: ['a'], privileges: ['select'] }],
};

async function aWorld(spec) {
  const world = await World.open({ accounts: { personal: ALLOWED } });
  world.shareClock();
  await world.put(MYSQL_USERS, NAME, { spec: { clusterRef: { name: 'demo' }, ...spec } });
  return world;
}
const user = (world) => world.read(MYSQL_USERS, NAME);
const kinds = (world) => world.asked.splice(0).map(({ request }) => request.kind);

/** @param hook changes of the registered webhook, or the status with which reading it fails */
const withWebhook = (world, hook = {}, sinceMs = START_MS - 1_000) =>
  new Proxy(world.client, {
    get:
      (client, key) =>
      async (resource, ...rest) => {
        if (resource.kind !== 'ValidatingWebhookConfiguration')
          return await client[key](resource, ...rest);
        if (typeof hook === 'number') throw new ApiError({ message: 'no', code: hook, reason: '' });
        const webhooks = [{ name: 'validate.radondb.com', failurePolicy: 'Fail', ...hook }];
        return { metadata: { creationTimestamp: new Date(sinceMs).toISOString() }, webhooks };
      },
  });

test('while a member is unsupported, nothing that its agent must enforce is sent', async () => {
  const report = (world, conditions) =>
    world.setStatus(MYSQL_CLUSTERS, { namespace: 'shop', name: 'demo' }, { conditions });
  for (const [spec, meanwhile] of [
    [{ expiresAt: '2026-01-02T00:00:00Z' }, ['lockAccount']],
    [{ audit: 'WithValues' }, ['lockAccount']],
    [{ lockout: { failedLogins: 3, days: 1 } }, []],
    [{ administrator: true }, []],
    [{ binlogAccess: true }, []],
    [{ hosts: ['10.0.0.0/8'] }, []],
  ]) {
    await using world = await aWorld({});
    await report(world, [{ type: 'ConfigApplied', status: 'False', reason: 'AgentTooOld' }]);
    await world.reconcileUser('shop/app');
    assert.deepEqual(kinds(world), ['ensureAccount']);
    await world.patch(MYSQL_USERS, NAME, { spec });
    await world.reconcileUser('shop/app');
    assert.deepEqual(kinds(world), meanwhile);
    assert.equal(conditionsOf(user(world)).Ready, 'False AgentTooOld');
    await report(world, []);
    await world.reconcileUser('shop/app');
    assert.equal(conditionsOf(user(world)).Ready, 'True InForce');
  }
});

test('an account is reported as expired at its time', async () => {
  await using world = await aWorld({ expiresAt: '2026-01-01T01:00:10+01:00' });
  await world.reconcileUser('shop/app');
  assert.deepEqual(await world.reconcileUser('shop/app'), {
    outcome: 'InForce',
    requeueAfterMs: 10_000,
  });
  world.nowMs += 10_000;
  await world.reconcileUser('shop/app');
  assert.equal(conditionsOf(user(world)).Ready, 'False Expired');
});

test('a password is rotated once for each scheduled time, and only after MySQL has accepted it', async () => {
  await using world = await aWorld({});
  const password = async () => {
    await world.reconcileUser('shop/app');
    return world.read(SECRETS, SECRET).data.password;
  };
  const first = await password();
  world.nowMs += 48 * HOUR_MS;
  const passwordRotation = { schedule: '0 3 * * *', timeZone: 'Europe/Berlin' };
  await world.patch(MYSQL_USERS, NAME, { spec: { passwordRotation } });
  assert.equal(await password(), first);
  world.nowMs += 2 * HOUR_MS - 1;
  assert.equal(await password(), first);
  world.nowMs += 1;
  world.answer = () => 'late';
  assert.equal(await password(), first);
  world.answer = () => DONE;
  const second = await password();
  assert.notEqual(second, first);
  assert.equal(await password(), second);
  assert.equal(new Set(world.asked.map(({ request }) => request.password)).size, 2);
});

test('a personal account lasts an hour at most, has no Secret, and is then deleted', async () => {
  const grants = [{ schema: 'a', privileges: ['SELECT'] }];
  await using world = await aWorld({
    personal: PERSONAL,
    grants,
    expiresAt: '2100-01-01T00:00:00Z',
  });
  await world.reconcileUser('shop/app', withWebhook(world));
  const [{ request }] = world.asked;
  assert.deepEqual(request.policy, {
    expiresAtMs: START_MS + HOUR_MS,
    audit: 'WithValues',
    person: 'alice',
  });
  assert.deepEqual([request.isHashed, request.tls.require], [true, 'ssl']);
  assert.equal(user(world).status.ca, 'ca');
  assert.equal(world.read(SECRETS, SECRET), undefined);
  world.nowMs += HOUR_MS;
  for (const _step of ['delete', 'release'])
    await world.reconcileUser('shop/app', withWebhook(world));
  assert.deepEqual(kinds(world), ['ensureAccountV2', 'releaseAccount']);
  assert.equal(user(world), undefined);
});

test('a personal account is refused unless the webhook must have seen it', async () => {
  await using world = await aWorld({ personal: PERSONAL });
  for (const args of [
    [404],
    [403],
    [{}, START_MS],
    [{ failurePolicy: 'Ignore' }],
    [{ namespaceSelector: { matchLabels: { team: 'b' } } }],
    [{ objectSelector: { matchLabels: { checked: 'yes' } } }],
  ]) {
    await world.reconcileUser('shop/app', withWebhook(world, ...args));
    assert.equal(conditionsOf(user(world)).Stalled, 'True PersonalNotAllowed');
    assert.match(messageOf(user(world)), /requires the webhook/);
  }
  assert.deepEqual(world.asked, []);
});

test('an account is locked if a missing Secret keeps its new policy from the members', async () => {
  await using world = await aWorld({ passwordSecretRef: { name: 'own' }, audit: 'WithValues' });
  await world.secret({ namespace: 'shop', name: 'own' }, { password: 'a password' });
  await world.reconcileUser('shop/app');
  await world.delete(SECRETS, { namespace: 'shop', name: 'own' });
  await world.reconcileUser('shop/app');
  assert.deepEqual(kinds(world), ['ensureAccountV2']);
  assert.match(conditionsOf(user(world)).Ready, /^True/);

  await world.patch(MYSQL_USERS, NAME, { spec: { expiresAt: '2026-01-02T00:00:00Z' } });
  await world.reconcileUser('shop/app');
  assert.deepEqual(kinds(world), ['lockAccount']);
  assert.match(messageOf(user(world)), /Waiting for Secret .* The account is locked\.$/);
});

test('an account whose policy is applied is not locked by a later obstacle', async () => {
  await using world = await aWorld({ expiresAt: '2030-01-01T00:00:00Z' });
  await world.reconcileUser('shop/app');
  const metadata = { annotations: null, labels: null, ownerReferences: null };
  await world.patch(SECRETS, SECRET, { metadata });
  for (const _twice of [1, 2]) await world.reconcileUser('shop/app');
  assert.deepEqual(kinds(world), ['ensureAccountV2']);
  assert.equal(conditionsOf(user(world)).Ready, 'False SecretConflict');
});

test('an expiry that no agent has accepted is not reported as in effect', async () => {
  await using world = await aWorld({ expiresAt: '2025-01-01T00:00:00Z' });
  world.answer = () => 'unknown kind';
  await world.reconcileUser('shop/app');
  assert.equal(conditionsOf(user(world)).Ready, 'False PrimaryNotReachable');
});

test('an expired account is not Ready in a paused cluster', async () => {
  await using world = await aWorld({ expiresAt: '2026-01-01T00:00:10Z' });
  await world.reconcileUser('shop/app');
  await world.patch(MYSQL_CLUSTERS, { ...NAME, name: 'demo' }, { spec: { paused: true } });
  world.nowMs += HOUR_MS;
  await world.reconcileUser('shop/app');
  assert.equal(conditionsOf(user(world)).Ready, 'False ClusterPaused');
});

test('a policy that a member has not replicated is reported, and the Secret is still written', async () => {
  await using world = await aWorld({ audit: 'WithValues' });
  const problems = [{ code: 'WAITING', field: 'replication', message: 'waits for demo-1' }];
  world.answer = () => ({ ...DONE, done: false, problems });
  await world.reconcileUser('shop/app');
  assert.equal(conditionsOf(user(world)).Ready, 'False PolicyNotEnforced');
  assert.ok(world.read(SECRETS, SECRET));
});

test('a personal account cannot be abandoned', async () => {
  await using world = await aWorld({ personal: PERSONAL });
  await world.reconcileUser('shop/app', withWebhook(world));
  const annotations = { 'radondb.com/abandon': 'true' };
  await world.patch(MYSQL_USERS, NAME, { metadata: { annotations } });
  await world.delete(MYSQL_USERS, NAME);
  await world.reconcileUser('shop/app', withWebhook(world));
  assert.deepEqual(kinds(world), ['ensureAccountV2', 'releaseAccount']);
});
