import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STATEFUL_SETS } from '@radondb/kube/resources';
import { aRunningCluster, ask, operations, restarts } from '../support/a-running-cluster.ts';
import { pass } from '../support/passing-time.ts';
import { reconcileOnce } from '../support/reconcile-once.ts';
import { anOldCluster } from '../upgrade/upgrade-world.ts';

const HOUR = 3_600_000;

function alsoReport(world, fields: (member: string) => object | false): void {
  const report = world.report.bind(world);
  world.report = (member) => report(member) && { ...report(member), ...fields(member) };
}

for (const [what, spec, stopped] of [
  ['a rollout', { mysql: { config: { table_open_cache: 2_000 } } }, ['demo-2']],
  ['hibernation', { replicas: 0 }, ['demo-0', 'demo-1', 'demo-2']],
] as const) {
  test(`${what} waits for the flush, and extends the grace period for the rest`, async () => {
    const world = await aRunningCluster();
    const dirtyPages = { bytes: 1024 ** 3, canFlush: true };
    const flushing = new Set();
    world.members.flush = async ({ member }) => void flushing.add(member);
    alsoReport(world, () => ({ dirtyPages }));
    world.spec(spec);
    await pass(world, 4, HOUR);
    assert.deepEqual([[...flushing], restarts(world)], [stopped, []]);
    assert.equal(world.get(STATEFUL_SETS, 'demo').spec.replicas, 3);
    assert.match(JSON.stringify(world.cluster.status), /dirty pages are being flushed/);
    dirtyPages.canFlush = false;
    const deletions = (await reconcileOnce(world)).actions.filter((it) => it.do === 'delete-pod');
    assert.deepEqual(
      deletions.map((it) => [it.name, it.gracePeriodSeconds]),
      stopped.map((name) => [name, 120 + 512]),
    );
  });
}

test('U7: crashed data returns to 8.4 until it has recovered, and a second kill stops the upgrade', async () => {
  const world = await anOldCluster();
  const byVersion = {
    '8.4': {},
    '9.7': {
      state: 'failed',
      mysql: null,
      needsSeries: '8.4',
      needsRecovery: true,
      findings: [
        { type: 'MysqldStarts', status: 'False', reason: 'MysqldDoesNotStart', message: '' },
      ],
    },
  };
  const disk = { hasData: true, lastPrimaryEpoch: null };
  alsoReport(
    world,
    (member) =>
      member === 'demo-2' &&
      restarts(world).length > 0 && { disk, ...byVersion[world.seriesOf(member)] },
  );
  byVersion['8.4'] = { state: 'starting', mysql: null };
  world.upgrade();
  await pass(world, 14, HOUR);
  assert.match(world.cluster.status.upgrade.message, /MySQL 8.4 to start on demo-2/);
  byVersion['8.4'] = {
    findings: [
      { type: 'UncleanShutdown', status: 'True', reason: 'MysqldKilledRepeatedly', message: '' },
    ],
  };
  assert.equal((await world.run(3)).upgrade.phase, 'Failed');
  assert.deepEqual(restarts(world), ['delete Pod demo-2', 'delete Pod demo-2']);
  Object.assign(byVersion, { '8.4': {}, '9.7': {} });
  assert.equal((await world.run()).mysqlVersion, '9.7');
});

test('a rebuild fails after a day only if the member is not working on it', async () => {
  const world = await aRunningCluster();
  ask(world, 'rebuild', 'r1 member=demo-2');
  await reconcileOnce(world);
  const report = { state: 'cloning', rebuild: { id: 'r1', state: 'asked' } };
  alsoReport(world, (member) => member === 'demo-2' && report);
  await pass(world, 3, 24 * HOUR);
  assert.equal(operations(world)[0].state, 'Running');
  report.state = 'failed';
  await pass(world, 1);
  assert.equal(operations(world)[0].state, 'Failed');
});
