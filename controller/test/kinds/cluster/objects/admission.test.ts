/** Admission policies refuse some objects of a cluster, as the Deployment Safeguards of AKS do. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { ApiError } from '@radondb/kube';
import { CONFIG_MAPS, PODS, SERVICES, STATEFUL_SETS } from '@radondb/kube/resources';
import { pino } from 'pino';
import { createMysqlClusterReconcile } from '../../../../src/kinds/cluster/reconcile.ts';
import { desiredObjects } from '../../../../src/kinds/cluster/resources/objects.ts';
import { aModel } from '../resources/a-model.ts';
import { aRunningCluster, condition, restarts } from '../support/a-running-cluster.ts';
import { converge } from '../support/reconcile-once.ts';
import { at, OPERATOR, World } from '../support/world.ts';

const DENIAL = 'admission webhook "validation.gatekeeper.sh" denied the request';

/** @param denied objects as `KIND NAME` */
function underPolicy(world: World, ...denied: string[]) {
  const policy = { denied, maintained: 0, errors: 0 };
  const write = (verb) => async (resource, object, options) => {
    if (policy.denied.includes(`${resource.kind} ${object.metadata.name}`))
      throw new ApiError({ code: 403, reason: 'Forbidden', message: DENIAL });
    return await world.client[verb](resource, object, options);
  };
  const reconcile = createMysqlClusterReconcile({
    client: { ...world.client, apply: write('apply'), create: write('create') },
    members: world.members,
    read: world.readCached,
    operator: OPERATOR,
    now: () => world.nowMs,
    proxyPods: { of: () => [] },
    events: { record() {} },
    backups: {
      withCondition: (_key, status) => status,
      maintain: async () => {
        policy.maintained += 1;
      },
    },
  });
  const context = {
    signal: new AbortController().signal,
    logger: pino({ level: 'silent' }),
    failures: 0,
  };
  const run = async (turns = 12) => {
    for (let turn = 0; turn < turns; turn += 1) {
      await reconcile('shop/demo', context).catch((error) => {
        assert.equal(error.message.includes(DENIAL), true, error.stack);
        policy.errors += 1;
      });
      world.settle();
    }
  };
  return Object.assign(policy, { run });
}

const stateOf = (world: World, type: string) => condition(world.cluster['status'], type);
const refusalOf = (world: World) =>
  world.cluster['status'].conditions.find(({ type }) => type === 'ResourcesRefused');

suite('the Services of a cluster', () => {
  test('have different selectors, which need no label that members of any release lack', () => {
    const sites = { self: 'a', peer: 'b:7443', active: 'a', term: 1, secretName: 'link' };
    const known = ['name', 'instance', 'managed-by'].map((it) => `app.kubernetes.io/${it}`);
    known.push('radondb.com/cluster', 'radondb.com/role');
    for (const active of ['a', 'b']) {
      const selectors = desiredObjects({
        ...aModel({ binlog: { endpoint: true } }),
        sites: { ...sites, active },
      })
        .filter(({ resource }) => resource === SERVICES)
        .map(({ object }) => Object.entries(at(object, 'spec', 'selector')).sort());
      assert.equal(new Set(selectors.map(String)).size, 6);
      for (const [key] of selectors.flat()) assert.ok(known.includes(key), key);
    }
  });

  test('keep a member whose label a policy has rewritten', async () => {
    const world = await aRunningCluster({ binlog: { endpoint: true } });
    const labels = { 'app.kubernetes.io/instance': 'shop' };
    world.edit(PODS, 'demo-1', { metadata: { labels } });
    await converge(world);
    for (const service of world.all(SERVICES))
      for (const key of Object.keys(labels))
        assert.equal(at(service, 'spec', 'selector', key), undefined);
    assert.deepEqual(restarts(world), []);
  });
});

suite('a refused', () => {
  test('Service for clients blocks nothing, and the status quotes the refusal until it ends', async () => {
    const world = new World();
    const policy = underPolicy(world, 'Service demo-any', 'PodDisruptionBudget demo');
    await policy.run();
    assert.match(stateOf(world, 'Ready'), /^True/);
    const { message, lastTransitionTime } = refusalOf(world);
    assert.match(message, /Service demo-any: .*denied the request.*PodDisruptionBudget demo: /);
    world.nowMs += 60_000;
    world.spec({ mysql: { config: { table_open_cache: 300 } } });
    await policy.run();
    assert.equal(restarts(world).length, 4);
    assert.equal(refusalOf(world).lastTransitionTime, lastTransitionTime);
    assert.equal(policy.errors, 0);
    policy.denied = [];
    await policy.run(1);
    assert.ok(world.get(SERVICES, 'demo-any'));
    assert.equal(refusalOf(world), undefined);
  });

  test('Service for writes keeps a new cluster from being ready', async () => {
    const world = new World();
    await underPolicy(world, 'Service demo-primary').run();
    assert.equal(stateOf(world, 'Ready'), 'False ApplyFailed');
    assert.match(stateOf(world, 'Available'), /^True/);
  });

  for (const denied of [
    'Role demo',
    'ConfigMap demo-config',
    'Service demo-members',
    'Secret demo-internal',
  ])
    test(`${denied} keeps the pods from starting without it`, async () => {
      const world = new World();
      await underPolicy(world, denied).run();
      assert.equal(world.get(STATEFUL_SETS, 'demo'), undefined);
      assert.ok(refusalOf(world).message.includes(`${denied}: `));
      if (!denied.startsWith('Secret')) assert.ok(world.get(SERVICES, 'demo-any'));
    });

  test('ConfigMap restarts no member, and holds up neither Services nor backups', async () => {
    const world = await aRunningCluster();
    const before = world.get(CONFIG_MAPS, 'demo-config');
    const policy = underPolicy(world, 'ConfigMap demo-config');
    world.spec({
      mysql: { config: { table_open_cache: 300 } },
      routing: { service: { type: 'NodePort' } },
    });
    await policy.run(3);
    assert.deepEqual([restarts(world), world.get(CONFIG_MAPS, 'demo-config')], [[], before]);
    assert.equal(at(world.get(SERVICES, 'demo-any'), 'spec', 'type'), 'NodePort');
    assert.deepEqual([policy.maintained, policy.errors], [3, 3]);
  });
});
