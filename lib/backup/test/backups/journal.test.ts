import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupFolder } from '@radondb/api/backup';
import { generateIdentity } from 'age-encryption';
import { withJournal } from '../../src/job/journal.ts';
import { readObject } from '../../src/store/store.ts';
import { aJob, aManifest, storeBackup } from './a-backup.ts';

test('the journal of a backup from before the encryption hides the tables of the archive', async (t) => {
  const job = await aJob(t);
  const backup = await storeBackup(t, job, aManifest(1));
  const subject = { task: 'verify', backups: [backup], identities: [await generateIdentity()] };
  const stop = new AbortController();
  const interrupted = withJournal({ ...job, signal: stop.signal }, subject, async (journal) => {
    journal.set('`shop`.`secret`', 'OK');
    stop.abort(new Error('yielded'));
    stop.signal.throwIfAborted();
  });
  await assert.rejects(interrupted, /yielded/);
  const objects = await Array.fromAsync(job.store.list(backupFolder(job.timeline, backup.id)));
  const { key } = objects.find((it) => it.key.includes('/checked-verify-'));
  assert.match(String(await readObject(job.store, key)), /^age-encryption/);
  const parts = await withJournal(job, subject, async (journal) => [...journal.keys()]);
  assert.deepEqual(parts, ['`shop`.`secret`']);
});
