import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseJobRequest } from '@radondb/api/backup';
import { SCHEDULE_LABEL, VERIFY_ANNOTATION } from '@radondb/api/v1';
import {
  BACKUP_SCHEDULES,
  BACKUPS,
  CONFIG_MAPS,
  JOBS,
  MYSQL_CLUSTERS,
  NAMESPACES,
} from '@radondb/kube/resources';
import { clusterConfig } from '../../../src/kinds/cluster/resources/config-map.ts';
import { conditionsOf } from '../accounts/world.ts';
import { aModel } from '../cluster/resources/a-model.ts';
import { BackupWorld, named, ORIGIN, STORE, withOrigin } from './world.ts';

const readyOf = (world, name = 'one') => conditionsOf(world.backup(name)).Ready;
const failure = (reason) => ({ failure: { reason, message: `it said ${reason}` } });

/** @returns the result of the Job that stored it */
async function complete(world, name = 'one', spec = {}, labels = {}) {
  await world.addBackup(name, spec, labels);
  const result = world.successOf(name);
  await world.finish(name, result);
  await world.finish(name);
  return { backup: result.backup };
}

async function setConfig(world, fields, backup = {}) {
  const config = clusterConfig(aModel({ backup: { store: STORE } }, { clusterId: 'new' }));
  const text = JSON.stringify({ ...config, ...fields, backup: { ...config.backup, ...backup } });
  await world.put(CONFIG_MAPS, named('demo-config'), { data: { 'cluster.json': text } });
}

describe('a Backup that returns without its status', () => {
  it('waits for its cluster, finds its data, repeats nothing and keeps its annotations', async () => {
    await using world = await BackupWorld.start();
    const found = await complete(world);
    await world.patch(BACKUPS, named('one'), {
      metadata: { annotations: { [VERIFY_ANNOTATION]: 'old' } },
    });
    await world.settle();
    await world.finish('one');
    const { metadata, status } = world.backup('one');
    for (let round = 0; round < 2; round += 1) {
      await world.delete(MYSQL_CLUSTERS, named('demo'));
      await world.recreate(world.backup('one'));
      assert.equal(readyOf(world), 'False NotAdopted');
      await world.put(MYSQL_CLUSTERS, named('demo'), { spec: { backup: { store: STORE } } });
      await world.setCluster({ Available: 'True', Ready: 'True' });
      await world.settle();
      assert.equal((await world.maintain()).status, 'False');
      const { task } = parseJobRequest(world.job('one').request);
      assert.deepEqual(task, { kind: 'find', uid: metadata.uid, id: status.id });
      await world.finish('one', found);
      assert.deepEqual(
        [readyOf(world), (await world.maintain()).status],
        ['True Completed', 'True'],
      );
      assert.deepEqual([await world.names(), await world.names(JOBS)], [['one'], []]);
      assert.deepEqual(world.backup('one').metadata.annotations, metadata.annotations);
    }
  });

  it('gets its annotation after an upgrade, or after a replacement from Git', async () => {
    await using world = await BackupWorld.start();
    await complete(world);
    await world.patch(BACKUPS, named('one'), { metadata: { annotations: null } });
    await world.settle();
    await world.recreate(world.backup('one'));
    assert.equal(readyOf(world), 'False Adopting');
  });

  it('outlasts an unusable store, and fails if its data is gone', async () => {
    await using world = await BackupWorld.start();
    await complete(world);
    await world.recreate(world.backup('one'));
    await world.finish('one', failure('StoreCredentialsRejected'));
    world.nowMs += 60_000;
    await world.settle();
    await world.finish('one', failure('BackupNotFound'));
    const { Ready, Verified } = conditionsOf(world.backup('one'));
    assert.deepEqual([Ready, Verified], ['False BackupNotFound', 'Unknown NotVerified']);
  });

  it('reports damage that was found after its export', async () => {
    await using world = await BackupWorld.start();
    const found = await complete(world);
    await world.recreate(world.backup('one'));
    const verification = { outcome: 'Failed', message: 'damaged', at: world.now };
    await world.finish('one', { ...found, verification });
    assert.equal(readyOf(world), 'False VerificationFailed');
  });

  it('takes no backup if it was queued, running or failed', async () => {
    await using world = await BackupWorld.start();
    await world.addBackup('one');
    await world.addBackup('two');
    await world.recreate(world.backup('two'));
    assert.equal(readyOf(world, 'two'), 'False Interrupted');
    const running = world.backup('one');
    await world.finish('one', failure('StoreFull'));
    await world.recreate(world.backup('one'));
    assert.equal(readyOf(world), 'False StoreFull');
    await world.recreate(running);
    assert.deepEqual(world.job('one').request.task, { kind: 'find', uid: running.metadata.uid });
  });

  const withMetadata = (backup, more) => ({ ...backup, metadata: { ...backup.metadata, ...more } });
  const strangers = {
    'another namespace': (it) => withOrigin(it, { namespace: 'production', home: 'other' }),
    'another Kubernetes cluster': (it) => withOrigin(it, { home: 'other' }),
    'another store': (it) => withOrigin(it, { location: 's3/other' }),
    'a damaged export': (it) => withOrigin(it, { result: { id: 7 } }),
    'Velero and 0.4.0': (it) =>
      withMetadata(it, { annotations: {}, labels: { 'velero.io/restore-name': 'r' } }),
    'a schedule of 0.4.0': (it) =>
      withMetadata(it, { annotations: {}, labels: { [SCHEDULE_LABEL]: 'daily' } }),
  };
  for (const [place, change] of Object.entries(strangers))
    it(`touches no data and protects nothing if it is from ${place}`, async () => {
      await using world = await BackupWorld.start({ automatic: false });
      const name = 'daily-20250101-0200';
      await complete(world, 'one', { reclaimPolicy: 'Delete' });
      const saved = withOrigin(withMetadata(world.backup('one'), { name }), { name });
      await world.drop('one');
      await world.recreate(change(saved));
      assert.equal(readyOf(world, name), 'False NotAdopted');
      assert.equal((await world.maintain()).reason, 'NoBackup');
      assert.deepEqual(await world.names(JOBS), []);
      await world.addBackup('own');
      assert.deepEqual(world.job('own').request.task.policy.keepers, {});
      await world.delete(BACKUPS, named(name));
      assert.deepEqual(await world.names(), ['own']);
    });

  it('gives up a status that was copied with it', async () => {
    await using world = await BackupWorld.start();
    await complete(world, 'one', { reclaimPolicy: 'Delete' });
    const { annotations } = withOrigin(world.backup('one'), { home: 'other' }).metadata;
    await world.patch(BACKUPS, named('one'), { metadata: { annotations } });
    await world.delete(BACKUPS, named('one'));
    await world.settle();
    assert.deepEqual([await world.names(), await world.names(JOBS)], [[], []]);
  });

  it('gives up its status in a copied local data folder', async () => {
    await using world = await BackupWorld.start();
    await complete(world);
    const deps = world.deps.bind(world);
    world.deps = async () => ({ ...(await deps()), operator: { localCopy: 'second' } });
    await world.settle();
    assert.equal(readyOf(world), 'False NotAdopted');
  });

  it('adopts in a copy once that replaces its original', async () => {
    await using world = await BackupWorld.start();
    const found = await complete(world);
    const replaceIn = (uid) =>
      setConfig(world, { home: { namespace: 'shop', uid } }, { replaces: 'first' });
    await replaceIn('other');
    await world.recreate(withOrigin(world.backup('one'), { home: 'other' }));
    assert.equal(readyOf(world), 'False NotAdopted', 'the ConfigMap is only a copy');
    await replaceIn(world.read(NAMESPACES, { name: 'shop' }).metadata.uid);
    await world.settle();
    assert.equal(world.job('one').request.timeline.clusterId, 'first');
    await world.finish('one', found);
    assert.equal(readyOf(world), 'True Completed');
  });

  it('takes neither a store nor a Job from its annotation', async () => {
    await using world = await BackupWorld.start();
    await complete(world);
    const job = { name: 'job', task: 'backup', request: '' };
    const result = { timeline: 'first', job, store: { s3: { bucket: 'other' } } };
    await world.recreate(withOrigin(world.backup('one'), { result }));
    const { store, task } = world.job('one').request;
    assert.deepEqual([store.s3.bucket, task.kind], ['backups', 'find']);
  });

  it('is a new Backup under another name', async () => {
    await using world = await BackupWorld.start();
    await complete(world);
    await world.recreate(withMetadata(world.backup('one'), { name: 'two' }));
    assert.equal(world.job('two').request.task.kind, 'backup');
    assert.equal(JSON.parse(world.backup('two').metadata.annotations[ORIGIN]).name, 'two');
  });

  it('keeps its age and its schedule', async () => {
    await using world = await BackupWorld.start();
    const found = {};
    for (const name of ['b-older', 'a-newer']) {
      world.nowMs += 60_000;
      found[name] = await complete(world, name, {}, { [SCHEDULE_LABEL]: 'yearly' });
    }
    for (const name of ['a-newer', 'b-older']) {
      await world.recreate(world.backup(name));
      await world.finish(name, found[name]);
    }
    await world.addSchedule('yearly', { schedule: '0 2 1 7 *' });
    assert.equal(world.read(BACKUP_SCHEDULES, named('yearly')).status.lastBackup, undefined);
    assert.match((await world.maintain()).message, /newest backup, a-newer/);
    await world.addBackup('next');
    const ids = Object.values(found).map(({ backup }) => backup.id);
    assert.deepEqual(Object.values(world.job('next').request.task.policy.keepers), [ids]);
  });
});

it("a copy starts no Job in the original's store", async () => {
  await using world = await BackupWorld.start();
  const flags = { isCopy: true, isIndependent: true, replaces: false };
  const separation = { ...flags, formerNamespaces: ['shop'], formerIds: ['first'], peers: [] };
  await setConfig(world, { separation: { ...separation, stores: ['backups/shop'] } });
  await world.maintain();
  await world.addBackup('one');
  assert.deepEqual([await world.names(), await world.names(JOBS)], [['one'], []]);
  assert.equal(readyOf(world), 'False StoreOfOriginal');
  await setConfig(world, { separation: { ...separation, stores: [] } });
  await world.settle();
  assert.equal(readyOf(world), 'False BackingUp');
});
