import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CLUSTER_LABEL } from '@radondb/api';
import { BACKUPS, CONFIG_MAPS, MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { Registry } from 'prom-client';
import { registerBackupMetrics } from '../../../src/kinds/backup/metrics.ts';
import { BackupWorld } from './world.ts';

const HOUR = 3_600_000;
const UP = { Available: 'True', Ready: 'True' };

/** Lets a minute pass. @returns the name of the Backup that the operator created, if any */
async function automatic(world) {
  const before = await world.names();
  world.nowMs += 60_000;
  await world.maintain();
  return (await world.names()).find((name) => !before.includes(name));
}

async function complete(world, name) {
  await world.finish(name);
  await world.finish(name);
}

describe('an automatic backup', () => {
  it('is taken once the cluster is Ready, and again for a new timeline', async () => {
    await using world = await BackupWorld.start();
    await world.setCluster({ ...UP, Ready: 'False' });
    assert.equal(await automatic(world), undefined);
    await world.setCluster(UP);
    const first = await automatic(world);
    assert.equal(await automatic(world), undefined);
    await complete(world, first);
    assert.equal(await automatic(world), undefined);
    assert.equal((await world.maintain()).status, 'True');
    await world.setTimeline('first.1');
    assert.equal(world.job(await automatic(world)).request.timeline.clusterId, 'first.1');
    assert.equal((await world.maintain()).reason, 'NoBackup');
  });

  it('answers a request of the archiver once, even if the cluster is not Ready', async () => {
    await using world = await BackupWorld.start();
    await complete(world, await automatic(world));
    world.nowMs += 1_000;
    const backupRequest = { reason: 'AppliersStopped', since: world.now };
    await world.setCluster({ ...UP, Ready: 'False' }, { backupRequest });
    await complete(world, await automatic(world));
    assert.equal(await automatic(world), undefined);
  });

  it('follows the repair of a new AUTO_INCREMENT column, once no replica differs', async () => {
    await using world = await BackupWorld.start();
    await complete(world, await automatic(world));
    world.nowMs += HOUR;
    const after = async (id, differences) => {
      const rebuild = {
        operation: 'rebuild',
        id,
        state: 'Done',
        message: '',
        startedAt: world.now,
      };
      const verify = { updatedAt: world.now, differences, notCompared: [] };
      await world.setCluster(UP, { operations: [rebuild], verify });
      return await automatic(world);
    };
    const differs = { member: 'demo-2', source: 'demo-0', object: 'a.t', detail: '', foundAt: '' };
    assert.equal(await after('by-hand', []), undefined);
    assert.equal(await after('numbering/1/2/0', [differs]), undefined);
    await complete(world, await after('numbering/1/2/1', []));
    world.nowMs += HOUR;
    assert.equal(await automatic(world), undefined);
  });

  it('is repeated after a pause when it fails, and only three failures are kept', async () => {
    await using world = await BackupWorld.start();
    for (let failures = 0; failures < 5; failures += 1) {
      const failure = { reason: 'StoreFull', message: 'the bucket is full' };
      await world.finish(await automatic(world), { failure });
      assert.equal(await automatic(world), undefined);
      assert.match((await world.maintain()).message, /failed: the bucket is full/);
      world.nowMs += HOUR;
    }
    assert.equal((await world.names()).length, 3);
  });

  it('replaces a backup that failed its verification, ever more rarely', async () => {
    await using world = await BackupWorld.start();
    const verify = async (name, outcome) => {
      await world.finish(name);
      await world.finish(name, { verification: { outcome, message: 'bad', at: world.now } });
    };
    await verify(await automatic(world), 'Failed');
    await verify(await automatic(world), 'Failed');
    assert.equal(await automatic(world), undefined);
    world.nowMs += HOUR / 6;
    await verify(await automatic(world), 'ArchiveDamaged');
    world.nowMs += 2 * HOUR;
    assert.equal(await automatic(world), undefined);
    assert.equal((await world.maintain()).status, 'True');
  });

  it('is not taken with automatic: false or without a store', async () => {
    for (const backup of [{ automatic: false }, null]) {
      await using world = await BackupWorld.start(backup);
      assert.equal(await automatic(world), undefined);
    }
  });
});

describe('BackupRecent and the metrics', () => {
  it('do not ask for a backup that the operator is about to take', async () => {
    await using world = await BackupWorld.start();
    await world.setCluster({ ...UP, Ready: 'False' });
    assert.match((await world.maintain()).message, /The operator takes one when the cluster is/);
    await world.setCluster(UP);
    assert.match((await world.maintain()).message, /demo-auto-\S+ is in progress/);
  });

  it('ask for a schedule only if none is active that writes to the store', async () => {
    await using world = await BackupWorld.start({ automatic: false });
    const schedule = '0 2 1 1 *';
    await world.addSchedule('suspended', { schedule, suspend: true });
    await world.addSchedule('snapshots', { schedule, snapshot: {} });
    assert.match((await world.maintain()).message, /Create a Backup or a BackupSchedule/);
    await world.addSchedule('yearly', { schedule });
    assert.match((await world.maintain()).message, /The BackupSchedule yearly takes the next one/);
  });

  it('have no maximum age while a cluster that has a backup hibernates', async () => {
    await using world = await BackupWorld.start({ automatic: false });
    const hasMaxAge = async (replicas) => {
      const name = { namespace: 'shop', name: 'demo' };
      await world.patch(MYSQL_CLUSTERS, name, { spec: { replicas } });
      await world.setCluster(UP);
      const { backups } = await world.deps();
      const of = (resource) => ({
        store: resource === BACKUPS ? backups : new Set(['shop/demo']),
        onEvent: () => {},
      });
      const registry = new Registry();
      registerBackupMetrics(registry, { of, read: world.read, hasSynced: true });
      return /^radondb_backup_max_age_seconds/m.test(await registry.metrics());
    };
    assert.deepEqual([await hasMaxAge(0), await hasMaxAge(3)], [true, true]);
    await world.addBackup('a');
    await complete(world, 'a');
    assert.deepEqual([await hasMaxAge(0), await hasMaxAge(3)], [false, true]);
  });

  it('follow the newest backup that has not failed its verification', async () => {
    await using world = await BackupWorld.start({ automatic: false, maxAge: '2h' });
    await world.addBackup('a');
    await complete(world, 'a');
    const takenAt = world.nowMs / 1_000;
    world.nowMs += 3 * HOUR;
    await world.addBackup('b');
    await world.finish('b');
    await world.finish('b', { verification: { outcome: 'Failed', message: 'bad', at: world.now } });
    assert.equal((await world.maintain()).reason, 'BackupTooOld');

    const registry = new Registry();
    const { backups } = await world.deps();
    const of = (resource) => ({
      store: resource === BACKUPS ? backups : new Set(['shop/demo']),
      onEvent: () => {},
    });
    registerBackupMetrics(registry, { of, read: world.read, hasSynced: true });
    const lines = (await registry.metrics()).split('\n');
    for (const [name, value] of Object.entries({
      last_success_timestamp_seconds: takenAt,
      max_age_seconds: 7_200,
      failed: 0,
      verification_failed: 1,
    }))
      assert.ok(
        lines.includes(
          `radondb_backup_${name}{namespace="shop",cluster="demo",mysql_cluster="demo"} ${value}`,
        ),
        name,
      );
  });

  it('are computed again only after the cluster, its ConfigMap or a Backup has changed', async (t) => {
    await using world = await BackupWorld.start({ automatic: false });
    await world.addBackup('a');
    const { backups } = await world.deps();
    const handlers = new Map();
    const of = (resource) => ({
      store: resource === BACKUPS ? backups : new Set(['shop/demo']),
      onEvent: (handler) => handlers.set(resource, handler),
    });
    const registry = new Registry();
    registerBackupMetrics(registry, { of, read: world.read, hasSynced: true });
    const reads = t.mock.method(backups, 'byIndex').mock;
    const first = await registry.metrics();
    assert.equal(await registry.metrics(), first);
    assert.equal(reads.callCount(), 1);

    for (const [resource, name] of [
      [MYSQL_CLUSTERS, 'demo'],
      [CONFIG_MAPS, 'demo-config'],
      [BACKUPS, 'a'],
    ]) {
      reads.resetCalls();
      const object = structuredClone(world.read(resource, { namespace: 'shop', name }));
      object.metadata.labels = { [CLUSTER_LABEL]: 'demo' };
      const metadata = { ...object.metadata, namespace: 'other' };
      handlers.get(resource)({ type: 'added', object: { ...object, metadata } });
      await registry.metrics();
      assert.equal(reads.callCount(), 0, resource.kind);
      handlers.get(resource)({ type: 'updated', object, old: object });
      await registry.metrics();
      assert.equal(reads.callCount(), 1, resource.kind);
    }
  });
});

describe('an upgrade of MySQL', () => {
  it('gets a Backup from the old image before it, and an automatic one after it', async () => {
    await using world = await BackupWorld.start();
    const images = { fromImage: 'mysql:8.4', toImage: 'mysql:9.7' };
    const upgrade = { phase: 'BackingUp', from: '8.4', to: '9.7', backup: 'before', ...images };
    await world.setCluster({ ...UP, PendingRestart: 'True' }, { mysqlVersion: '8.4', upgrade });
    assert.equal(await automatic(world), 'before');
    assert.equal(world.job('before').pod.containers[0].image, 'mysql:8.4');
    const { backup } = world.successOf('before');
    await world.finish('before', { backup: { ...backup, mysqlVersion: '8.4.2' } });
    await world.finish('before');
    await world.setCluster(UP, { mysqlVersion: '9.7', upgrade: null });
    const after = await automatic(world);
    assert.equal(world.job(after).pod.containers[0].image, 'mysql:9.7');
    await complete(world, after);
    assert.equal(await automatic(world), undefined);
  });
});

describe('a backup that the store has lost', () => {
  it('no longer counts for BackupRecent', async () => {
    await using world = await BackupWorld.start();
    const early = world.now;
    await complete(world, await automatic(world));
    const stored = { oldestBackup: world.now, newestBackup: world.now };
    world.nowMs += HOUR;
    const after = async (change: object) => {
      const empty = {
        location: 's3/backups/first',
        checkedAt: world.now,
        oldestBackup: null,
        newestBackup: null,
      };
      await world.setCluster(UP, { backupStore: { ...empty, ...change } });
      return await world.maintain();
    };
    for (const change of [stored, { checkedAt: early }, { location: 's3/other/first' }])
      assert.equal((await after(change)).status, 'True');
    const { reason, message } = await after({});
    assert.equal(reason, 'NoBackup');
    assert.match(message, /is missing or damaged in the store/);
  });
});

describe('a scheduled backup that has failed', () => {
  const NIGHTLY = { 'radondb.com/backup-schedule': 'nightly' };

  async function fail(world, name, reason) {
    while (world.backup(name).status.failure === undefined) {
      await world.finish(name, {
        failure: { reason, message: 'no store' },
        retention: { deleted: [] },
      });
      world.nowMs += 30_000;
      await world.settle();
    }
  }

  async function afterFailure(reason, schedule = {}) {
    const world = await BackupWorld.start();
    await world.addSchedule('nightly', { schedule: '0 2 29 2 *', ...schedule });
    await world.addBackup('a');
    await complete(world, 'a');
    await world.addBackup('b', { verify: false }, NIGHTLY);
    await fail(world, 'b', reason);
    return world;
  }

  it('is made up after growing pauses, with the retention of its schedule', async () => {
    await using world = await afterFailure('StoreUnavailable');
    const after = async (minutes) => {
      world.nowMs += (minutes - 2) * 60_000;
      assert.equal(await automatic(world), undefined);
      return await automatic(world);
    };
    for (const minutes of [10, 30]) await fail(world, await after(minutes), 'StoreUnavailable');
    const name = await after(90);
    assert.equal(world.job(name).request.task.keeper, 'schedule-nightly');
    await world.finish(name);
    assert.equal(world.job(name), undefined);
    assert.equal(await after(600), undefined);
  });

  it('is not made up if the cause is permanent or the schedule is suspended', async () => {
    for (const args of [['UnsupportedTables'], ['StoreUnavailable', { suspend: true }]]) {
      await using world = await afterFailure(...args);
      world.nowMs += HOUR;
      assert.equal(await automatic(world), undefined);
    }
  });
});
