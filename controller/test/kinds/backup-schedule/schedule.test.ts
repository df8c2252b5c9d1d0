import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { BACKUP_SCHEDULES, MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { Crash, forEachCrashPoint } from '../../../../lib/kube/test/support/crashing-client.ts';
import { conditionsOf } from '../accounts/world.ts';
import { BackupWorld, named, STORE } from '../backup/world.ts';

const NIGHTLY = { schedule: '0 2 * * *', verify: false };
const scheduleOf = (world) => world.read(BACKUP_SCHEDULES, named('nightly'));

async function at(world, time) {
  world.nowMs = Date.parse(time);
  await world.settle();
  return await world.names();
}

describe('a BackupSchedule', () => {
  it('creates a Backup at the time of its zone', async () => {
    await using world = await BackupWorld.start();
    await world.addSchedule('nightly', { ...NIGHTLY, timeZone: 'Europe/Berlin' });
    assert.equal(scheduleOf(world).status.nextScheduleTime, '2026-01-01T01:00:00.000Z');
    assert.deepEqual(await at(world, '2026-01-01T00:59:59Z'), []);
    assert.deepEqual(await at(world, '2026-01-01T01:00:00Z'), ['nightly-20260101-0100']);
  });

  it('catches up once after downtime, wherever the controller is killed', async () => {
    await forEachCrashPoint(async (wrap) => {
      await using world = await BackupWorld.start();
      await world.addSchedule('nightly', NIGHTLY);
      world.nowMs = Date.parse('2026-03-05T12:00:00Z');
      await world.settle(wrap(world.client)).catch((error) => assert.ok(error instanceof Crash));
      await world.settle();
      await world.finish('nightly-20260305-0200');
      assert.deepEqual(await world.names(), ['nightly-20260305-0200']);
    });
  });

  it('starts no Backup while the last one runs or while it is suspended', async () => {
    await using world = await BackupWorld.start();
    await world.addSchedule('nightly', NIGHTLY);
    const [first] = await at(world, '2026-01-01T02:00:00Z');
    await world.setContainer(first, { running: {} });
    assert.deepEqual(await at(world, '2026-01-03T03:00:00Z'), [first]);
    await world.addSchedule('nightly', { ...NIGHTLY, suspend: true });
    await world.finish(first);
    assert.deepEqual(await world.names(), [first]);
    await world.addSchedule('nightly', NIGHTLY);
    assert.deepEqual(await world.names(), [first, 'nightly-20260103-0200']);
  });

  it('creates no Backup on a standby site, which has no BackupRecent either', async () => {
    await using world = await BackupWorld.start();
    const conditions = [{ type: 'Available', status: 'False', reason: 'Standby' }];
    await world.setCluster({}, { conditions });
    await world.addSchedule('nightly', NIGHTLY);
    assert.equal(await world.maintain(), undefined);
    assert.deepEqual(await at(world, '2026-01-01T02:00:00Z'), []);
  });

  it('is stalled when its last Backup failed', async () => {
    await using world = await BackupWorld.start();
    await world.addSchedule('nightly', NIGHTLY);
    const [first] = await at(world, '2026-01-01T02:00:00Z');
    await world.finish(first, { failure: { reason: 'StoreFull', message: 'full' } });
    assert.equal(conditionsOf(scheduleOf(world)).Stalled, 'True BackupFailed');
  });
});

describe('retention', () => {
  async function taskOf(world, name) {
    await world.addBackup(name, { verify: false });
    const { task } = world.job(name).request;
    await world.finish(name);
    return task;
  }
  const setSpec = async (world, spec) => {
    await world.put(MYSQL_CLUSTERS, named('demo'), { spec });
    await world.setCluster({ Available: 'True', Ready: 'True' });
    await world.settle();
  };

  it('gets the rule of each schedule, and who keeps each backup', async () => {
    await using world = await BackupWorld.start({ recoveryWindow: '2h' });
    await world.addSchedule('nightly', { ...NIGHTLY, keep: { last: 5, for: '1h' } });
    assert.equal((await taskOf(world, 'a')).keeper, 'pinned');
    const [, nightly] = await at(world, '2026-01-01T02:00:00Z');
    assert.equal(world.job(nightly).request.task.keeper, 'schedule-nightly');
    await world.finish(nightly);
    const idOf = (name) => world.backup(name).status.id;
    assert.deepEqual((await taskOf(world, 'b')).policy, {
      schedules: [{ name: 'nightly', last: 5, forMs: 3.6e6 }],
      windowMs: 7.2e6,
      keepers: { pinned: [idOf('a')], 'schedule-nightly': [idOf(nightly)] },
    });
  });

  it('still spares a Backup after the same bucket gets another endpoint', async () => {
    await using world = await BackupWorld.start();
    await taskOf(world, 'a');
    const store = { s3: { ...STORE.s3, endpoint: 'https://s3.example.com' } };
    await setSpec(world, { backup: { store } });
    // The search fails, so the Backup keeps the former endpoint.
    await world.finish('a', { failure: { reason: 'StoreUnavailable', message: 'No answer' } });
    const { keepers } = (await taskOf(world, 'b')).policy;
    assert.deepEqual(keepers, { pinned: [world.backup('a').status.id] });
    assert.deepEqual(world.backup('b').status.store, store);
  });

  it('does not run while a schedule is invalid', async () => {
    await using world = await BackupWorld.start();
    await world.addSchedule('nightly', { schedule: '61 * * * *', keep: { for: '9000h' } });
    assert.equal(conditionsOf(scheduleOf(world)).Stalled, 'True InvalidSpec');
    assert.equal((await taskOf(world, 'a')).policy, undefined);
  });

  it('runs without a backup when the policy or the spec changes, and once a day', async () => {
    await using world = await BackupWorld.start();
    await taskOf(world, 'a');
    const run = async (result = undefined) => {
      const { task } = world.job('a').request;
      assert.deepEqual(
        [task.kind, conditionsOf(world.backup('a')).Ready],
        ['retain', 'True Completed'],
      );
      await world.finish('a', result);
      assert.equal(world.backup('a').status.job, undefined);
      return task;
    };
    await world.addSchedule('yearly', { schedule: '0 0 1 6 *', keep: { last: 1 } });
    assert.equal((await run()).policy.schedules[0].last, 1);
    const recorded = { backup: { store: STORE }, mysql: { config: { max_connections: 9 } } };
    const env = [{ name: 'TOKEN', value: 'secret' }];
    await setSpec(world, { ...recorded, initSql: { inline: "SET @a = 'secret'" }, pod: { env } });
    assert.deepEqual((await run()).spec, recorded);
    await at(world, '2026-01-02T01:00:00Z');
    await run({ failure: { reason: 'StoreUnavailable', message: 'down' } });
    assert.equal(world.backup('a').status.retention.problem, 'down');
    await at(world, '2026-01-02T02:00:00Z');
    await run();
    assert.equal(world.backup('a').status.retention.problem, undefined);
  });

  it('removes the Backups whose data it deleted before a backup that then failed', async () => {
    await using world = await BackupWorld.start();
    await taskOf(world, 'a');
    await world.addBackup('b');
    const retention = { deleted: [world.backup('a').status.id] };
    await world.finish('b', { retention, failure: { reason: 'StoreFull', message: 'full' } });
    assert.deepEqual(world.backup('b').status.retention.deleted, retention.deleted);
  });

  it('removes the Backups whose data it deleted', async () => {
    await using world = await BackupWorld.start();
    await world.addSchedule('nightly', NIGHTLY);
    const [first] = await at(world, '2026-01-01T02:00:00Z');
    await world.finish(first);
    const [, second] = await at(world, '2026-01-02T02:00:00Z');
    const retention = { deleted: [world.backup(first).status.id] };
    await world.finish(second, { ...world.successOf(second), retention });
    await world.maintain();
    assert.deepEqual(await world.names(), [second]);
  });
});
