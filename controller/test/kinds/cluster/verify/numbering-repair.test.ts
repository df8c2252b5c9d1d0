import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CLUSTER_CONFIG_FILE } from '@radondb/api';
import { CONFIG_MAPS } from '@radondb/kube/resources';
import { aRunningCluster, ask, condition, operations } from '../support/a-running-cluster.ts';
import { pass, reporting, statusOf } from '../support/passing-time.ts';

const GIB = 1024 ** 3;
const TAG = { kind: 'table', name: 'shop.tag', problem: 'rows', detail: 'at least 1 row differs' };
const finding = (differences, more = {}) => ({
  comparison: {
    verdict: differences.length > 0 ? 'different' : 'equal',
    tables: 2,
    rows: 9,
    differenceCount: differences.length,
    differences,
    skippedCount: 0,
    skipped: [],
    gtids: null,
    ...more,
  },
});

/** demo-0 has numbered shop.tag, and has found that both replicas differ in it. */
async function numbered(spec = {}) {
  const world = await aRunningCluster(spec);
  const verify = { finished: [] };
  const changes = new Map();
  const volume = { totalBytes: 10 * GIB, freeBytes: 5 * GIB, dataBytes: GIB };
  reporting(world, ({ member }) => ({
    verify: member === 'demo-0' ? verify : { finished: [] },
    volume,
    ...changes.get(member),
  }));
  const asked = new Set<string>();
  world.members.verify = async (_target, { id }) => void asked.add(id);
  const replicas = ['demo-1', 'demo-2'].slice(0, (spec.replicas ?? 3) - 1);
  const finish = (run, results = {}) => {
    const members = replicas.map((member) => ({ member, ...(results[member] ?? finding([TAG])) }));
    verify.finished.push({ ...run, finishedAtMs: world.nowMs, members });
  };
  finish({ id: 'keys', only: [TAG.name] });
  verify.numbering = { epoch: world.epoch, foundAtMs: world.nowMs, tables: [TAG.name] };
  const rebuilt = () => world.writes.filter((it) => it.startsWith('rebuild'));
  const compareAll = async (results = {}) => {
    await pass(world, 3);
    assert.deepEqual([asked.size, rebuilt()], [1, []]);
    finish({ id: [...asked][0] }, results);
  };
  return { world, verify, changes, volume, asked, finish, compareAll, rebuilt };
}

test('all tables are compared, and the replicas are rebuilt one at a time, once', async () => {
  const { world, compareAll, finish, rebuilt } = await numbered();
  await compareAll();
  for (let turn = 0; turn < 20; turn += 1) {
    await pass(world, 1);
    assert.ok(operations(world).filter(({ state }) => state === 'Running').length <= 1);
  }
  assert.deepEqual(rebuilt(), ['rebuild demo-1', 'rebuild demo-2']);
  assert.equal(condition(statusOf(world), 'DataConsistent'), 'True RowsEqual');
  finish({ id: 'later' });
  await pass(world, 10);
  assert.equal(rebuilt().length, 2, 'a later difference in that table has another cause');
});

test('a replica with the same numbers is left alone', async () => {
  const { world, compareAll, rebuilt } = await numbered();
  await compareAll({ 'demo-1': finding([]) });
  await pass(world, 20);
  assert.deepEqual(rebuilt(), ['rebuild demo-2']);
});

test('a later comparison that finds the same rows does not stop the repair', async () => {
  const { world, compareAll, finish, rebuilt } = await numbered();
  await compareAll();
  world.nowMs += 1;
  finish({ id: 'schedule/nightly' });
  await pass(world, 20);
  assert.deepEqual(rebuilt(), ['rebuild demo-1', 'rebuild demo-2']);
});

async function assertOnlyReports({ world, rebuilt }, expected = []) {
  await pass(world, 20);
  assert.deepEqual(rebuilt(), expected);
  assert.equal(condition(statusOf(world), 'DataConsistent'), 'False RowsDiffer');
}

for (const [what, result] of Object.entries({
  'another table differs': finding([TAG, { ...TAG, name: 'shop.item' }]),
  'the definition differs': finding([{ ...TAG, problem: 'definition' }]),
  'the list of differences is cut off': finding([TAG], { differenceCount: 21 }),
  'a table was skipped': finding([TAG], { skippedCount: 1, skipped: [{ name: 'a.b', cause: '' }] }),
  'a member was not compared': { error: 'Cannot connect' },
}))
  test(`nothing is rebuilt if ${what}`, async () => {
    const cluster = await numbered();
    await cluster.compareAll({ 'demo-2': result });
    await assertOnlyReports(cluster);
  });

for (const [what, change] of Object.entries({
  'the primary has changed since': ({ world }) => (world.epoch += 1),
  'the cluster is paused': ({ world }) => world.spec({ paused: true }),
  'the clone does not fit beside the data': ({ volume }) => (volume.freeBytes = GIB),
  'the size of the data is unknown': ({ volume }) => delete volume.dataBytes,
  'the replica has an earlier agent': ({ changes }) => changes.set('demo-1', { capabilities: [] }),
  'the other voter does not acknowledge': ({ changes }) =>
    changes.set('demo-2', { state: 'down', mysql: null }),
  'the agent refuses': ({ world }) => (world.rebuildRefused = 'writes would depend on demo-1'),
  'a later comparison finds more': ({ world, finish }) => {
    world.nowMs += 1;
    finish({ id: 'keys-2', only: ['a.b'] }, { 'demo-2': finding([{ ...TAG, name: 'a.b' }]) });
  },
}))
  test(`nothing is rebuilt if ${what}`, async () => {
    const cluster = await numbered();
    await cluster.compareAll();
    change(cluster);
    await assertOnlyReports(cluster);
  });

test('one of two voters is not rebuilt', async () => {
  const cluster = await numbered({ replicas: 2 });
  await cluster.compareAll();
  await assertOnlyReports(cluster);
  assert.match(operations(cluster.world)[0].message, /are the only voters/);
});

test('a difference that no ALTER TABLE of this primary explains starts nothing', async () => {
  const cluster = await numbered();
  delete cluster.verify.numbering;
  await assertOnlyReports(cluster);
  assert.equal(cluster.asked.size, 0);
});

test('a cluster with earlier defaults only reports', async () => {
  const cluster = await numbered();
  const { data } = cluster.world.get(CONFIG_MAPS, 'demo-config');
  const config = JSON.stringify({ ...JSON.parse(data[CLUSTER_CONFIG_FILE]), defaultsVersion: 7 });
  cluster.world.edit(CONFIG_MAPS, 'demo-config', { data: { [CLUSTER_CONFIG_FILE]: config } });
  await assertOnlyReports(cluster);
  assert.equal(cluster.asked.size, 0);
});

test("a user's comparison replaces that of the repair", async () => {
  const cluster = await numbered();
  await pass(cluster.world, 3);
  ask(cluster.world, 'verify', 'a');
  await assertOnlyReports(cluster);
  assert.deepEqual(
    operations(cluster.world).map(({ state }) => state),
    ['Running', 'Failed'],
  );
});

const NO_ROOM = { type: 'RoomForClone', status: 'False', reason: 'NoRoomForClone', message: '' };
for (const [what, change] of Object.entries({
  'a change of primary': ({ world }) => (world.epoch += 1),
  'a clone that runs out of room': ({ changes }) =>
    changes.set('demo-1', { rebuild: null, findings: [NO_ROOM] }),
}))
  test(`${what} withdraws the running rebuild, and starts no other`, async () => {
    const cluster = await numbered();
    const { world, changes, rebuilt } = cluster;
    await cluster.compareAll();
    changes.set('demo-1', { rebuild: null });
    await pass(world, 5);
    assert.deepEqual([rebuilt(), operations(world)[0].state], [['rebuild demo-1'], 'Running']);
    change(cluster);
    await assertOnlyReports(cluster, ['rebuild demo-1']);
    assert.match(operations(world)[0].message, /withdrawn/);
  });
