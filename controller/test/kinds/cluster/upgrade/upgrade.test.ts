import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFAULT_MYSQL_IMAGES } from '@radondb/api';
import { BACKUPS, CONFIG_MAPS, PODS, STATEFUL_SETS } from '@radondb/kube/resources';
import { ask, condition, restarts } from '../support/a-running-cluster.ts';
import { pass } from '../support/passing-time.ts';
import { reconcileOnce } from '../support/reconcile-once.ts';
import { dataOf, OPERATOR } from '../support/world.ts';
import { anOldCluster, FINDING } from './upgrade-world.ts';

const HOLD = { upgrade: { holdBeforePrimary: true } };
const OLD = { mysql: { version: '8.4', image: 'mysql:8.4' } };
const REPLICAS = ['delete Pod demo-2', 'delete Pod demo-1'];
const VOTERS = [...REPLICAS, 'switchover from demo-0', 'delete Pod demo-0'];

const templateImage = (world) =>
  world.get(STATEFUL_SETS, 'demo').spec.template.spec.containers[0].image;
const lastEvent = (world) => world.events.findLast(({ action }) => action === 'Upgrade').reason;

test('readers, replicas, one switchover and the former primary, also if the controller dies', async () => {
  for (const most of [Number.POSITIVE_INFINITY, 1]) {
    const world = await anOldCluster({ readers: { replicas: 1 } });
    world.upgrade({ mysql: { resources: { limits: { memory: '2Gi' } } } });
    for (let turn = 0; turn < 40 && world.seriesOf('demo-0') !== '9.7'; turn += 1) {
      await reconcileOnce(world, most);
      world.settle();
    }
    const status = await world.run();
    assert.deepEqual(restarts(world), ['delete Pod demo-reader-0', ...VOTERS]);
    assert.deepEqual([status.mysqlVersion, status.upgrade], ['9.7', undefined]);
    assert.equal(lastEvent(world), 'UpgradeCompleted');
  }
});

test('a finding keeps the old image and settings until it is fixed', async () => {
  const world = await anOldCluster({
    mysql: { ...OLD.mysql, config: { mysql_native_password: 'ON' } },
  });
  world.found['8.4'] = [FINDING];
  world.upgrade({ mysql: { config: { mysql_native_password: null, server_memory: '1G' } } });
  const status = await world.run();
  assert.equal(condition(status, 'Stalled'), 'True UpgradeBlocked');
  assert.equal(status.upgrade.findings[0].fix, FINDING.fix);
  assert.deepEqual([templateImage(world), restarts(world)], ['mysql:8.4', []]);
  assert.match(dataOf(world.get(CONFIG_MAPS, 'demo-config'), 'cluster.json'), /native_password/);
  world.checking.add('demo-0');
  assert.equal((await world.run(3)).upgrade.phase, 'Blocked');
  world.checking.clear();
  world.found['8.4'] = [{ ...FINDING, severity: 'warning' }];
  assert.equal((await world.run()).mysqlVersion, '9.7');
});

test('a cluster with the latest defaults keeps native foreign keys on 9.7, and can roll back', async () => {
  const world = await anOldCluster();
  const config = () => dataOf(world.get(CONFIG_MAPS, 'demo-config'), 'cluster.json');
  world.upgrade(HOLD);
  await world.run();
  assert.match(config(), /"innodb_native_foreign_keys": "ON"/);
  world.spec(OLD);
  assert.equal((await world.run()).upgrade, undefined);
  assert.doesNotMatch(config(), /innodb_native_foreign_keys/);
});

test('a blocked upgrade is withdrawn without a restart', async () => {
  const world = await anOldCluster();
  world.found['8.4'] = [FINDING];
  world.upgrade();
  await world.run(3);
  world.spec(OLD);
  const status = await world.run(3);
  assert.deepEqual(
    [status.upgrade, condition(status, 'Stalled')],
    [undefined, 'False Progressing'],
  );
  assert.deepEqual(restarts(world), []);
});

test('the next member waits until the last one has opened every table', async () => {
  const world = await anOldCluster();
  world.checking.add('demo-2');
  world.upgrade();
  assert.match((await world.run()).upgrade.message, /Waiting for demo-2/);
  world.checking.clear();
  world.found['9.7'] = [FINDING];
  assert.equal(condition(await world.run(), 'Stalled'), 'True UpgradeFailed');
  assert.deepEqual(restarts(world), ['delete Pod demo-2']);
});

for (const [image, message] of [
  ['mysql:9.7-broken', /mysqld does not start on demo-2/],
  ['mysql:8.4.9', /contains MySQL 8\.4, not 9\.7/],
]) {
  test(`the image ${image} stops at the first member, and a corrected one continues`, async () => {
    const world = await anOldCluster();
    world.upgrade({}, image);
    assert.match((await world.run()).upgrade.message, message);
    assert.deepEqual(restarts(world), ['delete Pod demo-2']);
    world.upgrade();
    await world.run();
    assert.deepEqual(restarts(world), ['delete Pod demo-2', ...VOTERS]);
  });
}

test('a bad patch image that stops at a reader does not reach a voter', async () => {
  const world = await anOldCluster({ readers: { replicas: 1 } });
  world.spec({ mysql: { image: 'mysql:8.4-broken' } });
  for (let turn = 0; turn < 16; turn += 1) {
    await reconcileOnce(world);
    world.tick(world.parts[turn % world.parts.length]);
  }
  assert.deepEqual(restarts(world), ['delete Pod demo-reader-0']);
  world.spec({ mysql: { image: 'mysql:8.4.9' } });
  assert.equal(condition(await world.run(), 'PendingRestart'), 'False AllCurrent');
});

test('a held upgrade is rolled back without a restart of the primary', async () => {
  const world = await anOldCluster();
  world.upgrade(HOLD);
  assert.equal(condition(await world.run(), 'Upgrading'), 'True Held');
  world.spec(OLD);
  assert.equal((await world.run()).upgrade, undefined);
  assert.deepEqual(restarts(world), [...REPLICAS, ...REPLICAS]);
  assert.equal(lastEvent(world), 'UpgradeRolledBack');
});

test('a rollback that names an image of the new series does not upgrade the primary', async () => {
  const world = await anOldCluster();
  world.upgrade(HOLD);
  await world.run();
  world.spec({ mysql: { version: '8.4', image: 'mysql:9.7' } });
  const { mysqlVersion, upgrade } = await world.run();
  assert.deepEqual([mysqlVersion, upgrade?.phase], ['8.4', 'RollingBack']);
  assert.match(upgrade.message, /with the image mysql:9\.7/);
  world.spec(OLD);
  assert.equal((await world.run()).upgrade, undefined);
  assert.ok(!restarts(world).includes('delete Pod demo-0'));
});

test('the precheck is repeated when the hold is released', async () => {
  const world = await anOldCluster();
  world.upgrade(HOLD);
  await world.run();
  world.found['8.4'] = [FINDING];
  world.spec({ upgrade: { holdBeforePrimary: false } });
  assert.match((await world.run()).upgrade.message, /repeated precheck failed/);
  assert.deepEqual(restarts(world), REPLICAS);
  world.found['8.4'] = [];
  await world.run();
  assert.deepEqual(restarts(world), VOTERS);
});

test('a single member is held before its only restart', async () => {
  const world = await anOldCluster({ replicas: 1 });
  world.upgrade(HOLD);
  assert.deepEqual([(await world.run()).upgrade.phase, restarts(world)], ['Held', []]);
  world.spec({ upgrade: { holdBeforePrimary: false } });
  assert.equal((await world.run()).mysqlVersion, '9.7');
});

test('after a failover to the new series the upgrade ends, despite a hold or a rollback', async () => {
  const world = await anOldCluster();
  world.upgrade(HOLD);
  await world.run();
  Object.assign(world, { primary: 'demo-1', epoch: world.epoch + 1 });
  world.spec(OLD);
  const status = await world.run();
  assert.deepEqual([templateImage(world), world.seriesOf('demo-0')], ['mysql:9.7', '9.7']);
  assert.equal(condition(status, 'Stalled'), 'True InvalidSpec');
});

test('an upgraded member that needs a clone returns to the old series for it, but only once', async () => {
  const world = await anOldCluster();
  world.upgrade(HOLD);
  await world.run();
  world.writes.length = 0;
  world.empty.add('demo-1');
  assert.equal((await world.run()).upgrade.phase, 'Held');
  assert.deepEqual(restarts(world), ['delete Pod demo-1', 'delete Pod demo-1']);
  world.empty.add('demo-1');
  assert.match((await world.run()).upgrade.message, /needs a clone for the second time/);
});

test('a reader that leaves during a hold can be added and cloned again', async () => {
  const world = await anOldCluster();
  world.upgrade(HOLD);
  await world.run();
  for (const replicas of [1, 0, 1]) {
    world.empty.add('demo-reader-0');
    world.spec({ readers: { replicas } });
    const { phase, message } = (await world.run()).upgrade;
    assert.equal(phase, 'Held', message);
  }
  assert.equal(world.seriesOf('demo-reader-0'), '9.7');
});

test('readers follow the load during a hold', async () => {
  const autoscale = { maxReplicas: 1, target: { activeSessions: 10 }, scaleOutDelay: '1m' };
  const world = await anOldCluster({ readers: { autoscale } });
  world.extra = { load: { cpu: 0, connections: 0, activeSessions: 1 } };
  world.upgrade(HOLD);
  assert.equal(condition(await world.run(), 'Autoscaling'), 'True FollowingLoad');
  world.extra = { load: { cpu: 0, connections: 0, activeSessions: 14 } };
  world.empty.add('demo-reader-0');
  await pass(world, 8, 20_000);
  assert.equal((await world.run()).upgrade.phase, 'Held');
  assert.equal(world.seriesOf('demo-reader-0'), '9.7');
});

test('an upgrade waits until a restart has replaced unsupported agents', async () => {
  const world = await anOldCluster({}, 'agent:released');
  world.upgrade();
  world.operator = OPERATOR;
  assert.match((await world.run(3)).upgrade.message, /Restart the members first/);
  assert.deepEqual(restarts(world), []);
  ask(world, 'restart', 'all');
  world.found['8.4'] = [FINDING];
  assert.equal((await world.run()).upgrade.findings.length, 1);
  assert.deepEqual([templateImage(world), restarts(world)], ['mysql:8.4', VOTERS]);
});

test('the first restart waits for a verified backup', async () => {
  const world = await anOldCluster({ backup: { store: { volume: { claimName: 'store' } } } });
  world.upgrade();
  const { phase, backup: name } = (await world.run()).upgrade;
  assert.equal(phase, 'BackingUp');
  const phaseWith = async (status) => {
    const labels = { 'app.kubernetes.io/managed-by': 'radondb-mysql' };
    world.put(BACKUPS, { kind: 'Backup', metadata: { name, labels }, spec: {}, status });
    return (await world.run()).upgrade?.phase;
  };
  assert.equal(await phaseWith({ id: 'b' }), 'BackingUp');
  assert.equal(await phaseWith({ id: 'b', verification: { outcome: 'Failed' } }), 'Blocked');
  assert.deepEqual(restarts(world), []);
  assert.equal(await phaseWith({ id: 'b', verification: { outcome: 'Passed' } }), undefined);
});

test('a moment without a primary does not start another backup', async () => {
  const world = await anOldCluster({ backup: { store: { volume: { claimName: 'store' } } } });
  world.upgrade();
  const { backup } = (await world.run()).upgrade;
  world.extra = { state: 'fenced', role: 'none' };
  const waiting = (await world.run()).upgrade;
  assert.deepEqual([waiting.message, waiting.backup], ['Waiting for a primary.', backup]);
});

test('the active site waits until the standby runs the new series', async () => {
  const sites = {
    self: 'east',
    peer: { name: 'west', address: 'w:1' },
    active: 'east',
    term: 1,
    secretName: 'link',
  };
  const world = await anOldCluster({ sites });
  const peer = (series) => ({
    link: { problem: null, lag: null, peer: { role: 'standby', term: 1, series } },
  });
  world.extra = peer('8.4');
  world.upgrade();
  assert.deepEqual([(await world.run()).upgrade.phase, restarts(world)], ['WaitingForStandby', []]);
  world.extra = peer('9.7');
  assert.equal((await world.run()).mysqlVersion, '9.7');
});

test('outside the maintenance window the pod template keeps the old image', async () => {
  const world = await anOldCluster({ maintenance: { schedule: '0 3 1 2 *', duration: '1h' } });
  world.upgrade();
  const { upgrade, maintenance } = await world.run();
  assert.deepEqual([upgrade.phase, templateImage(world)], ['WaitingForWindow', 'mysql:8.4']);
  world.nowMs = Date.parse(maintenance.windowStart);
  assert.equal((await world.run()).mysqlVersion, '9.7');
});

test('a new default image restarts no cluster that runs the previous default', async () => {
  const world = await anOldCluster({ mysql: { version: '9.7' } });
  world.operator = { ...OPERATOR, mysqlImages: DEFAULT_MYSQL_IMAGES };
  world.remove(PODS, 'demo-2');
  await world.run(5);
  assert.deepEqual([templateImage(world), restarts(world)], ['mysql:9.7', []]);
});

test('ForeignKeysUnsafe follows the series that runs, and names the cost for cascade triggers', async () => {
  const warningWith = async (image) => {
    const world = await anOldCluster({
      mysql: { image, config: { enable_cascade_triggers: true } },
    });
    return (await world.run()).conditions.find(({ type }) => type === 'ForeignKeysUnsafe');
  };
  assert.equal(await warningWith('mysql:8.4'), undefined);
  assert.match((await warningWith('mysql:9.7')).message, /no longer fire triggers/);
});
