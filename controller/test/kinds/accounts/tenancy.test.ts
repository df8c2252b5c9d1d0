import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MYSQL_CLUSTERS, MYSQL_DATABASES, MYSQL_USERS, SECRETS } from '@radondb/kube/resources';
import { conditionsOf, DONE, messageOf, World } from './world.ts';

const CLUSTER = { namespace: 'shop', name: 'demo' };
const USER = { namespace: 'other', name: 'app' };
const SECRET = { namespace: 'other', name: 'password' };
const read = (schema) => ({ schema, privileges: ['SELECT'] });

async function aTenant(grants) {
  const world = await World.open({ accounts: { namespaces: { from: 'All' } } });
  await world.secret(SECRET, { password: 'hunter2hunter2' });
  const spec = { clusterRef: CLUSTER, passwordSecretRef: { name: SECRET.name }, grants };
  await world.put(MYSQL_USERS, USER, { spec });
  return world;
}

async function addDatabase(world, namespace, name) {
  await world.put(
    MYSQL_DATABASES,
    { namespace, name },
    { spec: { clusterRef: CLUSTER, reclaimPolicy: 'Delete' } },
  );
  await world.reconcileDatabase(`${namespace}/${name}`);
}

/** Reconciles the user. `granted` is undefined unless its grants were sent. */
async function reconcile(world) {
  world.asked.length = 0;
  await world.reconcileUser('other/app');
  const request = world.asked.at(-1)?.request;
  const object = world.read(MYSQL_USERS, USER);
  const granted = request?.grants?.map((it) => `${it.privileges} ON ${it.schema}`);
  return { request, granted, ...conditionsOf(object), message: messageOf(object) };
}

const setAccounts = (world, accounts) =>
  world.patch(MYSQL_CLUSTERS, CLUSTER, { spec: { accounts } });

test('a namespace gets grants on its own schemas, and on others only when they are shared', async () => {
  await using world = await aTenant([read('mine'), read('theirs'), read('*')]);
  await addDatabase(world, 'other', 'mine');
  await addDatabase(world, 'shop', 'theirs');
  const refused = await reconcile(world);
  assert.deepEqual(refused.granted, ['SELECT ON mine']);
  assert.equal(refused.Stalled, 'True SchemaNotAllowed');
  assert.match(refused.message, /other cannot grant privileges on theirs, \*/);
  assert.deepEqual((await reconcile(world)).granted, ['SELECT ON mine'], 'a second look');

  const sharing = (schemas) => [
    { namespace: 'other', schemas },
    { namespace: 'third', schemas: ['*'] },
  ];
  await setAccounts(world, { sharedSchemas: sharing(['theirs']) });
  assert.deepEqual((await reconcile(world)).granted, ['SELECT ON mine', 'SELECT ON theirs']);
  await setAccounts(world, { sharedSchemas: sharing(['*']) });
  assert.equal((await reconcile(world)).Ready, 'True InForce');
  await setAccounts(world, { sharedSchemas: null });
  assert.deepEqual((await reconcile(world)).granted, ['SELECT ON mine']);
});

test('sharing mysql does not share the statistics of all tables', async () => {
  await using world = await aTenant([{ ...read('mysql'), table: 'innodb_index_stats' }]);
  await setAccounts(world, { sharedSchemas: [{ namespace: 'other', schemas: ['mysql'] }] });
  const refused = await reconcile(world);
  assert.deepEqual([refused.Stalled, refused.granted], ['True SchemaNotAllowed', []]);
  await setAccounts(world, { sharedSchemas: [{ namespace: 'other', schemas: ['*'] }] });
  assert.equal((await reconcile(world)).Ready, 'True InForce');
});

test("declaring somebody else's schema gives no access to it", async () => {
  await using world = await aTenant([read('app')]);
  const problems = [{ code: 'CONFLICT', field: 'schema', message: 'exists' }];
  world.answer = (_, { kind }) =>
    kind === 'ensureSchema' ? { ...DONE, done: false, problems } : DONE;
  await addDatabase(world, 'other', 'app');
  assert.deepEqual((await reconcile(world)).granted, []);
});

test('nothing is revoked while the MysqlDatabase is still being applied', async () => {
  await using world = await aTenant([read('mine')]);
  await world.put(
    MYSQL_DATABASES,
    { namespace: 'other', name: 'mine' },
    { spec: { clusterRef: CLUSTER } },
  );
  assert.partialDeepStrictEqual(await reconcile(world), {
    request: undefined,
    Ready: 'False WaitingForDatabase',
  });
});

test('a grant does not outlive its schema, even if the password is deleted first', async () => {
  await using world = await aTenant([read('mine')]);
  await addDatabase(world, 'other', 'mine');
  await reconcile(world);
  await world.delete(SECRETS, SECRET);
  await world.delete(MYSQL_DATABASES, { namespace: 'other', name: 'mine' });
  await world.reconcileDatabase('other/mine');
  assert.equal((await reconcile(world)).request.kind, 'lockAccount');
});

test('grants of an earlier release remain and are reported, and can only be narrowed', async () => {
  await using world = await aTenant([{ schema: 'theirs', privileges: ['SELECT', 'INSERT'] }]);
  await world.patch(MYSQL_USERS, USER, { metadata: { finalizers: ['radondb.com/accounts'] } });
  await world.setStatus(MYSQL_USERS, USER, { observedGeneration: 1, accounts: ["'app'@'%'"] });
  const declare = async (grants) => {
    await world.patch(MYSQL_USERS, USER, { spec: { grants } });
    return await reconcile(world);
  };
  assert.partialDeepStrictEqual(await reconcile(world), {
    granted: ['SELECT,INSERT ON theirs'],
    Ready: 'True InForce',
    ForeignGrants: 'True GrantsRetained',
  });
  const widened = await declare([{ schema: 'theirs', privileges: ['ALL'] }, read('more')]);
  assert.deepEqual(
    [widened.granted, widened.Ready],
    [['SELECT,INSERT ON theirs'], 'False SchemaNotAllowed'],
  );
  assert.deepEqual((await declare([read('theirs')])).granted, ['SELECT ON theirs']);
  assert.equal((await declare([])).ForeignGrants, undefined);
  assert.deepEqual((await declare([read('theirs')])).granted, []);
});

test('a copied finalizer does not make a new object one of an earlier release', async () => {
  await using world = await aTenant([{ schema: 'theirs', privileges: ['SELCT'] }]);
  await world.patch(MYSQL_USERS, USER, { metadata: { finalizers: ['radondb.com/accounts'] } });
  assert.equal((await reconcile(world)).Stalled, 'True InvalidSpec');
  await world.patch(MYSQL_USERS, USER, { spec: { grants: [read('theirs'), read('*')] } });
  const { granted, Stalled } = await reconcile(world);
  assert.deepEqual([granted, Stalled], [[], 'True SchemaNotAllowed']);
});

for (const [reason, expected] of [
  ['InvalidSpec', []],
  ['NamespaceNotAllowed', []],
  ['WaitingForTable', ['SELECT ON theirs']],
]) {
  test(`an object that an earlier release left at ${reason} keeps only what was applied`, async () => {
    await using world = await aTenant([read('theirs')]);
    await world.patch(MYSQL_USERS, USER, { metadata: { finalizers: ['radondb.com/accounts'] } });
    const lastTransitionTime = '2025-01-01T00:00:00Z';
    const conditions = [
      { type: 'Ready', status: 'False', reason, message: '', lastTransitionTime },
    ];
    await world.setStatus(MYSQL_USERS, USER, { observedGeneration: 1, conditions });
    assert.deepEqual((await reconcile(world)).granted, expected);
  });
}

test('an invalid spec does not let an object of an earlier release choose new grants', async () => {
  await using world = await aTenant([{ schema: 'theirs', privileges: ['SELCT'] }]);
  await world.patch(MYSQL_USERS, USER, { metadata: { finalizers: ['radondb.com/accounts'] } });
  await world.setStatus(MYSQL_USERS, USER, { observedGeneration: 1, accounts: ["'app'@'%'"] });
  await reconcile(world);
  await world.patch(MYSQL_USERS, USER, { spec: { grants: [read('*')] } });
  assert.deepEqual((await reconcile(world)).granted, []);
});

test("a removed namespace's accounts are locked, and nothing of it is ever dropped", async () => {
  await using world = await aTenant([read('mine')]);
  await addDatabase(world, 'other', 'mine');
  await reconcile(world);
  await setAccounts(world, { namespaces: { from: 'Same' } });
  const locked = await reconcile(world);
  assert.partialDeepStrictEqual(locked, {
    request: { kind: 'lockAccount', retain: false },
    Ready: 'False NamespaceNotAllowed',
  });
  assert.match(locked.message, /The account is locked\.$/);

  world.answer = () => 'unreachable';
  assert.match((await reconcile(world)).message, /not locked yet: .*does not answer/);
  world.answer = () => DONE;

  await world.delete(MYSQL_USERS, USER);
  assert.partialDeepStrictEqual((await reconcile(world)).request, {
    kind: 'lockAccount',
    retain: true,
  });
  await world.delete(MYSQL_DATABASES, { namespace: 'other', name: 'mine' });
  await world.reconcileDatabase('other/mine');
  assert.partialDeepStrictEqual(world.asked.at(-1).request, {
    kind: 'releaseSchema',
    policy: 'retain',
  });
});

test('a tenant cannot declare a host that would close the relay to other clients', async () => {
  await using world = await aTenant([]);
  await world.patch(MYSQL_USERS, USER, { spec: { hosts: ['10.%', '127.0.0.0/8'] } });
  const refused = await reconcile(world);
  assert.equal(refused.Stalled, 'True InvalidSpec');
  assert.match(refused.message, /127\.0\.0\.0\/8 includes 127\.255\.255\.254/);
  await world.patch(MYSQL_USERS, USER, { spec: { hosts: ['10.%', '127.0.0.1'] } });
  assert.equal((await reconcile(world)).Ready, 'True InForce');
});
