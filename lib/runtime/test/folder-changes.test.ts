import assert from 'node:assert/strict';
import { mkdtemp, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { waiting } from '../../../test/support/wait.ts';
import { FolderChanges } from '../src/files/folder-changes.ts';

test("a write, the kubelet's swap of a link and the deadline each cause one more read", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'radondb-changes-'));
  t.after(() => rm(folder, { recursive: true }));
  await symlink('..new', join(folder, '..data_tmp'));
  const changes = new FolderChanges(folder, t.signal);
  assert.equal(changes.take(), true);
  for (const change of [
    () => rename(join(folder, '..data_tmp'), join(folder, '..data')),
    () => writeFile(join(folder, 'password'), 'new'),
  ]) {
    assert.equal(changes.take(), false);
    await change();
    await waiting({ everyMs: 5 })('the event', () => changes.take(), 20_000);
  }
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const quiet = new FolderChanges(folder, t.signal);
  quiet.take();
  t.mock.timers.tick(30_000);
  assert.deepEqual([quiet.take(), quiet.take()], [true, false]);
});

test('a folder that cannot be watched is read every time', (t) => {
  const changes = new FolderChanges(join(import.meta.dirname, 'missing'), t.signal);
  assert.deepEqual([changes.take(), changes.take()], [true, true]);
});
