import assert from 'node:assert/strict';
import { test } from 'node:test';
import { timelineFolder } from '@radondb/api/backup';
import { readArchive } from '../../src/archiver/catalog.ts';
import { planRetention } from '../../src/backups/retention-plan.ts';
import { retain } from '../../src/job/retain.ts';
import { StoreError } from '../../src/store/store.ts';
import { aMember, gtids } from '../archiver/an-archive.ts';
import { aJob, aManifest, HOUR_MS, idOf, storeBackup } from './a-backup.ts';

/** Backups 1 to 5 are 50, 40, 30, 20 and 10 hours old. */
function plan(rules, changes = {}) {
  const backups = [1, 2, 3, 4, 5].map((last) => ({
    manifest: aManifest(last, 60 - last * 10),
    verified: null,
    heldUntilMs: 0,
    ...changes[last],
  }));
  const catalog = { backups, unusable: [], unfinished: [] };
  const { expired, covered } = planRetention(catalog, { last: 1, forMs: 0, ...rules }, Date.now());
  return [expired.map((id) => Number(id.slice(-8))), covered];
}

test('B8: the newest backups are kept whatever their age, and always at least one', () => {
  assert.deepEqual(plan({ last: 2 }), [[1, 2, 3], gtids('1-4')]);
  assert.deepEqual(plan({ last: 0 }), [[1, 2, 3, 4], gtids('1-5')]);
});

test('B8: the newest backup before the window is kept, with the archive after it', () => {
  assert.deepEqual(plan({ forMs: 25 * HOUR_MS }), [[1, 2], gtids('1-3')]);
});

test('B8: the newest verified backup is kept, with the archive after it', () => {
  assert.deepEqual(plan({}, { 1: { verified: {} }, 2: { verified: {} } }), [
    [1, 3, 4],
    gtids('1-2'),
  ]);
});

test('B8: what a restore reads is kept until its hold expires', () => {
  const holds = { 1: { heldUntilMs: Date.now() - 1 }, 2: { heldUntilMs: Date.now() + HOUR_MS } };
  assert.deepEqual(plan({}, holds), [[1, 3, 4], gtids('1-2')]);
  assert.deepEqual(plan({ inUse: [idOf(3)] }), [[1, 2, 4], gtids('1-3')]);
});

test('an exempt backup is kept, but does not keep the archive', () => {
  assert.deepEqual(plan({ exempt: [idOf(1)] }), [[2, 3, 4], gtids('1-5')]);
});

test('without a backup the whole archive is kept, and only abandoned uploads go', () => {
  const unfinished = [
    { id: 'running', modifiedMs: Date.now() - 30 * HOUR_MS },
    { id: 'abandoned', modifiedMs: Date.now() - 200 * HOUR_MS },
  ];
  const catalog = { backups: [], unusable: [], unfinished };
  assert.deepEqual(planRetention(catalog, { last: 1, forMs: 0 }, Date.now()), {
    expired: [],
    abandoned: ['abandoned'],
    covered: null,
  });
});

test('B8: retention deletes only covered segments, and reports a store that refuses', async (t) => {
  const job = await aJob(t);
  const member = aMember(t);
  member.commit(1, 2).rotate().commit(3, 4).rotate().commit(5, 6);
  await member.archive(job.store, '1-6');
  await storeBackup(t, job, aManifest(1, 2));
  await storeBackup(t, job, aManifest(3, 1));
  const rules = { last: 1, forMs: 0 };
  job.hooks.before = () => Promise.reject(new StoreError('STORE_DENIED', 'object lock'));
  assert.deepEqual(await retain(job, rules), {
    deleted: [],
    oldest: idOf(1),
    problem: { reason: 'StoreAccessDenied', message: 'object lock' },
  });
  job.hooks.before = async () => {};
  assert.deepEqual(await retain(job, rules), { deleted: [idOf(1)], oldest: idOf(3) });
  const { spans } = await readArchive(job.store, timelineFolder(job.timeline));
  assert.deepEqual(
    spans.map((span) => span.gtids),
    [gtids('3-4'), gtids('5-6')],
  );
});
