import assert from 'node:assert/strict';
import { test } from 'node:test';
import { validateMysqlClusterUpdate } from '@radondb/api';
import { PODS, STATEFUL_SETS } from '@radondb/kube/resources';
import { readSourceCluster } from '../../../../src/kinds/backup/source-cluster.ts';
import { planUpdate } from '../../../../src/kinds/cluster/upgrade/patch.ts';
import { ask, condition, operations, restarts } from '../support/a-running-cluster.ts';
import { notesOf, pass, reporting, statusOf } from '../support/passing-time.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import { OPERATOR, World } from '../support/world.ts';

/** The world starts on 2027-01-15 at 08:00. */
const window = { schedule: '0 2 * * *', duration: '1h' };
const maintenance = { ...window, autoUpdate: true };
const OPENS_MS = Date.parse('2027-01-16T02:00:00Z');
const DAY_MS = 86_400_000;
const [OLD, NEW] = ['9.7.4', '9.7.4.1'].map((it) => `docker.io/library/mysql:${it}`);
const ROLLOUT = [
  'delete Pod demo-2',
  'delete Pod demo-1',
  'switchover from demo-0',
  'delete Pod demo-0',
];
const imageOf = (world) => world.get(STATEFUL_SETS, 'demo').spec.template.spec.containers[0].image;
const messageOf = (world) =>
  statusOf(world).conditions.find((it) => it.type === 'UpdateAvailable')?.message;
const operatorWith = (image, more = {}) => ({
  ...OPERATOR,
  mysqlImages: { '9.7': image },
  ...more,
});

/** A cluster that an earlier operator has created, some reconciles after the operator's upgrade. */
async function afterUpgrade(spec, operator = operatorWith(NEW)) {
  const world = new World(spec);
  world.operator = operatorWith(OLD);
  await converge(world);
  world.operator = operator;
  await pass(world, 4);
  return world;
}

for (const mysql of [{ image: OLD }, { image: 'mysql:9.7.4' }, {}]) {
  test(`a newer default is reported once and restarts nothing: ${JSON.stringify(mysql)}`, async () => {
    const world = await afterUpgrade({ mysql, maintenance: window });
    world.nowMs = OPENS_MS;
    await pass(world, 4);
    assert.deepEqual(restarts(world), []);
    assert.equal(condition(statusOf(world), 'Ready'), 'True AllMembersReady');
    assert.deepEqual(notesOf(world, 'UpdateAvailable'), [
      `The cluster runs MySQL 9.7.4, and can lack the security fixes of 9.7.4.1. Set spec.mysql.image to ${NEW}, which restarts the members.`,
    ]);
    assert.equal(readSourceCluster(world.readCached, 'shop/demo').spec.mysql.image, imageOf(world));
    world.spec({ mysql: { image: NEW } });
    await pass(world, 8);
    assert.deepEqual([restarts(world), messageOf(world)], [ROLLOUT, undefined]);
  });

  test(`autoUpdate takes it in the window, and keeps it: ${JSON.stringify(mysql)}`, async () => {
    const world = await afterUpgrade({ mysql, maintenance });
    assert.deepEqual([imageOf(world), restarts(world)], [mysql.image ?? OLD, []]);
    assert.deepEqual(statusOf(world).maintenance.pending, [`update to ${NEW}`]);
    assert.equal(condition(statusOf(world), 'UpdateAvailable'), 'True UpdatePending');
    world.nowMs = OPENS_MS;
    await pass(world, 8);
    world.nowMs += 2 * 3_600_000;
    // Neither an operator with an older default nor a recreated StatefulSet takes it back.
    world.operator = operatorWith(OLD);
    world.spec({ storage: { size: '500Gi' } });
    await pass(world, 6);
    assert.deepEqual(
      [imageOf(world), restarts(world), messageOf(world)],
      [NEW, ROLLOUT, undefined],
    );
    assert.equal(readSourceCluster(world.readCached, 'shop/demo').spec.mysql.image, NEW);
  });
}

test('a four-part default is kept when the next default arrives', async () => {
  const world = new World();
  world.operator = operatorWith('docker.io/library/mysql:9.7.3.2');
  await converge(world);
  world.operator = operatorWith(NEW);
  await converge(world);
  assert.deepEqual([imageOf(world), restarts(world)], ['docker.io/library/mysql:9.7.3.2', []]);
});

test('an update that the window interrupts continues in the next one', async () => {
  const world = await afterUpgrade({ mysql: { image: OLD }, maintenance });
  world.nowMs = OPENS_MS + 3_598_500;
  await pass(world, 6);
  assert.deepEqual([imageOf(world), restarts(world)], [NEW, ROLLOUT.slice(0, 1)]);
  assert.equal(statusOf(world).maintenance.image, NEW);
  world.nowMs = OPENS_MS + DAY_MS;
  await pass(world, 8);
  assert.deepEqual(restarts(world), ROLLOUT);
});

test('maintenance run applies the patch and the agent with one restart of each member', async () => {
  const operator = operatorWith(NEW, { agentImage: 'radondb/mysql-agent:next' });
  const world = await afterUpgrade({ mysql: { image: OLD }, maintenance }, operator);
  ask(world, 'maintenance', 'now');
  await pass(world, 10);
  assert.deepEqual([imageOf(world), restarts(world)], [NEW, ROLLOUT]);
  assert.equal(operations(world)[0].state, 'Done');
});

test('a new agent restarts the members once, even if a webhook rewrites its image', async () => {
  const operator = operatorWith(OLD, { agentImage: 'radondb/mysql-agent:next' });
  const world = await afterUpgrade({ maintenance }, operator);
  assert.deepEqual(statusOf(world).maintenance.pending, ['restart of demo-0, demo-1, demo-2']);
  assert.deepEqual(restarts(world), []);
  world.nowMs = OPENS_MS;
  await pass(world, 8);
  const initContainers = [{ name: 'install-agent', image: 'mirror.example/agent' }];
  world.edit(PODS, 'demo-1', { spec: { initContainers } });
  await pass(world, 4);
  assert.deepEqual(restarts(world), ROLLOUT);
  assert.match(notesOf(world, 'MemberRestarting')[0], /to update its agent$/);
});

for (const [image, isBehind] of [
  ['example.com/mysql:9.7.4', true],
  ['mysql:9.7.4-oraclelinux9', true],
  ['mysql:9.7', true],
  [`mysql@sha256:${'a'.repeat(64)}`, true],
  ['mysql:9.7.10', false],
]) {
  test(`autoUpdate never replaces ${image}`, async () => {
    const world = await afterUpgrade({ mysql: { image }, maintenance });
    reporting(world, ({ mysql }) => ({ mysql: { ...mysql, version: '9.7.4-2' } }));
    world.nowMs = OPENS_MS;
    await pass(world, 4);
    assert.deepEqual([imageOf(world), restarts(world)], [image, []]);
    assert.equal(/replaces only an earlier patch/.test(messageOf(world)), isBehind);
  });
}

test('a new cluster starts with the newer patch', async () => {
  const world = new World({ mysql: { image: OLD }, maintenance });
  world.operator = operatorWith(NEW);
  await converge(world);
  assert.deepEqual([imageOf(world), restarts(world)], [NEW, []]);
});

test('switching autoUpdate off returns to the image of the spec, with a warning', async () => {
  const world = await afterUpgrade({ mysql: { image: OLD }, maintenance });
  world.nowMs = OPENS_MS;
  await pass(world, 8);
  const before = structuredClone(world.cluster);
  const warnings = (mysql) =>
    validateMysqlClusterUpdate(before, { ...before, spec: { mysql, maintenance: window } })
      .warnings.filter(({ field }) => field === 'spec.mysql.image')
      .map(({ message }) => message);
  assert.match(warnings({ image: OLD }).join(), /to keep their patch, set it to .*9\.7\.4\.1$/);
  assert.deepEqual(warnings({ image: NEW }), []);
  world.spec({ maintenance: { autoUpdate: false } });
  await pass(world, 8);
  assert.equal(imageOf(world), OLD);
  assert.equal(statusOf(world).maintenance.image, undefined);
});

test('a patch that cannot be pulled stops no backup, and is reverted outside the window', async () => {
  const world = await afterUpgrade({ mysql: { image: OLD }, maintenance });
  world.nowMs = OPENS_MS + 3_598_500;
  await pass(world, 4);
  const state = { waiting: { reason: 'ImagePullBackOff' } };
  world.edit(PODS, 'demo-2', { status: { containerStatuses: [{ name: 'mysql', state }] } });
  await reconcileOnce(world);
  assert.equal(condition(statusOf(world), 'UpdateAvailable'), 'True NewerPatch');
  assert.match(
    messageOf(world),
    /demo-2 does not start with .*: ImagePullBackOff.*autoUpdate to false/,
  );
  assert.equal(readSourceCluster(world.readCached, 'shop/demo').spec.mysql.image, OLD);
  world.spec({ maintenance: { autoUpdate: false } });
  await reconcileOnce(world);
  world.tick('stateful-set');
  await reconcileOnce(world);
  assert.deepEqual([imageOf(world), restarts(world)], [OLD, [ROLLOUT[0], ROLLOUT[0]]]);
});

test('a window that passes during a pause changes nothing', async () => {
  const world = await afterUpgrade({ mysql: { image: OLD }, maintenance });
  world.spec({ paused: true });
  world.nowMs = OPENS_MS;
  await pass(world, 3, 3_600_000);
  world.spec({ paused: false });
  await pass(world, 3);
  assert.deepEqual([imageOf(world), statusOf(world).maintenance.image], [OLD, undefined]);
});

test('the rollback of an upgrade to another series keeps the patch', async () => {
  const seen = await (await afterUpgrade({ maintenance })).observe();
  const status = { upgrade: { from: '8.4', to: '9.7', fromImage: 'mysql:8.4.13.1' } };
  const spec = { maintenance, mysql: { version: '8.4', image: 'mysql:8.4.13' } };
  const { image } = planUpdate({ ...seen, cluster: { ...seen.cluster, status } }, { spec });
  assert.equal(image, 'mysql:8.4.13.1');
});
