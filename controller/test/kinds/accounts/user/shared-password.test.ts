/** A generated password at two sites, each with an API server of its own. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MYSQL_CLUSTERS, MYSQL_USERS, SECRETS } from '@radondb/kube/resources';
import { Seal } from '@radondb/runtime';
import * as fc from 'fast-check';
import { DONE, messageOf, World } from '../world.ts';

const named = (name) => ({ namespace: 'shop', name });
const KEY = 'k'.repeat(64);
const become = (world, role) =>
  world.setStatus(MYSQL_CLUSTERS, named('demo'), {
    sites: { role, active: 'east', term: 1, link: 'Up', lead: role === 'Active' ? null : 'demo-0' },
  });
const reconcile = async (world) => (await world.reconcileUser('shop/app')).outcome;
const rotate = (world, id) =>
  world.patch(MYSQL_USERS, named('app'), {
    metadata: { annotations: { 'radondb.com/rotate-credentials': id } },
  });
const passwordOf = (world) =>
  atob(world.read(SECRETS, named('app-mysql'))?.data.password ?? '') || undefined;

async function aSite(self, role, key = KEY) {
  const peer = { name: self === 'east' ? 'west' : 'east' };
  const sites = { self, peer, secretName: 'link', active: 'east', term: 1 };
  const world = await World.open({ sites });
  await world.secret(named('link'), { 'shared.key': key });
  await world.secret(named('demo-internal'), { agent: self });
  await world.put(MYSQL_USERS, named('app'), { spec: { clusterRef: { name: 'demo' } } });
  await become(world, role);
  return world;
}

/** What the last request of the active site has stored arrives at the other one. */
function replicate(from, to) {
  const { password, sealedPassword } = from.asked.at(-1).request;
  to.replicatedPassword = password;
  to.passwordMark = { sealedPassword, isInherited: true };
}

test('a standby follows a generated password, and its promotion keeps it', async () => {
  await using east = await aSite('east', 'Active');
  await using west = await aSite('west', 'Standby');
  for (const id of ['', 'first', 'second']) {
    await rotate(east, id);
    await reconcile(east);
    replicate(east, west);
    assert.equal(await reconcile(west), 'ClusterIsStandby');
    assert.equal(passwordOf(west), passwordOf(east));
    // GitOps brings the request for the rotation to the standby too.
    await rotate(west, id);
    await reconcile(west);
  }
  assert.deepEqual(west.asked, []);
  await become(west, 'Active');
  assert.equal(await reconcile(west), 'InForce');
  assert.equal(west.asked.at(-1).request.password, passwordOf(east));
  assert.ok(!west.dump().includes(passwordOf(east)));
});

test('a promoted site takes the last password before it changes the account', async () => {
  await using east = await aSite('east', 'Active');
  await using west = await aSite('west', 'Active');
  await reconcile(east);
  west.passwordMark = null;
  assert.equal(await reconcile(west), 'PrimaryNotReachable');
  assert.deepEqual(west.asked, []);
  replicate(east, west);
  west.answer = () => assert.equal(passwordOf(west), passwordOf(east)) ?? 'unreachable';
  await reconcile(west);
  assert.equal(west.asked[0].request.password, passwordOf(east));
});

test('an object that is created after a new pairing keeps the password', async () => {
  await using east = await aSite('east', 'Active');
  await using west = await aSite('west', 'Active', 'new'.repeat(20));
  await west.patch(SECRETS, named('link'), { data: { 'former.keys': btoa(`other\n${KEY}`) } });
  await reconcile(east);
  replicate(east, west);
  await reconcile(west);
  const { password, sealedPassword } = west.asked.at(-1).request;
  assert.equal(password, passwordOf(east));
  assert.equal(
    new Seal('new'.repeat(20), 'account password', 'shop/app').open(sealedPassword),
    password,
  );
});

test('the Secret counts at the site that manages the account', async () => {
  await using east = await aSite('east', 'Active');
  await reconcile(east);
  replicate(east, east);
  east.passwordMark.isInherited = false;
  await east.patch(SECRETS, named('app-mysql'), { data: { password: btoa('my-own') } });
  await reconcile(east);
  assert.equal(east.asked.at(-1).request.password, 'my-own');
});

test('a standby says when it cannot get the password, and publishes no wrong one', async () => {
  await using east = await aSite('east', 'Active');
  await using other = await aSite('west', 'Standby', 'another'.repeat(9));
  await using outdated = await aSite('west', 'Standby');
  await reconcile(east);
  for (const west of [other, outdated]) replicate(east, west);
  outdated.replicatedPassword = 'set-by-an-older-agent';
  for (const west of [other, outdated]) {
    assert.equal(await reconcile(west), 'PasswordDiffers');
    assert.match(messageOf(west.read(MYSQL_USERS, named('app'))), /has not shared/);
    assert.equal(passwordOf(west), undefined);
  }
});

test('a standby asks often only until the account has arrived', async () => {
  await using west = await aSite('west', 'Standby');
  const delay = async () => (await west.reconcileUser('shop/app')).requeueAfterMs;
  assert.equal(await delay(), 5_000);
  // An older agent shares no password, and each question costs the lead a password hash.
  west.replicatedPassword = 'set-by-an-older-agent';
  assert.equal(await delay(), 60_000);
});

test('the active site follows a new link key while a former password is valid', async () => {
  await using east = await aSite('east', 'Active');
  await reconcile(east);
  east.answer = () => ({ ...DONE, oldPasswordUntilMs: east.nowMs + 3_600_000 });
  assert.equal((await east.reconcileUser('shop/app')).requeueAfterMs, 60_000);
});

test('a sealed password opens only for its MysqlUser', async () => {
  const seal = new Seal(KEY, 'account password', 'shop/app');
  const property = fc.property(fc.string({ unit: 'grapheme' }), fc.string(), (password, noise) => {
    const text = seal.seal(password);
    assert.equal(new Seal(`${KEY}\n`, 'account password', 'shop/app').open(text), password);
    assert.equal(new Seal(KEY, 'account password', 'team/app').open(text), null);
    assert.equal(seal.open(noise), null);
  });
  await fc.assert(property, { seed: 38 });
});
