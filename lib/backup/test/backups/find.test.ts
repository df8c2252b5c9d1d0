import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupFolder, FOUND_TOGETHER, parseJobResult } from '@radondb/api/backup';
import { markFailed } from '../../src/backups/marks.ts';
import { runTask } from '../../src/job/run-task.ts';
import { aJob, aManifest, idOf, storeBackup } from './a-backup.ts';

test('one Job finds the backups of many objects, even if its own is lost', async (t) => {
  const job = await aJob(t);
  const stored = [];
  for (const n of [1, 2, 3, 4, 5, 6]) stored.push(await storeBackup(t, job, aManifest(n)));
  const wanted = (n: number) => {
    const { consistentAt = '' } = stored[n - 1] ?? {};
    return { key: `key-${n}`, uid: `uid-${n}`, id: idOf(n), consistentAt };
  };
  await markFailed(job.store, aManifest(2), 'damaged', {});
  await job.store.put(`${backupFolder(job.timeline, idOf(3))}manifest.json`, Buffer.from('{'));
  const others = [
    ...[1, 2, 3, 8].map(wanted),
    { ...wanted(4), uid: 'uid-1' },
    { ...wanted(6), consistentAt: '2030-01-01T00:00:00.000Z' },
  ];
  const reads = t.mock.method(job.store, 'get').mock;
  const result = {};
  await assert.rejects(runTask(job, { kind: 'find', ...wanted(9), others }, { result }), {
    code: 'BackupNotFound',
  });
  assert.deepEqual(parseJobResult(result), {
    others: { 'key-1': [stored[0].data.storedBytes, false], 'key-8': null },
  });
  assert.ok(!reads.calls.some((call) => call.arguments[0].includes(idOf(5))));
});

test('the largest result fits in a termination message', () => {
  const [bytes, at] = [9_999_999_999_999, new Date().toISOString()];
  const keys = Array.from({ length: FOUND_TOGETHER }, (_, n) => String(n).padStart(12, '0'));
  const backup = { id: idOf(1), donor: 'd'.repeat(63), consistentAt: at, mysqlVersion: '9.7.10' };
  const result = {
    others: Object.fromEntries(keys.map((key) => [key, [bytes, false]])),
    backup: { ...backup, bytes, storedBytes: bytes, encrypted: false },
    verification: { outcome: 'Failed', message: 'x'.repeat(900), at },
  };
  assert.ok(JSON.stringify(parseJobResult(result)).length <= 4_096);
});
