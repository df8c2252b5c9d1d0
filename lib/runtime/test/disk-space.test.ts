import assert from 'node:assert/strict';
import { promises } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import { spaceOf } from '../src/files/disk-space.ts';

test('blocks are counted in fragments, which on virtiofs are smaller than the transfer size', async (t) => {
  const virtiofs = { bsize: 1024 ** 2, frsize: 4_096, blocks: 1_000, bavail: 10 };
  const statfs = t.mock.method(promises, 'statfs', async () => virtiofs);
  syncBuiltinESMExports();
  t.after(() => {
    statfs.mock.restore();
    syncBuiltinESMExports();
  });
  assert.deepEqual(await spaceOf('.'), { freeBytes: 40_960, totalBytes: 4_096_000 });
});
