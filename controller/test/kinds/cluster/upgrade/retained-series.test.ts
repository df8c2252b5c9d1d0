import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  CONFIG_MAPS,
  SECRETS,
  STATEFUL_SETS,
} from '@radondb/kube/resources';
import { pass, statusOf } from '../support/passing-time.ts';
import { World } from '../support/world.ts';
import { anOldCluster } from './upgrade-world.ts';

async function reinstalled(
  former: World,
  version: string,
  left = [CLAIMS, SECRETS],
): Promise<World> {
  await pass(former, 3);
  const world = new World({ mysql: { version } }, 'uid-of-a-new-one');
  for (const resource of left) for (const it of former.all(resource)) world.put(resource, it);
  await pass(world, 3);
  return world;
}

const refusalOf = (world: World): string =>
  statusOf(world).conditions.find((it) => it.type === 'Stalled' && it.status === 'True')?.message ??
  '';

test('retained volumes of 8.4 are refused by 9.7, until the version is corrected', async () => {
  // The garbage collector may not have removed the former ConfigMap yet.
  for (const left of [
    [CLAIMS, SECRETS],
    [CLAIMS, SECRETS, CONFIG_MAPS],
  ]) {
    const world = await reinstalled(await anOldCluster(), '9.7', left);
    assert.equal(world.all(STATEFUL_SETS).length, 0);
    assert.match(refusalOf(world), /retained volumes have data of MySQL 8.4/);
    assert.equal(statusOf(world).mysqlVersion, '8.4', 'which lets the API server accept 8.4');
    world.spec({ mysql: { version: '8.4' } });
    await pass(world, 3);
    assert.equal(world.all(STATEFUL_SETS).length, 1);
  }
});

test('without those volumes, the cluster starts empty with its own version', async () => {
  const world = await reinstalled(await anOldCluster(), '9.7');
  for (const { metadata } of world.all(CLAIMS)) world.remove(CLAIMS, metadata.name);
  await pass(world, 1);
  assert.deepEqual([refusalOf(world), statusOf(world).upgrade], ['', undefined]);
});

test('the volumes of an upgraded cluster are those of 9.7', async () => {
  const former = await anOldCluster();
  former.upgrade();
  await former.run(60);
  assert.equal(refusalOf(await reinstalled(former, '9.7')), '');
  assert.match(refusalOf(await reinstalled(former, '8.4')), /data of MySQL 9.7/);
});
