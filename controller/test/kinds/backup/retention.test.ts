import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BACKUPS, MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { Registry } from 'prom-client';
import { ClusterBackups } from '../../../src/kinds/backup/cluster-backups.ts';
import { registerBackupMetrics } from '../../../src/kinds/backup/metrics.ts';
import { expiredSnapshots } from '../../../src/kinds/backup/snapshot-plan.ts';
import { planSchedule } from '../../../src/kinds/backup-schedule/plan.ts';
import { BackupWorld, named } from './world.ts';

const dayOf = (day) => new Date(Date.UTC(2026, 0, day, 2)).toISOString();

test('a problem of retention is a condition and a metric until a run has none', async () => {
  await using world = await BackupWorld.start({ automatic: false });
  const seen = async () => {
    const [deps, registry] = [await world.deps(), new Registry()];
    const of = (it) => ({
      store: it === BACKUPS ? deps.backups : new Set(['shop/demo']),
      onEvent() {},
    });
    registerBackupMetrics(registry, { of, read: world.read, hasSynced: true });
    const { conditions } = new ClusterBackups(deps).withCondition('shop/demo', {});
    return [
      conditions.find(({ type }) => type === 'RetentionApplied')?.message,
      /retention_failed\{.*\} (\d)/.exec(await registry.metrics())?.[1],
    ];
  };
  await world.addBackup('a', { verify: false });
  assert.equal(world.job('a').request.requestedAtMs, world.nowMs);
  const problem = { reason: 'JobFailed', message: 'It grows' };
  const retention = { deleted: [], problem, warning: 'The lock is short' };
  await world.finish('a', { ...world.successOf('a'), retention });
  assert.equal(world.backup('a').status.retention.warning, retention.warning);
  world.nowMs += 25 * 3_600_000;
  await world.settle();
  assert.equal(world.job('a').request.task.kind, 'retain');
  assert.deepEqual(await seen(), ['It grows.', '1']);
  await world.finish('a', { retention });
  await world.addBackup('b', { verify: false });
  assert.deepEqual(await seen(), ['It grows.', '1']);
  await world.finish('b');
  assert.deepEqual(await seen(), [undefined, '0']);
  const backupCopy = { location: 'second', retentionProblem: 'denied' };
  await world.setStatus(MYSQL_CLUSTERS, named('demo'), { backupCopy });
  assert.deepEqual(await seen(), ['In the second store: denied.', '1']);
});

test('retention says what is left, and continues for as long as it gets further', async () => {
  await using world = await BackupWorld.start({ automatic: false });
  await world.addBackup('a', { verify: false });
  const runAgain = async (result) => {
    await world.finish('a', result);
    const { left } = world.backup('a').status.retention;
    world.nowMs += 30_000;
    await world.settle();
    return [left, world.job('a')?.request.task.kind];
  };
  const deleted = Array.from({ length: 50 }, (_, n) => `id-${n}`);
  const first = { ...world.successOf('a'), retention: { deleted, left: 70 } };
  assert.deepEqual(await runAgain(first), [70, 'retain']);
  assert.equal(world.backup('a').status.retention.left, 70);
  assert.deepEqual(await runAgain({ retention: { deleted, left: 20 } }), [20, 'retain']);
  const problem = { reason: 'StoreAccessDenied', message: 'It is locked' };
  const locked = { retention: { deleted: ['one'], left: 20, problem } };
  assert.deepEqual(await runAgain(locked), [20, undefined]);
  world.nowMs += 24 * 3_600_000;
  await world.settle();
  assert.deepEqual(await runAgain({ retention: { deleted: ['z'] } }), [undefined, undefined]);
});

test('a Backup that is being deleted takes no place in the result of retention', async () => {
  await using world = await BackupWorld.start({ automatic: false });
  await world.addBackup('a', { verify: false }, { 'radondb.com/backup-schedule': 'daily' });
  await world.finish('a');
  await world.patch(BACKUPS, named('a'), { metadata: { finalizers: ['example.com/stuck'] } });
  await world.delete(BACKUPS, named('a'));
  await world.addBackup('b');
  assert.deepEqual(world.job('b').request.task.policy.keepers, {});
});

test('a schedule takes a backup every night after the clock was ahead', () => {
  const metadata = { name: 'nightly', creationTimestamp: dayOf(0) };
  const spec = { clusterRef: { name: 'demo' }, schedule: '0 2 * * *', verify: false };
  const schedule = { apiVersion: 'radondb.com/v1', kind: 'BackupSchedule', metadata, spec };
  const cluster = { object: {}, spec: { backup: { store: {} } }, timeline: 'c' };
  const backups = [];
  for (const day of [1, 5, 2, 3, 4, 5, 6]) {
    const plan = () => planSchedule({ nowMs: Date.parse(dayOf(day)), schedule, cluster, backups });
    const { backup, status } = plan();
    assert.ok(backup && backups.every((it) => it.metadata.name !== backup.name), `day ${day}`);
    backups.push({ metadata: backup, spec, status: { id: 'stored' } });
    assert.equal(plan().backup.name, backup.name);
    schedule.status = status;
    assert.equal(plan().backup, undefined);
  }
});

test('B8: a controller with a fast clock expires no snapshot early', () => {
  const all = [1, 2, 3, 4].map((day) => ({
    metadata: { labels: { 'radondb.com/backup-schedule': 's' }, creationTimestamp: dayOf(day) },
    spec: { reclaimPolicy: 'Delete', verify: false },
    status: { id: `${day}`, timeline: 'c', snapshot: {}, consistentAt: dayOf(day) },
  }));
  const schedule = { spec: { keep: { last: 1, for: '50h' } } };
  assert.deepEqual(
    expiredSnapshots(all, () => schedule, Date.parse(dayOf(30))),
    [all[0]],
  );
});
