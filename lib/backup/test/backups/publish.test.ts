import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api';
import { backupFolder, parseBackupManifest } from '@radondb/api/backup';
import * as fc from 'fast-check';
import {
  chooseDonor,
  settlement,
} from '../../../../agent/src/features/backup/core/backup-source.ts';
import { listBackups, readBackup } from '../../src/backups/catalog.ts';
import { withHold } from '../../src/backups/hold.ts';
import { deleteBackup } from '../../src/job/delete-backup.ts';
import { trackProgress } from '../../src/job/progress.ts';
import { aJob, aManifest, idOf, publishBackup, storeBackup } from './a-backup.ts';

const OLD = '11111111-1111-1111-1111-111111111111';
const NEW = '22222222-2222-2222-2222-222222222222';
const catalogOf = (job) => listBackups(job.store, job.timeline);

test('B1: a clone is settled, pending or void according to the watermark', () => {
  const primaryTerm = { epoch: 2, primary: 'b', uuid: NEW, base: `${OLD}:1-10`, barrier: '' };
  const watermark = parseGtidSet(`${OLD}:1-10,${NEW}:1-5`);
  const verdict = (gtids) => settlement(parseGtidSet(gtids), watermark, primaryTerm);
  assert.equal(verdict(`${OLD}:1-10,${NEW}:1-5`), 'settled');
  assert.equal(verdict(`${OLD}:1-10,${NEW}:1-6`), 'pending');
  assert.equal(verdict(`${OLD}:1-11`), 'void');
  assert.equal(settlement(parseGtidSet(`${OLD}:1`), null, primaryTerm), 'pending');
});

test('B1, B2: nothing is stored before the clone is settled, and the manifest comes last', async (t) => {
  const job = await aJob(t);
  await publishBackup(t, job, aManifest(5), ['pending', 'settled']);
  const upload = ['put upload', 'put files', 'put data', 'delete upload'];
  assert.deepEqual(
    job.calls.map((it) => it.replace(/[-.].*/, '')),
    ['pending', 'settled', 'put started', ...upload, 'put manifest'],
  );
});

test('B1: a clone with a discarded transaction is never published', async (t) => {
  const job = await aJob(t);
  assert.equal(await publishBackup(t, job, aManifest(5), ['pending', 'void']), null);
  assert.deepEqual(await Array.fromAsync(job.store.list('')), []);
});

test('B2: wherever storing or deleting is interrupted, no manifest lacks its data', async (t) => {
  for (let steps = 0; steps <= 10; steps += 1) {
    const job = await aJob(t);
    let left = steps;
    job.hooks.before = async () => assert.ok(left-- > 0, 'killed');
    await publishBackup(t, job, aManifest(5))
      .then(() => deleteBackup(job, idOf(5), false))
      .catch((error) => assert.equal(error.message, 'killed'));
    const { backups, unusable } = await catalogOf(job);
    assert.deepEqual([backups.length, unusable], [steps === 6 ? 1 : 0, []], `after ${steps} steps`);
  }
});

test('a damaged backup is named, and does not hide the others', async (t) => {
  const job = await aJob(t);
  const key = (last, name) => backupFolder(job.timeline, idOf(last)) + name;
  for (const last of [1, 2, 3, 4, 5]) await storeBackup(t, job, aManifest(last));
  await job.store.delete(key(1, 'data.tar.zst'));
  await job.store.put(key(2, 'data.tar.zst'), Buffer.from('cut'));
  await job.store.put(key(3, 'manifest.json'), Buffer.from('{"formatVersion":'));
  await job.store.put(key(4, 'manifest.json'), Buffer.from('{"formatVersion":3}'));
  const problems = [/is missing/, /has 3 bytes instead of/, /not valid JSON/, /a newer release/];
  for (const [index, message] of problems.entries()) {
    await assert.rejects(readBackup(job.store, job.timeline, idOf(index + 1)), message);
  }
  const { backups, unusable } = await catalogOf(job);
  assert.deepEqual([backups.map(({ manifest }) => manifest.id), unusable.length], [[idOf(5)], 4]);
});

test('a manifest with any field replaced is either valid or refused as such', async (t) => {
  const manifest = await storeBackup(t, await aJob(t), aManifest(5));
  const changes = fc.property(
    fc.constantFrom(...Object.keys(manifest)),
    fc.jsonValue(),
    (key, value) => {
      try {
        assert.equal(
          parseBackupManifest(JSON.stringify({ ...manifest, [key]: value })).id,
          idOf(5),
        );
      } catch (error) {
        assert.equal(error.name, 'BackupFormatError');
      }
    },
  );
  await fc.assert(changes, { seed: 1 });
});

test('B8: a backup cannot be deleted while a restore reads it', async (t) => {
  const job = await aJob(t);
  const manifest = await storeBackup(t, job, aManifest(5));
  await withHold(job.store, manifest, () =>
    assert.rejects(deleteBackup(job, manifest.id, false), { code: 'BackupInUse' }),
  );
  await deleteBackup(job, manifest.id, false);
  assert.deepEqual(await Array.fromAsync(job.store.list('')), []);
});

test("an ended timeline's archive goes with its last backup, and no other timeline's", async (t) => {
  const job = await aJob(t);
  const keys = async () => (await Array.fromAsync(job.store.list(''))).map(({ key }) => key);
  const [own, other] = ['shop/demo/c1/binlog/a', 'shop/demo/c1.1/binlog/a'];
  for (const key of [own, other]) await job.store.put(key, Buffer.from('x'));
  for (const last of [1, 2]) await storeBackup(t, job, aManifest(last));
  await deleteBackup(job, idOf(1), true);
  assert.ok((await keys()).includes(own));
  await deleteBackup(job, idOf(2), true);
  assert.deepEqual(await keys(), [other]);
});

test('the donor is the healthy replica that has applied the most', () => {
  const healthy = { mysqld: 'up', candidate: true, synced: true };
  const replica = (member, last, more) => ({
    member,
    executed: `${OLD}:1-${last}`,
    ...healthy,
    ...more,
  });
  const unfit = [replica('c', 9, { candidate: false }), replica('d', 9, { synced: false })];
  assert.equal(chooseDonor([replica('a', 3), replica('b', 5), ...unfit]), 'b');
  assert.equal(chooseDonor(unfit), null);
});

test('the time left follows the rate of the current phase', () => {
  let nowMs = 0;
  const { report, current } = trackProgress(() => nowMs);
  report({ phase: 'Cloning', bytesDone: 10, bytesTotal: 110 });
  nowMs = 2_000;
  report({ phase: 'Cloning', bytesDone: 30, bytesTotal: 110 });
  assert.equal(current().secondsLeft, 8);
  report({ phase: 'Uploading', bytesDone: 50, bytesTotal: 110 });
  assert.equal(current().secondsLeft, undefined);
});
