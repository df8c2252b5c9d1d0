import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { dataBytesIn, volumeUsage } from '../../../src/features/disk-space/volume-usage.ts';

test('the reported data size counts tables and leaves out binary and relay logs', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'radondb-volume-'));
  t.after(() => rm(directory, { recursive: true }));
  await mkdir(join(directory, 'mysql/shop'), { recursive: true });
  const files = {
    ibdata1: 1_000,
    'shop/binlog.ibd': 200,
    'binlog.000001': 5,
    'relay-log.000002': 7,
  };
  for (const [name, bytes] of Object.entries(files))
    await writeFile(join(directory, 'mysql', name), Buffer.alloc(bytes));
  const stop = new AbortController();
  let volume = null;
  const running = volumeUsage.run(stop.signal, {
    config: { directory },
    clock: { monotonicMs: () => performance.now() },
    view: { observation: () => null, role: () => ({ name: 'primary' }) },
    setReport: (report) => {
      volume = report.volume;
      if (volume.dataBytes !== undefined) stop.abort();
    },
  });
  await assert.rejects(running, { name: 'AbortError' });
  assert.equal(volume.dataBytes, 1_200);
  assert.ok(volume.freeBytes > 0 && volume.freeBytes <= volume.totalBytes);
  assert.equal(await dataBytesIn(join(directory, 'dropped'), t.signal), 0);
});
