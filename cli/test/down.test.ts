import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { openDataFolder } from '@radondb/local-runtime';
import { runCli } from './run-cli.ts';
import { temporaryFolder } from './temporary-folder.ts';

test('down --delete deletes what a link leads to, and leaves the link for the next up', async (t) => {
  const folder = temporaryFolder(t);
  const disk = join(folder, 'disk');
  const link = join(folder, 'data');
  mkdirSync(disk);
  symlinkSync(disk, link);
  const { clusters } = await openDataFolder(link);
  writeFileSync(join(clusters, 'rows'), 'secret');
  const { code, out } = await runCli(['down', '--delete', '--yes', '--data', link]);
  assert.equal(code, 0);
  assert.match(out, /Deleted/);
  assert.deepEqual(readdirSync(disk), []);
  await openDataFolder(link);
});
