import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { BACKUP_SCHEDULES, MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { Crash, forEachCrashPoint } from '../../../kube/test/support/crashing-client.ts';
import { conditionsOf } from '../accounts/world.ts';
import { BackupWorld, named, STORE } from './world.ts';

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
  async function retentionAfter(world, name) {
    await world.addBackup(name, { verify: false });
    const { retention } = world.job(name).request.task;
    await world.finish(name);
    return retention;
  }

  it('uses the largest values, and spares Backups that no existing schedule made', async () => {
    await using world = await BackupWorld.start();
    assert.deepEqual(await retentionAfter(world, 'a'), { last: 2, forMs: 168 * 3.6e6, exempt: [] });
    await world.addSchedule('nightly', { ...NIGHTLY, keep: { last: 5, for: '1h' } });
    await world.addSchedule('yearly', { schedule: '0 0 1 6 *', keep: { last: 1, for: '2h' } });
    const [, nightly] = await at(world, '2026-01-01T02:00:00Z');
    await world.finish(nightly);
    const idOf = (name) => world.backup(name).status.id;
    assert.deepEqual(await retentionAfter(world, 'b'), {
      last: 5,
      forMs: 7.2e6,
      exempt: [idOf('a')],
    });
    await world.delete(BACKUP_SCHEDULES, named('nightly'));
    assert.ok((await retentionAfter(world, 'c')).exempt.includes(idOf(nightly)));
  });

  it('still spares a Backup after the same bucket gets another endpoint', async () => {
    await using world = await BackupWorld.start();
    await retentionAfter(world, 'a');
    const store = { s3: { ...STORE.s3, endpoint: 'https://s3.example.com' } };
    await world.put(MYSQL_CLUSTERS, named('demo'), { spec: { backup: { store } } });
    await world.setCluster({ Available: 'True', Ready: 'True' });
    assert.deepEqual((await retentionAfter(world, 'b')).exempt, [world.backup('a').status.id]);
    assert.deepEqual(world.backup('b').status.store, store);
  });

  it('does not run while a schedule is invalid', async () => {
    await using world = await BackupWorld.start();
    await world.addSchedule('nightly', { schedule: '61 * * * *', keep: { for: '9000h' } });
    assert.equal(conditionsOf(scheduleOf(world)).Stalled, 'True InvalidSpec');
    assert.equal(await retentionAfter(world, 'a'), undefined);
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
