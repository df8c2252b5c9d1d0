/**
 * Manual recovery from a lost majority. No member of the old incarnation may keep running (ADR 49).
 */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  CLUSTER_CONFIG_FILE,
  type ClusterConfig,
  configMapName,
  type MysqlClusterStatus,
  type OperationStatus,
  parseClusterConfig,
  recordOf,
} from '@radondb/api';
import {
  CONFIG_MAPS,
  MYSQL_CLUSTERS,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
} from '@radondb/kube/resources';
import { CLUSTER_ID_LABEL } from '../../../../src/kinds/cluster/resources/metadata.ts';
import { reporting } from '../support/passing-time.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import { World } from '../support/world.ts';

/** Its primary is gone, and nobody is elected. */
async function aClusterWithoutMajority(awayMs = 31_000): Promise<World> {
  const world = new World();
  await converge(world);
  world.primary = null;
  world.epoch = 7;
  world.findings = [
    { type: 'Available', status: 'False', reason: 'NoDataQuorum', message: 'start demo-9' },
  ];
  await reconcileOnce(world);
  world.nowMs += awayMs;
  return world;
}

function ask(world: World, value: string | null): void {
  world.edit(MYSQL_CLUSTERS, 'demo', {
    metadata: { annotations: { 'radondb.com/recover': value } },
  });
}

function recovery(world: World): OperationStatus | undefined {
  return (world.cluster['status'] as MysqlClusterStatus).operations?.[0];
}

function config(world: World): ClusterConfig {
  const data = recordOf(world.get(CONFIG_MAPS, configMapName('demo'))?.['data']);
  return parseClusterConfig(JSON.parse(String(data[CLUSTER_CONFIG_FILE])));
}

async function moved(world: World): Promise<void> {
  await reconcileOnce(world);
  for (const part of ['stateful-set', 'kubelet-stop', 'kubelet-start'] as const) world.tick(part);
}

suite('radondb.com/recover', () => {
  test('stops all members, stores the new incarnation, and only then starts them', async () => {
    const world = await aClusterWithoutMajority();
    const { clusterId } = config(world);
    const pods = new Set(world.all(PODS).map(({ metadata }) => metadata.uid));
    ask(world, 'a member=demo-1');
    for (let turn = 0; config(world).clusterId === clusterId; turn += 1) {
      assert.ok(turn < 20, JSON.stringify(recovery(world)));
      await reconcileOnce(world);
      if (config(world).clusterId !== clusterId) break;
      for (const part of ['stateful-set', 'kubelet-stop', 'kubelet-start'] as const)
        world.tick(part);
    }
    assert.deepEqual(world.all(PODS), [], 'nobody of the old incarnation runs');
    assert.equal(config(world).clusterId, `${clusterId}.1`);
    assert.deepEqual(config(world).recovery, { id: 'a', member: 'demo-1', epoch: 7 });
    assert.equal(config(world).bootstrap, false);
    for (let turn = 0; turn < 4; turn += 1) await moved(world);
    assert.equal(world.running().length, 3);
    assert.ok(world.all(PODS).every(({ metadata }) => !pods.has(metadata.uid)));
    assert.equal(recovery(world)?.state, 'Running');
    for (const { metadata } of world.all(PERSISTENT_VOLUME_CLAIMS))
      assert.equal(metadata.labels?.[CLUSTER_ID_LABEL], `${clusterId}.1`);

    world.primary = 'demo-1';
    world.epoch = 8;
    await converge(world);
    assert.equal(recovery(world)?.state, 'Done');
    assert.match(
      recovery(world)?.message ?? '',
      /data of demo-1.*only demo-0, demo-2 had are lost/,
    );
    assert.equal(config(world).clusterId, `${clusterId}.1`, 'once');
    assert.equal(world.running().length, 3);
  });

  test('ends if the member then stays closed for XA transactions, so that their steps are shown', async () => {
    const world = await aClusterWithoutMajority();
    const lostXa = { gtids: 'u:7' };
    reporting(world, ({ member }) => (member === 'demo-1' ? { lostXa } : {}));
    ask(world, 'a member=demo-1');
    for (let turn = 0; turn < 12; turn += 1) await moved(world);
    assert.deepEqual(config(world).recovery, { id: 'a', member: 'demo-1', epoch: 7 });
    assert.equal(recovery(world)?.state, 'Running');
    // The member is elected, saves the binlog, and declines.
    lostXa.folder = '/saved';
    world.findings = [{ type: 'Available', status: 'False', reason: 'NoCandidate', message: '' }];
    for (let turn = 0; turn < 3; turn += 1) await moved(world);
    assert.equal(recovery(world)?.state, 'Failed');
    const { conditions } = world.cluster['status'];
    assert.match(conditions.find(({ type }) => type === 'Stalled').message, /include-gtids=u:7/);

    ask(world, 'b member=demo-1');
    for (let turn = 0; turn < 12; turn += 1) await moved(world);
    assert.equal(config(world).recovery.acceptsLostXa, true);
    assert.equal(recovery(world)?.state, 'Running');
  });

  test('ends if a primary is elected before anything was changed, however late that is observed', async () => {
    const world = await aClusterWithoutMajority();
    const { clusterId } = config(world);
    ask(world, 'a member=demo-1');
    await reconcileOnce(world);
    assert.equal(recovery(world)?.state, 'Running');
    world.primary = 'demo-0';
    world.epoch = 8;
    world.findings = [];
    world.nowMs += 3_600_000;
    await converge(world);
    assert.equal(recovery(world)?.state, 'Failed');
    assert.match(recovery(world)?.message ?? '', /demo-0 was elected primary/);
    assert.equal(config(world).clusterId, clusterId);
    assert.equal(world.running().length, 3);
  });

  test('waits for a relabelled pod that its StatefulSet still counts', async () => {
    const world = await aClusterWithoutMajority();
    const { clusterId } = config(world);
    ask(world, 'a member=demo-1');
    world.edit(PODS, 'demo-0', {
      metadata: { labels: { 'app.kubernetes.io/managed-by': 'somebody' } },
    });
    for (let turn = 0; turn < 6; turn += 1) {
      await reconcileOnce(world);
      world.tick('stateful-set');
      for (const name of ['demo-1', 'demo-2']) if (world.get(PODS, name)) world.remove(PODS, name);
    }
    assert.equal(config(world).clusterId, clusterId);
  });

  test('waits for a pod that does not terminate, and names it and the remedy', async () => {
    const world = await aClusterWithoutMajority();
    const { clusterId } = config(world);
    ask(world, 'a member=demo-1');
    for (let turn = 0; turn < 6; turn += 1) {
      await reconcileOnce(world);
      world.tick('stateful-set');
    }
    assert.equal(config(world).clusterId, clusterId);
    assert.equal(recovery(world)?.state, 'Running');
    assert.match(
      recovery(world)?.message ?? '',
      /Still present: demo-0, demo-1, demo-2\..*out-of-service/,
    );
    ask(world, null);
    await reconcileOnce(world);
    assert.equal(recovery(world)?.state, 'Failed');
    for (let turn = 0; turn < 6; turn += 1) await moved(world);
    assert.equal(world.running().length, 3, 'they start again as they were');
    assert.equal(config(world).clusterId, clusterId);
  });

  for (const [why, value, expected, prepare] of [
    [
      'a primary is open',
      'a member=demo-1',
      /is the primary and accepts writes/,
      (world: World) => {
        world.primary = 'demo-0';
      },
    ],
    [
      'an election may still come',
      'a member=demo-1',
      /may still elect one\. Wait/,
      (world: World) => {
        world.nowMs -= 20_000;
      },
    ],
    [
      'another one has more',
      'a member=demo-1',
      /demo-0 has everything that demo-1 has, and more/,
      (world: World) => {
        world.behind.set('demo-1', 'receives');
      },
    ],
    [
      'the last primary has survived with its mysqld down',
      'a member=demo-1',
      /demo-0 was the last primary, so its disk has every acknowledged write/,
      (world: World) => {
        const report = world.report.bind(world);
        const down = {
          mysql: null,
          disk: { hasData: true, lastPrimaryEpoch: 7 },
          failovers: [
            {
              epoch: 7,
              kind: 'bootstrap',
              cause: '',
              from: null,
              to: 'demo-0',
              steps: [],
              noticedAtMs: 0,
              revokedAtMs: 0,
              electedAtMs: 0,
              openedAtMs: 1,
            },
          ],
        };
        world.report = (member) => {
          const told = report(member);
          return told && member === 'demo-0' ? { ...told, ...down } : told;
        };
      },
    ],
    [
      'a majority is there and only starts',
      'a member=demo-1',
      /demo-0, demo-1, demo-2 answer, which is a majority/,
      (world: World) => {
        world.findings = [];
      },
    ],
    ['it names nobody', 'a member=demo-8', /demo-8 is not a member/],
  ] as const) {
    test(`is refused when ${why}`, async () => {
      const world = await aClusterWithoutMajority();
      prepare?.(world);
      ask(world, value);
      await reconcileOnce(world);
      await reconcileOnce(world);
      assert.equal(recovery(world)?.state, 'Refused');
      assert.match(recovery(world)?.message ?? '', expected);
      assert.equal(world.running().length, 3);
    });
  }
});
