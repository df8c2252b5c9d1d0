import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MYSQL_CLUSTERS, SERVICES, STATEFUL_SETS } from '@radondb/kube/resources';
import { observeCluster } from '../../../../src/kinds/accounts/observe-cluster.ts';
import { clusterVerdict } from '../../../../src/kinds/accounts/plan.ts';
import { planSchedule } from '../../../../src/kinds/backup-schedule/plan.ts';
import { planMysqlCluster } from '../../../../src/kinds/cluster/plan.ts';
import { aRunningCluster, condition, restarts } from '../support/a-running-cluster.ts';
import { converge } from '../support/reconcile-once.ts';

const EAST = { self: 'east', peer: { name: 'west' }, secretName: 'link', active: 'east', term: 1 };
const STANDBY = { ...EAST, active: 'west' };

test('a running cluster gains its link by a rolling restart, and later changes restart nobody', async () => {
  const world = await aRunningCluster();
  assert.equal(world.get(SERVICES, 'demo-link'), undefined);
  world.spec({ sites: EAST });
  await converge(world);
  assert.deepEqual(restarts(world), [
    'delete Pod demo-2',
    'delete Pod demo-1',
    'switchover from demo-0',
    'delete Pod demo-0',
  ]);
  assert.equal(world.get(SERVICES, 'demo-link').spec.ports[0].port, 7443);
  const { volumes } = world.get(STATEFUL_SETS, 'demo').spec.template.spec;
  assert.equal(volumes.find(({ name }) => name === 'link').secret.optional, true);
  world.writes.length = 0;
  world.spec({
    sites: {
      ...EAST,
      peer: { name: 'west', address: 'w:7443' },
      active: 'west',
      term: 2,
      waitForPeer: true,
    },
  });
  await converge(world);
  assert.deepEqual(restarts(world), []);
  assert.equal(world.get(SERVICES, 'demo-primary').spec.ports[0].targetPort, 6446);
});

test('a promotion reaches the agents even while a rollout is pending', async () => {
  const world = await aRunningCluster({ sites: STANDBY });
  const sites = { ...EAST, term: 2, force: { term: 2 } };
  world.spec({ sites, mysql: { config: { table_open_cache: 300 } } });
  const observation = await world.observe();
  const reports = new Map(
    [...observation.reports].map(([name, report]) => [name, { ...report, siteSettings: null }]),
  );
  const [first] = planMysqlCluster({ ...observation, reports }).actions;
  assert.deepEqual([first.do, first.members.length], ['set-sites', 3]);
  assert.equal(first.request.sites.forceTerm, 2);
});

test('a change that admission would refuse is not passed on', async () => {
  for (const [before, sites] of [
    [{}, STANDBY],
    [{ sites: { ...EAST, term: 5 } }, EAST],
    [{ sites: STANDBY }, null],
  ]) {
    const world = await aRunningCluster(before);
    world.edit(MYSQL_CLUSTERS, 'demo', { spec: { sites } });
    const { status, actions } = planMysqlCluster(await world.observe());
    assert.equal(condition(status, 'Stalled'), 'True InvalidSpec');
    assert.ok(actions.every((it) => it.do === 'event'));
  }
});

test('accounts wait while the members report a standby, whatever the spec asks for', async () => {
  const reasonFor = async (sites, status) => {
    const cluster = { metadata: { name: 'demo' }, spec: { sites }, status: { sites: status } };
    const read = (resource) => (resource === MYSQL_CLUSTERS ? cluster : undefined);
    const seen = await observeCluster({ read }, { namespace: 'shop', name: 'demo' }, 'shop', {});
    return clusterVerdict(seen, 'shop')?.reason;
  };
  assert.equal(await reasonFor(STANDBY, undefined), 'ClusterIsStandby');
  assert.equal(await reasonFor(EAST, { role: 'Standby', active: 'west' }), 'ClusterIsStandby');
  assert.equal(await reasonFor(STANDBY, { role: 'Active', active: 'east' }), undefined);
});

test('a schedule takes no backup on a standby, and catches up after a promotion', () => {
  const schedule = {
    apiVersion: 'radondb.com/v1',
    kind: 'BackupSchedule',
    metadata: { name: 'nightly', creationTimestamp: '2026-11-01T00:00:00Z' },
    spec: { clusterRef: { name: 'demo' }, schedule: '0 2 * * *' },
  };
  const backupOn = (reason) => {
    const conditions = [{ type: 'Available', reason }];
    const cluster = { spec: { backup: {} }, object: { status: { conditions } } };
    const nowMs = Date.parse('2026-11-03T12:00:00Z');
    return planSchedule({ nowMs, schedule, cluster, backups: [] }).backup;
  };
  assert.equal(backupOn('Standby'), undefined);
  assert.match(backupOn('PrimaryOpen').name, /^nightly-/);
});
