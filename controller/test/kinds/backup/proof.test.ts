import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseJobRequest } from '@radondb/api/backup';
import { BACKUPS, JOBS, MYSQL_CLUSTERS, PERSISTENT_VOLUME_CLAIMS } from '@radondb/kube/resources';
import { Registry } from 'prom-client';
import { ClusterBackups } from '../../../src/kinds/backup/cluster-backups.ts';
import { registerBackupMetrics } from '../../../src/kinds/backup/metrics.ts';
import { BackupWorld, named } from './world.ts';

const HOUR = 3_600_000;
const NIGHTLY = { 'radondb.com/backup-schedule': 'nightly' };
const taskOf = (world, name) => world.job(name)?.request.task;
const idOf = (world, name) => world.backup(name).status.id;

async function store(world, name) {
  world.nowMs += HOUR;
  await world.addBackup(name, { verify: false }, NIGHTLY);
  await world.finish(name);
}

async function prove(world, name, outcome, earlier) {
  assert.equal(taskOf(world, name).kind, 'prove');
  const { id: base, consistentAt: from } = world.backup(earlier)?.status ?? {};
  const proof = { outcome, message: `It is ${outcome}`, base, from, restoreSeconds: 42 };
  await world.finish(name, { proof });
}

/** Backup `b` is proving `a`. */
async function proving(settings = {}) {
  const world = await BackupWorld.start({ automatic: false, proveRecovery: true, ...settings });
  await store(world, 'a');
  await prove(world, 'a', 'Skipped', 'none');
  await store(world, 'b');
  return world;
}

async function statusOf(world, status = {}) {
  const deps = await world.deps();
  const { conditions, recoveryProof = null } = new ClusterBackups(deps).withCondition(
    'shop/demo',
    status,
  );
  await world.setStatus(MYSQL_CLUSTERS, named('demo'), { recoveryProof });
  const registry = new Registry();
  const of = (kind) => ({
    store: kind === BACKUPS ? deps.backups : new Set(['shop/demo']),
    onEvent() {},
  });
  registerBackupMetrics(registry, { of, read: world.read, hasSynced: true });
  const samples = (await registry.metrics()).matchAll(/^radondb_recovery_(\w+)\{.*\} (.*)$/gm);
  const metrics = Object.fromEntries(samples.map(([, name, value]) => [name, Number(value)]));
  return { ...conditions.find(({ type }) => type === 'RecoveryProven'), recoveryProof, metrics };
}

async function verifyAgain(world, name, request, outcome = 'Verified') {
  const annotations = { 'radondb.com/verify': request };
  await world.patch(BACKUPS, named(name), { metadata: { annotations } });
  await world.settle();
  await world.finish(name, { verification: { outcome, message: outcome, at: world.now } });
}

describe('a recovery proof', () => {
  it('runs with the private key while the Backup is Ready, and is reported', async () => {
    const encryption = { recipients: [`age1${'q'.repeat(58)}`], identitySecret: 'key' };
    await using world = await proving({ encryption });
    const { request, pod } = world.job('b');
    assert.deepEqual(parseJobRequest(request).task, { kind: 'prove', id: idOf(world, 'b') });
    assert.deepEqual(
      pod.volumes.flatMap((it) => it.secret?.secretName ?? []),
      ['keys', 'key'],
    );
    assert.equal(world.backup('b').status.conditions[0].reason, 'Completed');
    assert.equal((await statusOf(world)).status, 'Unknown');
    await prove(world, 'b', 'Proven', 'a');
    const { status, recoveryProof, metrics } = await statusOf(world);
    assert.deepEqual([status, recoveryProof.until], ['True', world.now]);
    assert.match(recoveryProof.resources, /^requests cpu=100m memory=768Mi, /);
    assert.deepEqual(metrics, {
      proof_failed: 0,
      proof_deadline_timestamp_seconds: (world.nowMs + 52 * HOUR) / 1_000,
      proven_timestamp_seconds: world.nowMs / 1_000,
      proof_restore_duration_seconds: 42,
    });
    for (const kind of [JOBS, PERSISTENT_VOLUME_CLAIMS])
      assert.deepEqual(await world.names(kind), []);
    world.nowMs += 53 * HOUR;
    assert.equal((await statusOf(world)).reason, 'ProofOverdue');
  });

  for (const outcome of ['Proven', 'Failed'])
    it(`yields to a verification and a backup, and is made up as ${outcome}`, async () => {
      await using world = await proving();
      // After this outcome, the last Job is otherwise kept for its log.
      await verifyAgain(world, 'b', '1', 'ArchiveDamaged');
      assert.equal(taskOf(world, 'b').kind, 'prove');
      await world.addBackup('c', { verify: false }, NIGHTLY);
      assert.deepEqual(await world.names(JOBS), [world.job('c').metadata.name]);
      await world.finish('c');
      await prove(world, 'c', 'Proven', 'b');
      world.nowMs += HOUR;
      await prove(world, 'b', outcome, 'a');
      const { status, recoveryProof } = await statusOf(world);
      const [expected, first] = outcome === 'Proven' ? ['True', 'a'] : ['False', 'b'];
      assert.deepEqual(
        [status, recoveryProof.from],
        [expected, world.backup(first).status.consistentAt],
      );
    });

  it('no longer counts once its Backup is found damaged', async () => {
    await using world = await proving();
    await prove(world, 'b', 'Proven', 'a');
    await verifyAgain(world, 'a', '1', 'Failed');
    const { from } = (await statusOf(world)).recoveryProof;
    assert.equal(from, world.backup('b').status.consistentAt);
    await verifyAgain(world, 'b', '1', 'Failed');
    assert.equal((await statusOf(world)).status, 'Unknown');
  });

  it('names only a period that can still be restored', async () => {
    await using world = await proving();
    await prove(world, 'b', 'Proven', 'a');
    const at = (minutes) => new Date(world.nowMs + minutes * 60_000).toISOString();
    const provenWith = async (...periods) => {
      const recoverable = periods.map(([from, to]) => ({ from: at(from), to: at(to) }));
      const { message, recoveryProof } = await statusOf(world, { recoverable });
      assert.equal(message.includes(at(-60)), recoveryProof.from === at(-60));
      return [recoveryProof.from, recoveryProof.until];
    };
    assert.deepEqual(await provenWith([-90, 5]), [at(-60), at(0)]);
    assert.deepEqual(await provenWith([-30, 5]), [at(-30), at(0)]);
    assert.deepEqual(await provenWith([-60, -40], [-10, 5]), [at(-10), at(0)]);
    assert.deepEqual(await provenWith([-60, -40], [1, 5]), [at(-60), at(-40)]);
    assert.deepEqual(await provenWith([1, 5]), [undefined, at(0)]);
    assert.deepEqual(await provenWith(), [undefined, at(0)]);
    assert.match((await statusOf(world, { recoverable: [] })).message, /no longer be restored/);
  });

  it('is overdue if it never finishes, and stops when it is disabled', async () => {
    await using world = await proving();
    await statusOf(world);
    world.nowMs += 53 * HOUR;
    assert.equal((await statusOf(world)).reason, 'ProofOverdue');
    world.nowMs -= 53 * HOUR;
    await world.patch(MYSQL_CLUSTERS, named('demo'), {
      spec: { backup: { proveRecovery: false } },
    });
    await world.settle();
    assert.equal(taskOf(world, 'b').kind, 'retain');
    assert.deepEqual(await statusOf(world), { recoveryProof: null, metrics: {} });
  });

  it('B8: pins both backups after a difference, until they are found equal', async () => {
    await using world = await proving();
    const ids = [idOf(world, 'a'), idOf(world, 'b')];
    await prove(world, 'b', 'Different', 'a');
    assert.deepEqual(taskOf(world, 'b').policy.keepers, { pinned: ids });
    await world.finish('b');
    await verifyAgain(world, 'b', '1');
    await prove(world, 'b', 'Skipped', 'a');
    const { reason, metrics } = await statusOf(world);
    assert.deepEqual([reason, metrics.proof_failed], ['DataDiffers', 1]);
    await verifyAgain(world, 'b', '2');
    await prove(world, 'b', 'Proven', 'a');
    assert.deepEqual(taskOf(world, 'b').policy.keepers, { 'schedule-nightly': ids });
  });

  it('is incomplete after three failed Jobs, which do not count against the backup', async () => {
    await using world = await proving();
    for (let attempt = 1; attempt <= 3; attempt += 1) {
      await world.finish('b', { failure: { reason: 'JobFailed', message: 'No memory' } });
      assert.equal(world.backup('b').status.conditions[0].reason, 'Completed');
      world.nowMs += HOUR;
      await world.settle();
    }
    await store(world, 'c');
    await prove(world, 'c', 'Skipped', 'b');
    const { reason, metrics } = await statusOf(world);
    assert.deepEqual([reason, metrics.proof_failed], ['ProofIncomplete', 0]);
    await store(world, 'd');
    await prove(world, 'd', 'Proven', 'c');
    assert.match((await statusOf(world)).message, /is proven.*proof of the Backup b failed/);
  });

  it('says that it needs the archive', async () => {
    await using world = await BackupWorld.start({
      proveRecovery: true,
      archive: { enabled: false },
    });
    await store(world, 'a');
    assert.equal(taskOf(world, 'a'), undefined);
    assert.match((await statusOf(world)).message, /archive.enabled is false/);
  });
});
