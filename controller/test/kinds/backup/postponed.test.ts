import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { BACKUPS, JOBS, PERSISTENT_VOLUME_CLAIMS } from '@radondb/kube/resources';
import { Registry } from 'prom-client';
import { ClusterBackups } from '../../../src/kinds/backup/cluster-backups.ts';
import { registerBackupMetrics } from '../../../src/kinds/backup/metrics.ts';
import { taskOf as pendingTaskOf } from '../../../src/kinds/stored-backups.ts';
import { BackupWorld } from './world.ts';

const [MINUTE, HOUR] = [60_000, 3_600_000];
const NIGHTLY = { 'radondb.com/backup-schedule': 'nightly' };
const taskOf = (world, name) => world.job(name)?.request.task.kind;
const SKIPPED = { proof: { outcome: 'Skipped', message: 'The first backup' } };

async function pass(world, name, ms) {
  await world.setContainer(name, { running: {} });
  world.nowMs += ms;
  await world.settle();
}

async function problemOf(world) {
  const { conditions } = new ClusterBackups(await world.deps()).withCondition('shop/demo', {});
  return conditions.find(({ type }) => type === 'ChecksOnSchedule')?.message;
}

async function raisesAlert(world) {
  const [registry, { backups }] = [new Registry(), await world.deps()];
  const of = (resource) => ({
    store: resource === BACKUPS ? backups : new Set(['shop/demo']),
    onEvent: () => {},
  });
  registerBackupMetrics(registry, { of, read: world.read, hasSynced: true });
  return /^radondb_backup_verification_failed\S* 1$/m.test(await registry.metrics());
}

/** Backup `a` has taken two hours, and its verification has started. */
async function verifying(settings = {}) {
  const world = await BackupWorld.start({ automatic: false, ...settings });
  await world.addBackup('a', {}, NIGHTLY);
  await pass(world, 'a', 2 * HOUR);
  await world.finish('a');
  return world;
}

describe('a long verification', () => {
  it('stops for a backup, frees its volume, and continues before the next one', async () => {
    await using world = await verifying();
    await pass(world, 'a', 5 * HOUR);
    await world.addBackup('b', {}, NIGHTLY);
    assert.deepEqual(await world.names(JOBS), [world.job('b').metadata.name]);
    assert.equal((await world.names(PERSISTENT_VOLUME_CLAIMS)).length, 1);
    const { verification, retry, postponed, conditions } = world.backup('a').status;
    assert.deepEqual([verification, retry], [undefined, undefined]);
    assert.deepEqual(postponed, { task: 'verify', seconds: 5 * 3_600 });
    assert.equal(conditions[0].reason, 'Verifying');
    // An upgrade of MySQL waits until this is null.
    assert.notEqual(pendingTaskOf(world.backup('a')), null);
    assert.match(
      await problemOf(world),
      /verification of the Backup a .* 300 min.* 120 min.* 420 min/,
    );

    await world.finish('b');
    await pass(world, 'b', MINUTE);
    assert.deepEqual([taskOf(world, 'a'), taskOf(world, 'b')], ['verify', undefined]);
    await pass(world, 'a', HOUR);
    await world.finish('a');
    assert.equal(await problemOf(world), undefined);
    await world.finish('b');
    for (const name of ['a', 'b']) {
      const { status } = world.backup(name);
      assert.deepEqual([status.verification.outcome, status.postponed], ['Verified', undefined]);
    }
  });

  it('raises the alert if none finishes between the backups', async () => {
    await using world = await verifying();
    const verified = async () => (await world.names()).find((it) => taskOf(world, it) === 'verify');
    const alerts = [];
    for (const name of 'bcde') {
      await pass(world, await verified(), HOUR);
      await world.addBackup(name, {}, NIGHTLY);
      await world.finish(name);
      await pass(world, name, MINUTE);
      alerts.push(await raisesAlert(world));
    }
    await world.finish(await verified());
    assert.deepEqual([...alerts, await raisesAlert(world)], [false, false, true, true, false]);
  });

  it('does not hold up its schedule, and gets a minute', async () => {
    await using world = await verifying();
    await world.addSchedule('nightly', { schedule: '* * * * *' });
    await pass(world, 'a', MINUTE - 1_000);
    const [, next] = await world.names();
    assert.deepEqual([taskOf(world, 'a'), taskOf(world, next)], ['verify', undefined]);
    await pass(world, 'a', 1_000);
    assert.deepEqual([taskOf(world, 'a'), taskOf(world, next)], [undefined, 'backup']);
  });

  it('does not stop for a backup that cannot start, and a manual one is no problem', async () => {
    await using world = await verifying();
    await world.setCluster({ Available: 'False' });
    await world.addBackup('b');
    await pass(world, 'a', 2 * MINUTE);
    assert.equal(taskOf(world, 'a'), 'verify');
    await world.setCluster({ Available: 'True' });
    await world.settle();
    assert.equal(taskOf(world, 'b'), 'backup');
    assert.equal(await problemOf(world), undefined);
  });
});

describe('a long proof', () => {
  it('is prepared by the verification, and continues before the proof of a newer Backup', async () => {
    await using world = await verifying({ proveRecovery: true });
    assert.equal(world.job('a').request.task.forProof, true);
    await world.finish('a');
    await pass(world, 'a', HOUR);
    await world.addBackup('b', { verify: false }, NIGHTLY);
    assert.match(await problemOf(world), /proof of the Backup a had to stop after 60 min/);
    await world.finish('b');
    assert.deepEqual([taskOf(world, 'a'), taskOf(world, 'b')], ['prove', undefined]);
    await world.finish('a', SKIPPED);
    assert.deepEqual([taskOf(world, 'b'), await problemOf(world)], ['prove', undefined]);
  });
});
