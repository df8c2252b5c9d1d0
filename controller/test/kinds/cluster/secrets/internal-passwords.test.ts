import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PASSWORDS_ANNOTATION } from '@radondb/api';
import { CONFIG_MAPS, PERSISTENT_VOLUME_CLAIMS, SECRETS } from '@radondb/kube/resources';
import { aRunningCluster, condition, restarts } from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import { World } from '../support/world.ts';

const NAME = 'demo-internal';
const READY = 'True AllMembersReady';
const stall = ({ status }) =>
  status.conditions.find((it) => it.type === 'Stalled' && it.status === 'True')?.message ?? '';
const edit = (world: World, replication = 'other') =>
  world.edit(SECRETS, NAME, { data: { replication: btoa(replication) } });
async function scale(world: World, replicas: number) {
  world.spec({ replicas });
  return await converge(world);
}

test('an edit is reported at once, also in a cluster of an earlier release, and can be undone', async () => {
  const world = await aRunningCluster();
  const metadata = { annotations: { [PASSWORDS_ANNOTATION]: null } };
  world.edit(CONFIG_MAPS, 'demo-config', { metadata });
  await converge(world);
  const { data } = world.get(SECRETS, NAME)!;
  edit(world);
  const plan = await reconcileOnce(world);
  assert.match(stall(plan), /demo-internal has changed.*scale demo 0 -n \S+ && .* scale demo 3/);
  assert.equal(condition(plan.status, 'Available'), 'True PrimaryOpen');
  world.edit(SECRETS, NAME, { data });
  assert.equal(condition((await converge(world)).status, 'Ready'), READY);
  assert.deepEqual(restarts(world), []);
});

test('a Secret that is created again with other values applies only after all members have stopped', async () => {
  const world = await aRunningCluster();
  const secret = world.get(SECRETS, NAME)!;
  world.remove(SECRETS, NAME);
  world.put(SECRETS, { ...secret, data: { agent: btoa('a'), replication: btoa('b') } });
  assert.match(stall(await reconcileOnce(world)), /has changed/);
  world.spec({ replicas: 0 });
  await reconcileOnce(world);
  world.spec({ replicas: 3 });
  assert.match(stall(await reconcileOnce(world)), /has changed/);
  await scale(world, 0);
  assert.equal(condition((await scale(world, 3)).status, 'Ready'), READY);
});

test('a Secret that is missing during hibernation is generated', async () => {
  const world = await aRunningCluster();
  world.remove(SECRETS, NAME);
  await scale(world, 0);
  assert.equal(condition((await scale(world, 3)).status, 'Ready'), READY);
});

for (const password of ['', 'x'.repeat(33)])
  test(`no member starts with a password of ${password.length} bytes`, async () => {
    const world = await aRunningCluster();
    edit(world, password);
    await scale(world, 0);
    world.spec({ replicas: 3 });
    assert.match(stall(await reconcileOnce(world)), /at most 32 bytes.*reset-passwords/);
  });

test('with only the claims, the status names one command', async () => {
  const former = await aRunningCluster();
  const world = new World({}, 'uid-of-a-new-one');
  for (const it of former.all(PERSISTENT_VOLUME_CLAIMS)) world.put(PERSISTENT_VOLUME_CLAIMS, it);
  assert.match(
    stall(await reconcileOnce(world)),
    /run: kubectl radondb reset-passwords demo -n [\w-]+$/,
  );
});
