import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { clusterLabels } from '@radondb/api';
import {
  BACKUPS,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  CONFIG_MAPS,
  MYSQL_CLUSTERS,
  PODS,
  SECRETS,
  STATEFUL_SETS,
  VOLUME_SNAPSHOTS,
} from '@radondb/kube/resources';
import { aRunningCluster, restarts } from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import { dataOf, World } from '../support/world.ts';

const ID = '20260101T000000Z-0000000a';
const NAME = `demo-${ID.toLowerCase()}`;
const store = { s3: { bucket: 'backups' } };

const LATER = '2100-01-01T00:00:00Z';
const DIFFERS = {
  updatedAt: LATER,
  notCompared: [],
  differences: [{ member: 'demo-1', source: 'demo-0', object: 'a.t', detail: '', foundAt: LATER }],
};
const CLEARED = { ...DIFFERS, differences: [], clearedAt: LATER };
const REBUILT = {
  id: '1',
  operation: 'rebuild',
  member: 'demo-1',
  state: 'Done',
  finishedAt: LATER,
};
const withStatus = (status) => (world) => world.edit(MYSQL_CLUSTERS, 'demo', { status });

function addSnapshot(world, status = {}) {
  const at = new Date(world.nowMs).toISOString();
  world.put(VOLUME_SNAPSHOTS, {
    kind: 'VolumeSnapshot',
    metadata: { name: NAME },
    status: { readyToUse: true, restoreSize: '300Gi' },
  });
  world.put(BACKUPS, {
    kind: 'Backup',
    metadata: { name: 'b', labels: clusterLabels('demo') },
    spec: { clusterRef: { name: 'demo' }, snapshot: {} },
    status: {
      id: ID,
      store,
      donor: 'demo-1',
      snapshot: { name: NAME, size: '300Gi' },
      timeline: world.cluster.status?.clusterId,
      mysqlVersion: '9.7.4',
      startedAt: at,
      consistentAt: at,
      ...status,
    },
  });
}

async function withSnapshot(status = {}) {
  const world = await aRunningCluster({ replicas: 3 });
  world.edit(CLAIMS, 'data-demo-1', { metadata: { creationTimestamp: '2000-01-01T00:00:00Z' } });
  addSnapshot(world, status);
  return world;
}

const seeded = (world) =>
  world
    .all(CLAIMS)
    .flatMap(({ metadata, spec }) => (spec.dataSource?.name === NAME ? [metadata.name] : []));
const told = (world) =>
  JSON.parse(dataOf(world.get(CONFIG_MAPS, 'demo-config'), 'cluster.json')).fromSnapshot;

describe('new members', () => {
  it('start from the newest snapshot, and no other member restarts', async () => {
    const world = await withSnapshot();
    world.spec({ replicas: 5, readers: { replicas: 1 } });
    await converge(world);
    assert.deepEqual(seeded(world), ['data-demo-3', 'data-demo-4', 'data-demo-reader-0']);
    assert.deepEqual(told(world), ['demo-3', 'demo-4', 'demo-reader-0']);
    assert.equal(world.get(CLAIMS, 'data-demo-3').spec.resources.requests.storage, '300Gi');
    assert.deepEqual(restarts(world), []);
  });

  it('may erase an identity from their volume only until they have data of their own', async () => {
    const world = await withSnapshot();
    world.spec({ readers: { replicas: 1 } });
    const { members } = world;
    let hasData = false;
    const status = members.status.bind(members);
    members.status = async (...call) => ({ ...(await status(...call)), disk: { hasData } });
    await converge(world);
    assert.deepEqual(told(world), ['demo-reader-0']);
    hasData = true;
    await converge(world);
    assert.equal(told(world), undefined);
    hasData = false;
    await converge(world);
    assert.deepEqual([told(world), restarts(world)], [undefined, []]);
  });

  for (const [why, status, change] of [
    ['is of another timeline', { timeline: 'earlier' }],
    ['is of another series', { mysqlVersion: '8.4.6' }],
    ['is old', { consistentAt: '2001-01-01T00:00:00Z' }],
    ['is not complete', { id: undefined }],
    ['has failed its verification', { verification: { outcome: 'Failed' } }],
    ['is of a volume that has been replaced', { startedAt: '1999-01-01T00:00:00Z' }],
    ['is of a member without a claim, which may be the new one', { donor: 'demo-reader-0' }],
    ['is of a member that differs', {}, withStatus({ verify: DIFFERS })],
    ['is of a member that was rebuilt later', {}, withStatus({ operations: [REBUILT] })],
    ['was taken before a difference was cleared', {}, withStatus({ verify: CLEARED })],
    ['has been deleted', {}, (world) => world.remove(VOLUME_SNAPSHOTS, NAME)],
  ]) {
    it(`clone if the snapshot ${why}`, async () => {
      const world = await withSnapshot(status);
      change?.(world);
      world.spec({ readers: { replicas: 1 } });
      await converge(world);
      assert.ok(world.get(CLAIMS, 'data-demo-reader-0'));
      assert.deepEqual([seeded(world), told(world)], [[], undefined]);
    });
  }

  it('get an empty claim if no volume is provisioned from the snapshot', async () => {
    const world = await withSnapshot();
    world.spec({ readers: { replicas: 1 } });
    await converge(world);
    const creationTimestamp = new Date(world.nowMs).toISOString();
    world.edit(CLAIMS, 'data-demo-reader-0', { metadata: { creationTimestamp } });
    const conditions = [{ type: 'PodScheduled', status: 'False', message: 'unbound' }];
    world.edit(PODS, 'demo-reader-0', { status: { conditions } });
    await converge(world);
    assert.deepEqual(seeded(world), ['data-demo-reader-0']);
    world.edit(CLAIMS, 'data-demo-reader-0', {
      spec: { resources: { requests: { storage: '1Ti' } } },
    });
    world.nowMs += 3_600_000;
    await converge(world);
    assert.deepEqual(seeded(world), ['data-demo-reader-0']);
    world.nowMs += 9 * 3_600_000;
    await converge(world);
    assert.ok(world.get(CLAIMS, 'data-demo-reader-0'));
    assert.deepEqual(seeded(world), []);
  });
});

describe('a new cluster that restores a snapshot', () => {
  const aWorld = (from, size = '300Gi') =>
    new World({ replicas: 3, storage: { size }, bootstrap: { restore: { from } } });
  const run = async (world, turns = 5, most = undefined) => {
    for (let turn = 0; turn < turns && !world.get(STATEFUL_SETS, 'demo'); turn += 1) {
      await reconcileOnce(world, most);
      world.tick('stateful-set');
    }
  };

  it('creates the first claim from it before its StatefulSet, one write at a time', async () => {
    for (const from of [
      { backupRef: { name: 'b' } },
      { cluster: { name: 'demo' }, backup: ID, store },
    ]) {
      const world = aWorld(from);
      addSnapshot(world);
      await run(world, 30, 2);
      assert.deepEqual([seeded(world), told(world)], [['data-demo-0'], ['demo-0']]);
      assert.equal(world.all(CLAIMS).length, 3);
    }
  });

  it('waits without volumes until spec.storage.size can hold the data', async () => {
    for (const [from, size] of [
      [{ backupRef: { name: 'b' } }, '126Gi'],
      [{ cluster: { name: 'demo' }, backup: ID, store }, '300Gi'],
    ]) {
      const world = aWorld(from, '10Gi');
      addSnapshot(world, { bytes: 100 * 2 ** 30 });
      await run(world);
      const { reason, message } = world.cluster.status.restore;
      assert.deepEqual([reason, world.all(CLAIMS)], ['VolumeTooSmall', []]);
      assert.match(message, new RegExp(`Set spec.storage.size to ${size} or more`));
      world.spec({ storage: { size } });
      await run(world);
      const sizes = world.all(CLAIMS).map(({ spec }) => spec.resources.requests.storage);
      assert.deepEqual([seeded(world), sizes], [['data-demo-0'], ['300Gi', size, size]]);
    }
  });

  it('waits without volumes for its Backup, or for the Secret of its store', async () => {
    const locked = { s3: { ...store.s3, credentialsSecret: 'keys' } };
    for (const [from, message] of [
      [{ backupRef: { name: 'b' } }, 'Backup b does not exist'],
      [{ cluster: { name: 'demo' }, backup: ID, store: locked }, 'Secret keys does not exist'],
    ]) {
      const world = aWorld(from);
      await run(world);
      assert.deepEqual([world.cluster.status.restore.message, world.all(CLAIMS)], [message, []]);
      addSnapshot(world);
      world.put(SECRETS, { kind: 'Secret', metadata: { name: 'keys' }, data: {} });
      await run(world);
      assert.deepEqual(seeded(world), ['data-demo-0']);
    }
  });

  it('says that the snapshot is missing, and waits for it without empty volumes', async () => {
    const world = aWorld({ backupRef: { name: 'b' } });
    addSnapshot(world);
    world.remove(VOLUME_SNAPSHOTS, NAME);
    await run(world);
    assert.equal(world.cluster.status.restore.message, `The VolumeSnapshot ${NAME} does not exist`);
    assert.equal(world.get(STATEFUL_SETS, 'demo'), undefined);
    addSnapshot(world);
    await run(world);
    assert.deepEqual(seeded(world), ['data-demo-0']);
  });
});

describe('a snapshot whose driver restores only its exact size', () => {
  const requestOf = (world, claim) => world.get(CLAIMS, claim).spec.resources.requests.storage;
  const bind = (world, claim, storage) =>
    world.edit(CLAIMS, claim, { status: { capacity: { storage } } });
  const mark = (world) =>
    world.edit(VOLUME_SNAPSHOTS, NAME, {
      metadata: { annotations: { 'radondb.com/exact-size': 'true' } },
    });

  it('gives a new member that size until its claim is bound, unlike any other', async () => {
    const world = await withSnapshot();
    world.spec({ storage: { size: '400Gi' }, readers: { replicas: 1 } });
    await converge(world);
    assert.equal(requestOf(world, 'data-demo-reader-0'), '400Gi');
    mark(world);
    world.spec({ readers: { replicas: 2 } });
    await converge(world);
    assert.equal(requestOf(world, 'data-demo-reader-1'), '300Gi');
    bind(world, 'data-demo-reader-1', '300Gi');
    await converge(world);
    assert.equal(requestOf(world, 'data-demo-reader-1'), '400Gi');
  });

  for (const [outcome, end] of [
    ['finished', (world) => bind(world, 'data-demo-0', '400Gi')],
    [
      'failed',
      (world) =>
        world.edit(CLAIMS, 'data-demo-0', {
          status: { conditions: [{ type: 'ControllerResizeError', status: 'True' }] },
        }),
    ],
  ]) {
    it(`is restored when the expansion has ${outcome}`, async () => {
      const restore = { from: { backupRef: { name: 'b' } } };
      const world = new World({ storage: { size: '400Gi' }, bootstrap: { restore } });
      addSnapshot(world);
      mark(world);
      world.members.stageRestore = async () => {};
      const status = world.members.status.bind(world.members);
      world.members.status = async (...call) => ({
        ...(await status(...call)),
        disk: { hasData: false },
      });
      const run = async () => {
        for (let turn = 0; turn < 6; turn += 1) {
          await reconcileOnce(world);
          for (const part of ['stateful-set', 'kubelet-start']) world.tick(part);
        }
        return world.cluster.status.restore.message;
      };
      await run();
      assert.equal(requestOf(world, 'data-demo-0'), '300Gi');
      bind(world, 'data-demo-0', '300Gi');
      assert.equal(await run(), 'Waiting for data-demo-0 to be expanded to 400Gi.');
      assert.equal(requestOf(world, 'data-demo-0'), '400Gi');
      end(world);
      assert.equal(await run(), 'Starting.');
    });
  }
});
