import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ApiError } from '@radondb/kube';
import {
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  MYSQL_CLUSTERS,
  PERSISTENT_VOLUMES,
} from '@radondb/kube/resources';
import { conditionsOf } from '../accounts/world.ts';
import { BackupWorld, named, STORE } from './world.ts';

const GIB = 2 ** 30;
const TOO_SMALL = { failure: { reason: 'VolumeTooSmall', message: 'It needs more' } };

async function setData(world, dataSize, size = '1000Gi') {
  const spec = { backup: { store: STORE }, storage: { size } };
  await world.put(MYSQL_CLUSTERS, named('demo'), { spec });
  await world.setCluster({ Available: 'True', Ready: 'True' }, { storage: { size, dataSize } });
}

async function aWorld(dataSize, size = undefined) {
  const world = await BackupWorld.start();
  await setData(world, dataSize, size);
  return world;
}

function claimOf(world, name) {
  const data = world.job(name).pod.volumes.find((volume) => volume.name === 'data');
  return world.read(CLAIMS, named(data.persistentVolumeClaim.claimName));
}

const sizeOf = (world, name) => claimOf(world, name).spec.resources.requests.storage;

async function retryAfter(world, name, result) {
  await world.finish(name, result);
  world.nowMs += 600_000;
  await world.settle();
}

/** @returns the size of its volume */
async function backUp(world, name, bytes = 100) {
  await world.addBackup(name, { verify: false });
  const [size, result] = [sizeOf(world, name), world.successOf(name)];
  await world.finish(name, { ...result, backup: { ...result.backup, bytes } });
  return size;
}

describe('the volume of a Job', () => {
  for (const [dataSize, size, expected] of [
    ['300Gi', '1000Gi', '376Gi'],
    ['1Gi', '1000Gi', '20Gi'],
    ['1Gi', '10Gi', '10Gi'],
    ['900Gi', '1000G', '1000G'],
    [undefined, '1000Gi', '1000Gi'],
  ])
    it(`has ${expected} for ${dataSize} of data on volumes of ${size}`, async () => {
      await using world = await aWorld(dataSize, size);
      assert.equal(await backUp(world, 'one'), expected);
    });

  it('has room for the previous backup, which a proof restores', async () => {
    await using world = await aWorld('400Gi');
    await backUp(world, 'a', 400 * GIB);
    await setData(world, '50Gi');
    assert.equal(await backUp(world, 'b'), '501Gi');
  });

  it("gets a member's size if the data does not fit, and so do the next Backups", async () => {
    await using world = await aWorld('100Gi');
    await world.addBackup('a', { verify: false });
    await retryAfter(world, 'a', TOO_SMALL);
    assert.equal(sizeOf(world, 'a'), '1000Gi');
    await world.finish('a');
    assert.equal(conditionsOf(world.backup('a')).Ready, 'True Completed');
    const sizes = [];
    for (const name of 'bcdefghi') sizes.push(await backUp(world, name));
    assert.deepEqual(sizes, [...Array(7).fill('1000Gi'), '126Gi']);
  });

  it('is corrected after the last attempt too, but only once', async () => {
    await using world = await aWorld('100Gi');
    await world.addBackup('a');
    const interrupted = { failure: { reason: 'Interrupted', message: 'evicted' } };
    for (const result of [interrupted, interrupted, TOO_SMALL, TOO_SMALL])
      await retryAfter(world, 'a', result);
    assert.deepEqual([world.backup('a').status.jobs, await world.names(CLAIMS)], [4, []]);
    assert.equal(conditionsOf(world.backup('a')).Ready, 'False VolumeTooSmall');
  });

  for (const [message, phase, expected] of [
    ['pod has unbound immediate PersistentVolumeClaims', 'Pending', '1000Gi'],
    ['running PreBind plugin "VolumeBinding": binding volumes: timed out', 'Pending', '1000Gi'],
    ['3 Insufficient memory', 'Pending', '20Gi'],
    ['3 node(s) did not have enough free storage', 'Pending', '20Gi'],
    ['1 Insufficient memory, 2 node(s) had volume node affinity conflict', 'Bound', '20Gi'],
  ])
    it(`has ${expected} after its pod has waited with "${message}"`, async () => {
      await using world = await aWorld('1Gi');
      await world.addBackup('a');
      await world.setStatus(CLAIMS, claimOf(world, 'a').metadata, { phase });
      await world.setContainer('a', { waiting: { message } });
      for (const minutes of [31, 1]) {
        world.nowMs += minutes * 60_000;
        await world.settle();
      }
      assert.deepEqual([world.backup('a').status.jobs, sizeOf(world, 'a')], [2, expected]);
    });

  const verdict = (outcome, message) => ({ verification: { outcome, message, at: 'now' } });
  for (const result of [
    { failure: { reason: 'JobFailed', message: 'The volume became full during the replay' } },
    verdict('ArchiveDamaged', "MySQL reported: The table '#sql-1_c' is full"),
    verdict('ArchiveDamaged', 'MySQL reported: Temporary file write failure.'),
    verdict('Failed', 'Got error 28 - No space left on device'),
  ])
    it(`is corrected if a verification ends with ${JSON.stringify(result)}`, async () => {
      await using world = await aWorld('100Gi');
      await world.addBackup('a');
      await world.finish('a');
      await retryAfter(world, 'a', result);
      assert.deepEqual(
        [sizeOf(world, 'a'), world.backup('a').status.verification],
        ['1000Gi', undefined],
      );
    });

  it('is not blamed for damage or for a full store', async () => {
    await using world = await aWorld('100Gi');
    await world.addBackup('a');
    await world.finish('a', { failure: { reason: 'StoreFull', message: 'the volume is full' } });
    await world.addBackup('b');
    await world.finish('b');
    await world.finish('b', verdict('Failed', 'Index i is corrupted'));
    assert.deepEqual(
      ['a', 'b'].map((name) => conditionsOf(world.backup(name)).Ready),
      ['False StoreFull', 'False VerificationFailed'],
    );
  });

  it('is expanded if it is shared, and is replaced only once if it cannot be', async () => {
    await using world = await aWorld('100Gi');
    const spec = { persistentVolumeReclaimPolicy: 'Retain' };
    await world.put(PERSISTENT_VOLUMES, { name: 'pv' }, { spec });
    await world.put(CLAIMS, named('data-demo-0'), { spec: { volumeName: 'pv' } });
    const sizes = [await backUp(world, 'a')];
    await setData(world, '104Gi');
    sizes.push(await backUp(world, 'b'));
    const patch = (resource, ...rest) =>
      resource === CLAIMS
        ? Promise.reject(new ApiError({ code: 403, reason: 'Forbidden', message: 'cannot grow' }))
        : world.client.patch(resource, ...rest);
    const get = (client, key) => (key === 'patch' ? patch : client[key].bind(client));
    const settle = world.settle.bind(world);
    world.settle = () => settle(new Proxy(world.client, { get }));
    await setData(world, '108Gi');
    await world.addBackup('c');
    sizes.push(sizeOf(world, 'c'));
    await retryAfter(world, 'c', TOO_SMALL);
    assert.deepEqual([...sizes, sizeOf(world, 'c')], ['126Gi', '131Gi', '131Gi', '1000Gi']);
    assert.equal(claimOf(world, 'c').metadata.name, 'demo-backup-work');
  });
});
