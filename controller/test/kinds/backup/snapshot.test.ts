import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MemberError } from '@radondb/agent-client';
import { authoritySecretName, tlsSecretName } from '@radondb/api';
import { SCHEDULE_LABEL, VERIFY_ANNOTATION } from '@radondb/api/v1';
import {
  BACKUP_SCHEDULES,
  BACKUPS,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  VOLUME_SNAPSHOTS as SNAPSHOTS,
} from '@radondb/kube/resources';
import { Registry } from 'prom-client';
import { silent } from '../../../../lib/kube/test/support/builders.ts';
import { Crash, forEachCrashPoint } from '../../../../lib/kube/test/support/crashing-client.ts';
import { registerBackupMetrics } from '../../../src/kinds/backup/metrics.ts';
import { createBackupReconcile } from '../../../src/kinds/backup/reconcile.ts';
import { expiredSnapshots } from '../../../src/kinds/backup/snapshot-plan.ts';
import { BackupWorld, named, withOrigin } from './world.ts';

const SNAPSHOT = { snapshot: {}, verify: false };
const MINUTE = 60_000;

async function aWorld(snapshotDonor = async () => ({ member: 'demo-1' })) {
  const world = await BackupWorld.start({ automatic: false });
  await world.setCluster({ Available: 'True', Ready: 'True' }, { primary: 'demo-0' });
  await world.put(PODS, named('demo-0'));
  await world.setStatus(PODS, named('demo-0'), { podIP: '10.0.0.1' });
  await world.put(CLAIMS, named('data-demo-1'), {
    spec: { storageClassName: 'of-donor', resources: { requests: { storage: '30Gi' } } },
  });
  await world.secret(named(tlsSecretName('demo')), { 'ca.crt': 'ca' });
  await world.secret(named(authoritySecretName('demo')), {
    'operator.crt': 'c',
    'operator.key': 'k',
  });
  const deps = world.deps.bind(world);
  world.deps = async (client) => ({ ...(await deps(client)), members: { snapshotDonor } });
  return world;
}

const nameOf = (world, backup) => world.backup(backup).status.snapshot.name;
const snapshotOf = (world, backup) => world.read(SNAPSHOTS, named(nameOf(world, backup)));
const readyOf = (world, backup) =>
  world.backup(backup).status.conditions.find(({ type }) => type === 'Ready');

async function report(world, backup, status = { readyToUse: true }) {
  await world.setStatus(SNAPSHOTS, named(nameOf(world, backup)), status);
  await world.settle();
}

async function complete(world, backup) {
  await report(world, backup);
  const { id, donor, consistentAt } = world.job(backup).request.task;
  const sizes = { bytes: 100, storedBytes: 0, encrypted: false };
  await world.finish(backup, {
    backup: { id, donor, consistentAt, mysqlVersion: '9.7.4', ...sizes },
  });
}

async function after(world, ms) {
  world.nowMs += ms;
  await world.settle();
}

describe('a Backup with spec.snapshot', () => {
  it('is completed beside a long verification, which keeps its Job', async () => {
    await using world = await aWorld();
    await world.addBackup('a');
    await world.finish('a');
    await world.setContainer('a', { running: {} });
    await after(world, 300 * MINUTE);
    const verifying = world.job('a').metadata.name;
    await world.addBackup('b', { snapshot: {} });
    await complete(world, 'b');
    await after(world, 2 * MINUTE);
    assert.notEqual(world.backup('b').status.id, undefined);
    assert.deepEqual([world.job('a').metadata.name, world.job('b')], [verifying, undefined]);
    await world.finish('a');
    assert.equal(world.job('b').request.task.kind, 'verify');
  });

  it("takes one snapshot of the donor's claim, wherever the controller is killed", async () => {
    await forEachCrashPoint(async (wrap) => {
      await using world = await aWorld();
      const spec = { clusterRef: { name: 'demo' }, snapshot: { className: 'fast' } };
      await world.put(BACKUPS, named('b'), { spec });
      await world.settle(wrap(world.client)).catch((error) => assert.ok(error instanceof Crash));
      await after(world, 1_000);
      assert.deepEqual(
        (await world.all(SNAPSHOTS)).map(({ spec }) => spec),
        [{ source: { persistentVolumeClaimName: 'data-demo-1' }, volumeSnapshotClassName: 'fast' }],
      );
    });
  });

  it('has the exact size of a vSphere volume, also while its expansion is blocked', async () => {
    await using world = await aWorld();
    const annotations = { 'volume.kubernetes.io/storage-provisioner': 'csi.vsphere.vmware.com' };
    await world.patch(CLAIMS, named('data-demo-1'), { metadata: { annotations } });
    await world.setStatus(CLAIMS, named('data-demo-1'), { capacity: { storage: '20Gi' } });
    await world.addBackup('b', SNAPSHOT);
    assert.equal(world.backup('b').status.snapshot.size, '20Gi');
    assert.equal(snapshotOf(world, 'b').metadata.annotations['radondb.com/exact-size'], 'true');
  });

  it('B1: is complete only when a Job has read a volume from the snapshot', async () => {
    await using world = await aWorld();
    await world.addBackup('b', SNAPSHOT);
    await report(world, 'b', { creationTime: '2000-01-01T00:00:00Z' });
    const takenAt = world.now;
    await after(world, 60 * MINUTE);
    assert.equal(world.backup('b').status.job, undefined);
    await report(world, 'b');
    const { task } = world.job('b').request;
    assert.deepEqual([task.kind, task.consistentAt], ['snapshot', takenAt]);
    assert.equal(`demo-${task.id.toLowerCase()}`, nameOf(world, 'b'));
    const { claimName } = world
      .job('b')
      .pod.volumes.find(({ name }) => name === 'data').persistentVolumeClaim;
    const { dataSource, resources, storageClassName } = world.read(CLAIMS, named(claimName)).spec;
    assert.equal(storageClassName, 'of-donor');
    assert.deepEqual([dataSource.name, resources.requests.storage], [nameOf(world, 'b'), '30Gi']);
    assert.equal(readyOf(world, 'b').status, 'False');
    await complete(world, 'b');
    assert.equal(readyOf(world, 'b').status, 'True');
    assert.equal((await world.maintain()).reason, 'NoBackup');
  });

  it('B1: replaces a snapshot with discarded transactions, and its volume', async () => {
    await using world = await aWorld();
    await world.addBackup('b', SNAPSHOT);
    await report(world, 'b');
    const first = nameOf(world, 'b');
    await world.finish('b', { failure: { reason: 'SnapshotUnusable', message: 'void' } });
    assert.deepEqual(
      [await world.names(SNAPSHOTS), await world.names(CLAIMS)],
      [[], ['data-demo-1']],
    );
    await after(world, MINUTE);
    const second = nameOf(world, 'b');
    assert.notEqual(second, first);
    await report(world, 'b');
    await world.finish('b', { failure: { reason: 'StoreUnavailable', message: 'away' } });
    await after(world, MINUTE);
    assert.equal(world.job('b').request.task.snapshot, second);
  });

  it('gives a driver that reports no error the time to copy the volume', async () => {
    await using world = await aWorld();
    await world.addBackup('b', SNAPSHOT);
    await report(world, 'b', {});
    await after(world, 11 * MINUTE);
    assert.match(readyOf(world, 'b').message, /is not ready yet/);
    await after(world, 600 * MINUTE);
    assert.equal(readyOf(world, 'b').reason, 'SnapshotFailed');
  });

  it('fails with the error of the driver, and deletes a snapshot that is never ready', async () => {
    for (const [status, ms, late] of [
      [{}, 11 * MINUTE, /not taken within 10 minutes\. no class/],
      [{ creationTime: 'then' }, 13 * 60 * MINUTE, /not ready within 12 hours\. no class/],
    ]) {
      await using world = await aWorld();
      await world.addBackup('b', SNAPSHOT);
      await report(world, 'b', { ...status, error: { message: 'no class' } });
      assert.match(readyOf(world, 'b').message, /is not ready yet\. no class/);
      await after(world, ms);
      assert.equal(readyOf(world, 'b').reason, 'SnapshotFailed');
      assert.match(readyOf(world, 'b').message, late);
      assert.deepEqual(await world.names(SNAPSHOTS), []);
    }
  });

  it('does not hold up a backup to the store while it waits', async () => {
    await using world = await aWorld();
    await world.addBackup('a', SNAPSHOT);
    await world.addBackup('b');
    assert.equal(world.job('b').request.task.kind, 'backup');
  });

  it('waits for a primary that does not answer', async () => {
    await using world = await aWorld(() => Promise.reject(new MemberError('no', 'UNREACHABLE')));
    await world.addBackup('b', SNAPSHOT);
    assert.equal(readyOf(world, 'b').reason, 'BackingUp');
    assert.deepEqual(await world.names(SNAPSHOTS), []);
  });

  it('is no longer Ready once its snapshot has been deleted', async () => {
    await using world = await aWorld();
    await world.addBackup('b', SNAPSHOT);
    await complete(world, 'b');
    await world.delete(SNAPSHOTS, named(nameOf(world, 'b')));
    await world.settle();
    assert.equal(readyOf(world, 'b').reason, 'VerificationFailed');
    assert.match(readyOf(world, 'b').message, /no longer exists/);
  });

  it('is not Ready while its snapshot is broken or absent, and Ready when it is back', async () => {
    await using world = await aWorld();
    await world.addBackup('b', SNAPSHOT);
    await complete(world, 'b');
    await report(world, 'b', { readyToUse: false, error: { message: 'the content is missing' } });
    assert.equal(readyOf(world, 'b').reason, 'VerificationFailed');
    assert.match(readyOf(world, 'b').message, /cannot be used: the content is missing/);
    await world.delete(SNAPSHOTS, named(nameOf(world, 'b')));
    await world.settle();
    const context = { signal: new AbortController().signal, logger: silent };
    const { requeueAfterMs } = await createBackupReconcile(await world.deps())('shop/b', context);
    assert.equal(requeueAfterMs, 10 * MINUTE);
    await world.put(SNAPSHOTS, named(nameOf(world, 'b')), { spec: {} });
    await report(world, 'b');
    assert.equal(readyOf(world, 'b').status, 'True');
  });

  it('stays damaged if its snapshot disappears and comes back', async () => {
    await using world = await aWorld();
    await world.addBackup('b', { snapshot: {} });
    await complete(world, 'b');
    await world.finish('b', { verification: { outcome: 'Failed', message: 'bad', at: world.now } });
    await world.delete(SNAPSHOTS, named(nameOf(world, 'b')));
    await world.patch(BACKUPS, named('b'), {
      metadata: { annotations: { [VERIFY_ANNOTATION]: 'x' } },
    });
    await world.settle();
    await world.put(SNAPSHOTS, named(nameOf(world, 'b')), { spec: {} });
    await report(world, 'b');
    assert.deepEqual([readyOf(world, 'b').message, world.job('b')], ['bad', undefined]);
  });

  it('waits for hours while a volume is provisioned from the snapshot', async () => {
    await using world = await aWorld();
    await world.addBackup('b', SNAPSHOT);
    await report(world, 'b');
    const { uid } = world.job('b').metadata;
    await after(world, 239 * MINUTE);
    assert.equal(world.job('b')?.metadata.uid, uid);
    await after(world, 2 * MINUTE);
    assert.match(readyOf(world, 'b').message, /did not start within 4 hours/);
  });

  it('names the volume that its Job leaves behind', async () => {
    for (const [policy, count] of [
      ['Retain', 1],
      ['Delete', 0],
    ]) {
      await using world = await aWorld();
      await world.addBackup('b', SNAPSHOT);
      await report(world, 'b');
      const spec = { persistentVolumeReclaimPolicy: policy };
      await world.put(PERSISTENT_VOLUMES, { name: 'pv-7' }, { spec });
      const claim = (await world.names(CLAIMS)).find((name) => name.endsWith('-work'));
      await world.patch(CLAIMS, named(claim), { spec: { volumeName: 'pv-7' } });
      await complete(world, 'b');
      const events = world.events.filter(({ reason }) => reason === 'VolumeLeftBehind');
      assert.equal(events.length, count);
      for (const { note } of events) assert.match(note, /PersistentVolume pv-7/);
    }
  });

  it('counts as failed until a later backup is stored, unless a schedule took it', async () => {
    for (const [labels, expected] of [
      [{}, 0],
      [{ [SCHEDULE_LABEL]: 's' }, 1],
    ]) {
      await using world = await aWorld();
      const failed = async () => {
        const [registry, { backups }] = [new Registry(), await world.deps()];
        const of = (resource) => ({
          store: resource === BACKUPS ? backups : new Set(['shop/demo']),
          onEvent: () => {},
        });
        registerBackupMetrics(registry, { of, read: world.read, hasSynced: true });
        return Number(/^radondb_backup_failed\S* (\d)/m.exec(await registry.metrics())[1]);
      };
      await world.addBackup('a', SNAPSHOT, labels);
      await report(world, 'a', { error: { message: 'no class' } });
      await after(world, 11 * MINUTE);
      assert.equal(await failed(), 1);
      await after(world, MINUTE);
      await world.addBackup('b');
      await world.finish('b');
      assert.equal(await failed(), expected);
    }
  });

  it('B8: does not shorten the retention of the backups that its schedule has stored', async () => {
    await using world = await aWorld();
    await world.addSchedule('s', { schedule: '0 0 1 1 *', keep: { last: 30, for: '24h' } });
    await world.addBackup('b', { verify: false }, { [SCHEDULE_LABEL]: 's' });
    await world.finish('b');
    await world.patch(BACKUP_SCHEDULES, named('s'), { spec: { snapshot: {} } });
    await after(world, 25 * 60 * MINUTE);
    assert.equal(world.job('b').request.task.policy.schedules[0].last, 30);
  });

  it('adopts its snapshot when it returns without its status, unless it is a copy', async () => {
    await using world = await aWorld();
    await world.addBackup('b', SNAPSHOT);
    const running = world.backup('b');
    await complete(world, 'b');
    const name = nameOf(world, 'b');
    const saved = { ...world.backup('b'), spec: { ...running.spec, reclaimPolicy: 'Delete' } };
    const after = async (backup) => {
      await world.recreate(backup);
      const owners = (await world.all(SNAPSHOTS)).map(
        (it) => it.metadata.ownerReferences?.length ?? 0,
      );
      return [readyOf(world, 'b').reason, owners, world.job('b')];
    };
    assert.deepEqual(await after(running), ['Interrupted', [0], undefined]);
    assert.deepEqual(await after(withOrigin(saved, { home: 'x' })), ['NotAdopted', [0], undefined]);
    await world.setStatus(BACKUPS, named('b'), { ...saved.status, failure: null });
    await world.settle();
    assert.deepEqual(
      [readyOf(world, 'b').reason, await world.names(SNAPSHOTS)],
      ['NotAdopted', [name]],
    );
    assert.deepEqual(await after(saved), ['Completed', [1], undefined]);
    await world.delete(SNAPSHOTS, named(name));
    assert.deepEqual(await after(saved), ['VerificationFailed', [], undefined]);
  });

  it('owns its snapshot unless that is complete and retained', async () => {
    await using world = await aWorld();
    await world.addBackup('b', SNAPSHOT);
    const owners = () =>
      (snapshotOf(world, 'b').metadata.ownerReferences ?? []).map(({ name }) => name);
    assert.deepEqual(owners(), ['b']);
    await complete(world, 'b');
    assert.deepEqual(owners(), []);
    await world.addBackup('b', { ...SNAPSHOT, reclaimPolicy: 'Delete' });
    assert.deepEqual(owners(), ['b']);
  });

  it('expires by the rule of its schedule, unless it is retained', async () => {
    await using world = await aWorld();
    await world.addSchedule('s', {
      schedule: '0 * * * *',
      ...SNAPSHOT,
      keep: { last: 1, for: '90m' },
    });
    world.shareClock();
    const all = [1, 2, 3, 4].map((hour) => `s-20260101-0${hour}00`);
    for (const name of all) {
      await after(world, 60 * MINUTE);
      await complete(world, name);
    }
    await world.patch(BACKUPS, named(all[0]), { spec: { reclaimPolicy: 'Retain' } });
    await world.settle();
    await world.maintain();
    assert.deepEqual(world.job(all[1]).request.task.timelineEnded, false);
    assert.equal(snapshotOf(world, all[1]).metadata.ownerReferences[0].name, all[1]);
    await world.finish(all[1]);
    assert.deepEqual(await world.names(), [all[0], all[2], all[3]]);
  });
});

it('the last snapshot of a replaced timeline does not expire', () => {
  const all = ['old', 'old', 'new.1', 'new.2'].map((timeline, id) => ({
    metadata: { labels: { [SCHEDULE_LABEL]: 's' } },
    spec: { reclaimPolicy: 'Delete', verify: false },
    status: { id, timeline, snapshot: {}, consistentAt: '2020-01-01T00:00:00Z' },
  }));
  const expired = expiredSnapshots(all, () => ({ spec: { keep: { last: 1 } } }), Date.now());
  assert.deepEqual(expired, [all[0], all[2]]);
});
