import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { resolveSource } from '@radondb/kube/clusters';
import { BACKUPS, JOBS, MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { BackupWorld, named } from './world.ts';

const UP = { Available: 'True', Ready: 'True' };
const NOT_FOUND = { failure: { reason: 'BackupNotFound', message: 'Not there' } };

/** The Backup `a` is stored, and the cluster has just got the bucket `new`. */
async function withNewBucket() {
  const world = await BackupWorld.start({ automatic: false });
  await world.addBackup('a', { verify: false });
  const { backup } = world.successOf('a');
  await world.finish('a', { backup });
  await useBucket(world, 'new');
  return Object.assign(world, { found: { backup } });
}

async function useBucket(world, bucket) {
  const spec = { backup: { store: { s3: { bucket } } } };
  await world.patch(MYSQL_CLUSTERS, named('demo'), { spec });
  await world.setCluster(UP);
  await world.settle();
}

function restoredFrom(world) {
  const read = (resource, name) => world.read(resource, named(name));
  const target = { metadata: named('copy'), spec: {} };
  return resolveSource({ backupRef: { name: 'a' } }, target, read).store.s3.bucket;
}

describe('a Backup whose cluster has got another store', () => {
  it('follows its files, so that it is restored by name and counts as recent', async () => {
    await using world = await withNewBucket();
    const { store, task } = world.job('a').request;
    const { metadata, status } = world.backup('a');
    assert.deepEqual(
      [store.s3.bucket, task],
      ['new', { kind: 'find', uid: metadata.uid, id: status.id }],
    );
    assert.equal(status.conditions[0].reason, 'Completed');
    await world.finish('a', world.found);
    assert.equal(restoredFrom(world), 'new');
    assert.equal((await world.maintain()).reason, 'WithinMaxAge');
  });

  it('keeps its store if the new one lacks it, and looks again only for a reason', async () => {
    await using world = await withNewBucket();
    await world.finish('a', NOT_FOUND);
    assert.deepEqual(await world.names(JOBS), []);
    const { status } = world.backup('a');
    assert.deepEqual([status.failure, status.verification], [undefined, undefined]);
    assert.equal((await world.maintain()).reason, 'NoBackup');

    const { consistentAt: at } = status;
    const listed = { location: 's3/new/first', checkedAt: at, oldestBackup: at, newestBackup: at };
    await world.setCluster(UP, { backupStore: listed });
    await world.settle();
    const damaged = { outcome: 'Failed', message: 'A damaged copy', at };
    await world.finish('a', { ...world.found, verification: damaged });
    assert.equal(restoredFrom(world), 'backups');

    const annotations = { 'radondb.com/verify': '1' };
    await world.patch(BACKUPS, named('a'), { metadata: { annotations } });
    await world.settle();
    await world.finish('a', world.found);
    const { store, task } = world.job('a').request;
    assert.deepEqual([store.s3.bucket, task.kind], ['new', 'verify']);
  });

  it('looks again after an error of the store, and stays Ready meanwhile', async () => {
    await using world = await withNewBucket();
    await world.finish('a', { failure: { reason: 'StoreUnavailable', message: '503' } });
    const { retry, conditions } = world.backup('a').status;
    assert.deepEqual([retry.message, conditions[0].reason], ['503', 'Completed']);
    world.nowMs = Date.parse(retry.at);
    await world.settle();
    await world.finish('a', world.found);
    assert.equal(restoredFrom(world), 'new');
    assert.equal(world.backup('a').status.retry, undefined);
  });

  it('does not apply the result to a store that was set meanwhile', async () => {
    await using world = await withNewBucket();
    await useBucket(world, 'third');
    await world.finish('a', world.found);
    assert.equal(restoredFrom(world), 'backups');
    assert.equal(world.job('a').request.store.s3.bucket, 'third');
  });
});
