import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { it } from 'node:test';
import { openVolume } from '../src/ha/disk/volume.ts';

it("counts a process's own writes on a file system without a block device, such as NFS", async (t) => {
  const volume = await openVolume('/proc');
  const { readFileSync } = fs;
  const io = 'wchar: 1\nwrite_bytes: 4096\ncancelled_write_bytes: 2\n';
  const read = t.mock.method(fs, 'readFileSync', (file, encoding) =>
    file === '/proc/7/io' ? io : readFileSync(file, encoding),
  );
  syncBuiltinESMExports();
  t.after(() => {
    read.mock.restore();
    syncBuiltinESMExports();
  });
  assert.equal(volume.writtenBytes(7), 4096);
});
