import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupFolder } from '@radondb/api/backup';
import { listBackups } from '../../src/backups/catalog.ts';
import { readRecords, writeRecord } from '../../src/backups/records.ts';
import { backupTime } from '../../src/job/clocks.ts';
import { retain } from '../../src/job/retain.ts';
import { StoreError } from '../../src/store/store.ts';
import { gtids, TIMELINE } from '../archiver/an-archive.ts';
import { MemoryStore } from '../archiver/memory-store.ts';
import { idOf } from './a-backup.ts';

const DAY_MS = 86_400_000;
const NOW_MS = Date.parse('2031-05-01T12:00:00Z');
const policy = { schedules: [{ name: 'daily', last: 1, forMs: 14 * DAY_MS }], keepers: {} };

/** Twenty daily backups, and clocks that are ahead by the given days. */
function aJob(ahead) {
  const clock = (name) => () => NOW_MS + (ahead[name] ?? 0) * DAY_MS;
  const store = new MemoryStore();
  store.now = clock('store');
  for (let day = 1; day <= 20; day += 1) {
    const consistentAt = new Date(NOW_MS - (20.5 - day) * DAY_MS);
    const manifest = { ...store.addBackup(day, gtids(`1-${day}`)), consistentAt };
    const folder = backupFolder(TIMELINE, manifest.id);
    store.set(`${folder}manifest.json`, Buffer.from(JSON.stringify(manifest)));
    store.set(`${folder}keeper-schedule-daily`, Buffer.alloc(0));
  }
  const { signal } = new AbortController();
  const clocks = { now: clock('job'), controllerNow: clock('controller') };
  return { store, timeline: TIMELINE, signal, report: () => {}, ...clocks };
}

const kept = async ({ store }) => (await listBackups(store, TIMELINE)).backups.length;

test('B8: retention keeps the window while any clock is right, and reports the others', async () => {
  for (const fast of [
    [],
    ['job'],
    ['controller'],
    ['store'],
    ['job', 'store'],
    ['job', 'controller'],
  ]) {
    const job = aJob(Object.fromEntries(fast.map((name) => [name, 30])));
    const { problem } = await retain(job, { policy });
    assert.equal(await kept(job), 15, String(fast));
    assert.match(problem?.message ?? '', fast.length > 0 ? /clocks differ.*2031-05-31/ : /^$/);
    assert.ok(![...job.store.objects.keys()].some((key) => key.includes('/clock/')));
  }
});

test('B8: a full store is pruned by the other two clocks', async () => {
  const job = aJob({ job: 30 });
  job.store.before = (method) => {
    if (method === 'put') throw new StoreError('STORE_FULL', 'no space');
  };
  await retain(job, { policy });
  assert.equal(await kept(job), 15);
});

test('B10: a slow clock does not shorten the memory of a lost schedule', async () => {
  const job = aJob({});
  await retain(job, { policy });
  await retain({ ...job, now: () => NOW_MS - 60 * DAY_MS }, { policy });
  const { problem } = await retain(job, { policy: { schedules: [], keepers: {} } });
  assert.match(problem.message, /daily no longer exists/);
});

test('a record from a fast clock does not hide later ones in a store that refuses deletes', async (t) => {
  const store = new MemoryStore();
  store.delete = () => Promise.reject(new StoreError('STORE_DENIED', 'locked'));
  const write = (untilMs) => writeRecord(store, TIMELINE, ['checks', { untilMs }]);
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + 30 * DAY_MS });
  await write(1);
  t.mock.timers.reset();
  await write(2);
  assert.deepEqual(await readRecords(store, TIMELINE, ['checks']), { checks: { untilMs: 2 } });
});

test('B8: an archive that grows behind the only verified backup is reported', async () => {
  const verify = ({ store }, day) => {
    const record = { formatVersion: 1, verifiedAt: new Date(), gtids: '', tables: 1 };
    store.set(
      `${backupFolder(TIMELINE, idOf(day))}verified.json`,
      Buffer.from(JSON.stringify(record)),
    );
  };
  const job = aJob({});
  verify(job, 1);
  assert.match((await retain(job, { policy })).problem?.message, /keeps growing.*recoveryWindow/);
  assert.equal(await kept(job), 16);
  assert.equal(
    (await retain(job, { policy: { ...policy, windowMs: 14 * DAY_MS } })).problem,
    undefined,
  );
  verify(job, 19);
  const brief = { ...policy, schedules: [{ name: 'daily', last: 1, forMs: 0 }] };
  assert.equal((await retain(job, { policy: brief })).problem, undefined);
});

test('one wrong clock does not misdate a backup', () => {
  for (const days of [-30, -0.001, 30]) {
    for (const name of ['job', 'controller'])
      assert.equal(backupTime(aJob({ [name]: days }), NOW_MS), NOW_MS);
    assert.equal(backupTime(aJob({}), NOW_MS + days * DAY_MS), NOW_MS);
  }
});
