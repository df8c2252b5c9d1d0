/** The namespace `shop` is a copy of `prod`, except where it is the original of `other`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiError } from '@radondb/kube';
import { MYSQL_CLUSTERS, MYSQL_DATABASES, MYSQL_USERS, SECRETS } from '@radondb/kube/resources';
import { objectsOf } from '../../../src/kinds/accounts/call-primary.ts';
import { FINALIZER } from '../../../src/kinds/accounts/plan.ts';
import { redirectSecrets } from '../../../src/kinds/accounts/user/copied-secrets.ts';
import { conditionsOf, DONE, World } from './world.ts';

const named = (name: string, namespace = 'shop') => ({ namespace, name });
const STATUS = { conditions: [], copy: { formerNamespaces: ['prod'] } };
const connection = (host: string, ca: string, port = '3306') => ({
  ...{ host, port, password: 'kept', 'ca.crt': ca, certificates: ca },
  uri: `mysql://web:kept@${host}:${port}/blog`,
  'jdbc-url': `jdbc:mysql://${host}:${port}/blog`,
});
const COPIED = connection('demo-proxy.prod.svc', 'old');
const hosts = (namespace: string) => ({
  host: `demo-proxy.${namespace}.svc.cluster.local`,
  'replicas-host': `demo-replicas.${namespace}.svc`,
  'any-host': `demo-proxy.${namespace}.svc`,
});
const texts = (world: World, name: string) =>
  Object.fromEntries(
    Object.entries(world.read(SECRETS, named(name))!['data']).map(([key, it]) => [key, atob(it)]),
  );

async function aCopy(user = 'prod/web', cluster = 'prod/demo') {
  const world = await World.open();
  await world.setStatus(MYSQL_CLUSTERS, named('demo'), STATUS);
  await world.secret(named('demo-credentials'), hosts('prod'));
  await world.secret(named('web-mysql'), COPIED);
  const annotations = { 'radondb.com/mysql-user': user, 'radondb.com/mysql-cluster': cluster };
  await world.patch(SECRETS, named('web-mysql'), { metadata: { annotations } });
  await world.put(MYSQL_USERS, named('web'), { spec: { clusterRef: { name: 'demo' } } });
  return world;
}

function redirect(world: World, { client = world.client, operator = {} } = {}) {
  const cluster = world.read(MYSQL_CLUSTERS, named('demo'))!;
  const secretsIn = () =>
    ['demo-credentials', 'web-mysql', 'demo-tls'].map((it) => world.read(SECRETS, named(it)));
  const seen = { cluster, objects: objectsOf(world.read, cluster), operator, nowMs: 0 };
  return redirectSecrets({ client, secretsIn }, seen, STATUS, new AbortController().signal);
}

test('Secrets name the copy before any member answers, and the password stays', async () => {
  await using world = await aCopy();
  await world.reconcileUser('shop/web');
  assert.equal(conditionsOf(world.read(MYSQL_USERS, named('web')))['Stalled'], 'False Progressing');
  assert.deepEqual(await redirect(world), STATUS);
  assert.deepEqual(texts(world, 'web-mysql'), connection('demo-proxy.shop.svc', 'ca'));
  assert.deepEqual(texts(world, 'demo-credentials'), hosts('shop'));
  assert.equal(world.asked.length, 0);

  assert.equal((await world.reconcileUser('shop/web')).outcome, 'InForce');
  const [move, ensure] = world.asked.map(({ request }) => request);
  assert.deepEqual([move.kind, move.from, ensure.password], ['moveOwners', 'prod', 'kept']);
  const { writes } = world;
  await redirect(world);
  assert.equal(world.writes, writes);
});

test('a local copy publishes its own port', async () => {
  await using world = await aCopy('shop/web', 'shop/demo');
  const localEndpoint = async () => ({ host: '127.0.0.1', port: 4000 });
  await redirect(world, { operator: { localEndpoint } });
  assert.deepEqual(texts(world, 'web-mysql'), connection('127.0.0.1', 'ca', '4000'));
});

for (const [user, cluster] of [
  ['shop/web', 'prod/demo'],
  ['prod/web', 'prod/second'],
  ['other/web', 'other/demo'],
])
  test(`the Secret of ${user} for ${cluster} is neither changed nor used`, async () => {
    await using world = await aCopy(user, cluster);
    await redirect(world);
    assert.equal((await world.reconcileUser('shop/web')).outcome, 'SecretConflict');
    assert.deepEqual([texts(world, 'web-mysql'), world.asked], [COPIED, []]);
  });

test('a Secret that cannot be changed is reported', async () => {
  await using world = await aCopy();
  const error = new ApiError({ message: 'immutable', code: 422, reason: 'Invalid' });
  const { conditions } = await redirect(world, { client: { patch: () => Promise.reject(error) } });
  assert.match(conditions[0].message, /demo-credentials, web-mysql, so .* the original/);
});

test('no request reaches a copy before its owners have moved', async () => {
  await using world = await aCopy();
  await redirect(world);
  world.answer = (_member, { kind }) => (kind === 'moveOwners' ? 'late' : DONE);
  assert.equal((await world.reconcileUser('shop/web')).outcome, 'PrimaryNotReachable');
  assert.ok(world.asked.every(({ request }) => request.kind === 'moveOwners'));
});

for (const [resource, reconcile] of [
  [MYSQL_USERS, 'reconcileUser'],
  [MYSQL_DATABASES, 'reconcileDatabase'],
] as const)
  test(`a copied ${resource.kind} that names the original is never applied there`, async () => {
    await using world = await World.open({ accounts: { namespaces: { from: 'All' } } });
    await world.put(MYSQL_CLUSTERS, named('demo', 'other'));
    const copy = { formerNamespaces: ['shop'] };
    await world.setStatus(MYSQL_CLUSTERS, named('demo', 'other'), { copy });
    for (const name of [named('web'), named('web', 'other'), named('new', 'other')])
      await world.put(resource, name, { spec: { clusterRef: named('demo') } });
    await world.patch(resource, named('web', 'other'), { metadata: { finalizers: [FINALIZER] } });
    assert.equal((await world[reconcile]('other/web')).outcome, 'RefersToOriginal');
    await world.delete(resource, named('web'));
    assert.equal((await world[reconcile]('other/web')).outcome, 'RefersToOriginal');
    await world.delete(resource, named('web', 'other'));
    await world[reconcile]('other/web');
    assert.deepEqual([world.asked, world.read(resource, named('web', 'other'))], [[], undefined]);
    assert.equal((await world[reconcile]('other/new')).outcome, 'InForce');
  });
