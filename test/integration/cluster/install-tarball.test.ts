import { join } from 'node:path';
import { test } from 'node:test';
import { Installation } from '../../support/install/installed-package.ts';

test('the tarball installs without scripts and starts a cluster from any directory', async (t) => {
  const user = new Installation();
  t.after(() => user.close());
  const sources = await user.copySources();
  const tarball = join(sources, (await user.run(['npm', 'pack', '--silent'], sources)).trim());
  await user.run(['npm', 'install', '--global', '--ignore-scripts', tarball]);
  user.assertNothingOfOursWasFetched();
  await user.assertClusterStarts();
});
