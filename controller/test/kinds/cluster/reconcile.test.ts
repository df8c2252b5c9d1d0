import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { ReconcileResult } from '@radondb/kube';
import { DEPLOYMENTS, MYSQL_CLUSTERS, STATEFUL_SETS } from '@radondb/kube/resources';
import { pino } from 'pino';
import {
  createMysqlClusterReconcile,
  isWorthWriting,
} from '../../../src/kinds/cluster/reconcile.ts';
import { fleetRequeueMs } from '../../../src/kinds/cluster/stages/requeue.ts';
import { ask, operations, restarts } from './support/a-running-cluster.ts';
import { OPERATOR, World } from './support/world.ts';

function aReconcile(world: World) {
  const { client, members, readCached: read } = world;
  const reconcile = createMysqlClusterReconcile({
    client,
    members,
    read,
    operator: OPERATOR,
    now: () => world.nowMs,
    proxyPods: { of: () => [] },
    events: {
      record: ({ type, reason, action, note }) =>
        void world.events.push({ type, reason, action, note }),
    },
  });
  const context = {
    signal: new AbortController().signal,
    logger: pino({ level: 'silent' }),
    failures: 0,
  };
  return async (): Promise<ReconcileResult> => await reconcile('shop/demo', context);
}

async function aRunningCluster() {
  const world = new World();
  const reconcile = aReconcile(world);
  for (let turn = 0; turn < 8; turn += 1) {
    await reconcile();
    world.settle();
  }
  world.writes.length = 0;
  return { world, reconcile };
}

suite('a cluster that has lost its status', () => {
  async function aReturnedCluster() {
    const { world, reconcile } = await aRunningCluster();
    const run = async (turns = 20) => {
      for (let turn = 0; turn < turns; turn += 1) {
        await reconcile();
        world.settle();
      }
    };
    ask(world, 'restart', 'old');
    ask(world, 'rotate-credentials', 'old');
    await run();
    const creationTimestamp = new Date(world.nowMs).toISOString();
    const metadata = { ...world.cluster.metadata, creationTimestamp };
    world.put(MYSQL_CLUSTERS, { ...world.cluster, metadata, status: { observedGeneration: -1 } });
    world.writes.length = 0;
    return { world, run };
  }

  test('repeats no request, and runs a new one', async () => {
    const { world, run } = await aReturnedCluster();
    for (const name of ['switchover', 'force-apply', 'rotate-ca', 'maintenance', 'verify'])
      ask(world, name, '2020-01-01T00:00:00Z');
    for (const name of ['restart-member', 'rebuild', 'recover'])
      ask(world, name, 'old member=demo-2');
    await run();
    assert.deepEqual(
      operations(world).map(({ state }) => state),
      Array(9).fill('Refused'),
    );
    assert.deepEqual(
      world.writes.filter((it) => !it.includes('MysqlCluster')),
      [],
    );
    ask(world, 'restart-member', 'new member=demo-2');
    await run();
    assert.deepEqual(restarts(world), ['delete Pod demo-2']);
  });

  test('runs a request of the CLI that precedes its first reconcile', async () => {
    const { world, run } = await aReturnedCluster();
    world.nowMs += 500;
    ask(world, 'restart-member', `${new Date(world.nowMs).toISOString()}-a1b2c3 member=demo-2`);
    await run();
    assert.deepEqual(restarts(world), ['delete Pod demo-2']);
  });

  test('mounts the source of spec.bootstrap.restore only if its volumes are empty', async () => {
    const { world, run } = await aReturnedCluster();
    const from = { cluster: { name: 'old' }, store: { volume: { claimName: 'long-gone' } } };
    world.spec({ bootstrap: { restore: { from } } });
    world.remove(STATEFUL_SETS, 'demo');
    const isMountedWith = async (status) => {
      world.members.status = status;
      await run(3);
      return JSON.stringify(world.get(STATEFUL_SETS, 'demo')).includes('long-gone');
    };
    const { status } = world.members;
    const silent = () => Promise.reject(new Error('starting'));
    const empty = async (...call) => {
      const report = await status(...call);
      const log = { ...report.log, phase: 'none', epoch: 0, primary: null };
      return { ...report, state: 'down', log, disk: { ...report.disk, hasData: false } };
    };
    assert.equal(await isMountedWith(silent), false);
    assert.equal(await isMountedWith(empty), true);
    assert.equal(await isMountedWith(silent), true);
  });
});

suite('one reconcile', () => {
  test('of a cluster that is up to date writes nothing and is requeued', async () => {
    const { world, reconcile } = await aRunningCluster();
    const { outcome, requeueAfterMs } = await reconcile();
    assert.deepEqual([outcome, requeueAfterMs, world.writes], ['up to date', 10_000, []]);
    await reconcile();
    assert.deepEqual(world.writes, []);
  });

  test('in a large fleet is requeued later, unless the cluster is busy', () => {
    assert.deepEqual(
      [1, 300, 1_000].map((clusters) => fleetRequeueMs(clusters, 10_000, 0.5)),
      [10_000, 10_000, 30_000],
    );
    assert.deepEqual(
      [0, 0.25, 0.75].map((random) => fleetRequeueMs(1_000, 10_000, random)),
      [15_000, 22_500, 37_500],
    );
    assert.equal(fleetRequeueMs(1_000, 1_000, 0.9), 1_000);
  });

  test('backs off after a refused switchover, because each attempt blocks clients', async () => {
    const { world, reconcile } = await aRunningCluster();
    world.switchoverRefused = 'a statement blocked super_read_only';
    world.spec({ mysql: { config: { table_open_cache: 300 } } });
    const tries = () => world.writes.filter((it) => it.startsWith('switchover')).length;
    for (let second = 0; second < 60; second += 1) {
      await reconcile();
      world.settle();
      world.nowMs += 1_000;
    }
    assert.ok(tries() >= 2 && tries() <= 5, `${tries()} in a minute`);
    world.switchoverRefused = null;
    for (let minute = 0; minute < 12; minute += 1) {
      await reconcile();
      world.settle();
      world.nowMs += 60_000;
    }
    assert.ok(world.writes.includes('delete Pod demo-0'));
  });

  test('never writes the spec', async () => {
    const world = new World({ mysql: { config: { max_connections: 70 } } });
    const reconcile = aReconcile(world);
    const before = structuredClone(world.cluster['spec']);
    for (let turn = 0; turn < 6; turn += 1) {
      await reconcile();
      world.settle();
    }
    assert.deepEqual(world.cluster['spec'], before);
    assert.ok(world.writes.every((it) => !/^(patch|replace|create) MysqlCluster/.test(it)));
  });

  test('of a cluster that is being deleted or gone does nothing', async () => {
    const { world, reconcile } = await aRunningCluster();
    world.edit(MYSQL_CLUSTERS, 'demo', { metadata: { deletionTimestamp: 'now' } });
    assert.equal((await reconcile()).outcome, 'being deleted');
    world.remove(MYSQL_CLUSTERS, 'demo');
    assert.equal((await reconcile()).outcome, 'gone');
    assert.deepEqual(world.writes, []);
  });

  test('writes the status although an object was refused', async () => {
    const { world } = await aRunningCluster();
    const { client } = world;
    const reconcile = aReconcile(
      Object.assign(world, {
        client: {
          ...client,
          apply: async (...given: Parameters<typeof client.apply>) => {
            if (given[1].kind === 'Service') throw new Error('the Service is refused');
            return await client.apply(...given);
          },
        },
      }),
    );
    world.spec({ routing: { service: { type: 'NodePort' } } });
    await assert.rejects(reconcile(), { message: 'the Service is refused' });
    assert.ok(world.writes.includes('apply MysqlCluster demo status'));
  });
});

suite('whether a status is written', () => {
  const cluster = async () => (await aRunningCluster()).world.cluster;

  test('a change of only GTIDs and lag waits for the periodic write', async () => {
    const before = await cluster();
    const status = structuredClone(before['status']) as Parameters<typeof isWorthWriting>[1];
    const members = (status.members ?? []).map((it) => ({
      ...it,
      gtidExecuted: 'x:1-99',
      lagMs: 7,
    }));
    assert.equal(isWorthWriting(before, { ...status, members }, false), false);
    assert.equal(isWorthWriting(before, { ...status, members }, true), true);
    assert.equal(isWorthWriting(before, status, true), false);
    assert.equal(isWorthWriting(before, { ...status, primary: 'demo-2' }, false), true);
  });

  test('an estimated failover time that is no longer true is replaced at once', async () => {
    const before = await cluster();
    const estimating = (fastestMs, slowestMs) => ({
      ...before['status'],
      estimatedFailover: fastestMs === undefined ? undefined : { fastestMs, slowestMs },
    });
    const isWritten = (was, is) =>
      isWorthWriting({ ...before, status: estimating(...was) }, estimating(...is), false);
    assert.equal(isWritten([300, 300], [400, 900]), false);
    assert.equal(isWritten([300, 300], [300, 19_000]), true);
    assert.equal(isWritten([5_000, 19_000], [5_000, 18_000]), false);
    assert.equal(isWritten([5_000, 19_000], [300, 300]), true);
    assert.equal(isWritten([300, 300], []), true);
  });
});

test('what an admission webhook rewrites is applied once, and later changes still are', async () => {
  const world = new World();
  const { apply } = world.client;
  world.client.apply = (resource, object, options) => {
    const admitted = structuredClone(object);
    const [container] = admitted.spec?.template?.spec.containers ?? [];
    if (container) container.resources.requests.cpu = '7';
    return apply(resource, admitted, options);
  };
  const reconcile = aReconcile(world);
  const applied = async () => {
    world.writes.length = 0;
    for (let turn = 0; turn < 10; turn += 1) {
      await reconcile();
      world.settle();
    }
    return world.writes.flatMap((it) => /^apply (StatefulSet|Deployment)/.exec(it)?.[1] ?? []);
  };
  assert.deepEqual(await applied(), ['StatefulSet']);
  assert.equal((await reconcile()).requeueAfterMs, 10_000);
  world.spec({ routing: { proxy: { enabled: true } } });
  assert.deepEqual(await applied(), ['Deployment']);
  world.edit(STATEFUL_SETS, 'demo', { spec: { revisionHistoryLimit: 9 } });
  world.edit(DEPLOYMENTS, 'demo-proxy', { spec: { replicas: 9 } });
  assert.deepEqual(await applied(), ['StatefulSet', 'Deployment']);
  world.spec({ mysql: { resources: { requests: { cpu: '1' } } } });
  assert.deepEqual(await applied(), ['StatefulSet']);
  // The policy stays for five minutes, and is then removed.
  for (const admit of [world.client.apply, apply]) {
    world.client.apply = admit;
    world.nowMs += 300_000;
    assert.deepEqual((await applied()).sort(), ['Deployment', 'StatefulSet']);
  }
  world.nowMs += 300_000;
  assert.deepEqual(await applied(), []);
});

test('a StatefulSet whose claim template admission rewrites is not recreated periodically', async () => {
  const world = new World();
  const { apply } = world.client;
  world.client.apply = (resource, object, options) => {
    const admitted = structuredClone(object);
    const [claim] = admitted.spec?.volumeClaimTemplates ?? [];
    if (claim) claim.spec.resources.requests.storage = '77Gi';
    return apply(resource, admitted, options);
  };
  const reconcile = aReconcile(world);
  for (let turn = 0; turn < 10; turn += 1) {
    await reconcile();
    world.settle();
    world.nowMs += 300_000;
  }
  assert.equal(world.writes.filter((it) => it.includes('StatefulSet')).length, 1);
});
