import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Installation } from '../../../support/install/installed-package.ts';

test('a git URL installs, starts a cluster from any directory, and upgrades', async (t) => {
  const user = new Installation();
  t.after(() => user.close());
  const sources = await user.copySources();
  const git = (...args) =>
    user.run(['git', '-c', 'user.name=test', '-c', 'user.email=test@localhost', ...args], sources);
  const install = async () => {
    await git('add', '--all');
    await git('commit', '--message', 'A version');
    await user.run(['npm', 'install', '--global', `git+file://${sources}`]);
  };
  await git('init');
  await install();
  user.assertNothingOfOursWasFetched();
  await user.assertClusterStarts();
  await user.run(['radondb', 'down']);

  const file = join(sources, 'cli/package.json');
  const manifest = JSON.parse(readFileSync(file, 'utf8'));
  writeFileSync(file, JSON.stringify({ ...manifest, version: '99.0.0' }));
  await install();
  assert.equal(await user.run(['radondb', '--version']), '99.0.0\n');
});
