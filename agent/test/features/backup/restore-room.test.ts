import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { MIN_REPLAY_BYTES } from '@radondb/backup/restore';
import { aFolder } from '../../../../lib/backup/test/archiver/an-archive.ts';
import { freeMemoryBytes } from '../../../src/features/backup/restore/free-memory.ts';
import {
  jobServerMemory,
  withResourceLimits,
} from '../../../src/features/backup/restore/resource-limits.ts';
import { isDiskAtRisk, isSpaceShort } from '../../../src/ha/core/binlog-purge.ts';
import { classifySpace } from '../../../src/ha/core/disk-space.ts';

const [MIB, GIB] = [2 ** 20, 2 ** 30];
const { signal } = new AbortController();
const around = (now, more = {}) => ({
  isInPlace: true,
  hasBinlogEndpoint: false,
  space: async () => ({ totalBytes: 25 * GIB, freeBytes: 20 * GIB, ...now }),
  freeMemory: async () => now.memory,
  ...more,
});

describe('the disk and memory budget of a restore', () => {
  it('reserves more than every disk threshold of the member, on a volume of any size', async () => {
    for (const totalBytes of [GIB, 10 * GIB, 25 * GIB, 2_000 * GIB]) {
      const left = async (more) => ({
        totalBytes,
        freeBytes: await withResourceLimits(
          around({ totalBytes }, more),
          signal,
          async (it) => it.reserveBytes,
        ),
      });
      assert.deepEqual(
        [classifySpace(await left(), 'none'), isDiskAtRisk(await left())],
        ['enough', false],
      );
      assert.equal(isSpaceShort(await left({ hasBinlogEndpoint: true })), false);
      assert.notEqual(classifySpace(await left({ isInPlace: false }), 'none'), 'none');
    }
  });

  for (const [code, later] of [
    ['VolumeTooSmall', { freeBytes: GIB }],
    ['MemoryTooSmall', { memory: 60 * MIB }],
  ]) {
    it(`stops running work with ${code}, whatever that work then throws`, async () => {
      const now = { memory: GIB };
      const work = async (room) => {
        Object.assign(now, later);
        await once(room.signal, 'abort');
        throw Object.assign(new Error('truncated'), { code: 'BackupDamaged' });
      };
      await assert.rejects(withResourceLimits(around(now), signal, work), {
        code,
        message: /was stopped/,
      });
    });
  }

  it('is checked for memory before anything is downloaded', async () => {
    await assert.rejects(withResourceLimits(around({ memory: 129 * MIB }), signal, assert.fail), {
      code: 'MemoryTooSmall',
      message: /only 129(\.0)? MiB free.*restore into a new cluster/,
    });
  });

  it('leaves half of the free memory to a running member', async () => {
    const of = (memory) =>
      withResourceLimits(around({ memory }), signal, (it) => it.serverMemory());
    assert.deepEqual([await of(2 * GIB + 64 * MIB), await of(undefined)], [GIB, undefined]);
  });
});

describe('the server of a backup Job', () => {
  it('grows with the free memory, and still starts with little', () => {
    assert.equal(jobServerMemory(4 * GIB + 64 * MIB), 0.85 * 4 * GIB);
    assert.equal(jobServerMemory(0), MIN_REPLAY_BYTES);
  });
});

describe('the free memory of a container', () => {
  const V2 = 'anon 300\nfile 600\nshmem 20\npagetables 5\nslab_reclaimable 9\nanon_thp 100\n';
  const V1 =
    'cache 600\nrss 1\nshmem 0\ntotal_cache 600\ntotal_rss 305\ntotal_rss_huge 9\ntotal_shmem 20\n';
  for (const [name, own, path, stat] of [
    ['cgroup v2', '0::/\n', 'memory.stat', V2],
    ["the node's cgroup namespace", '0::/pods/a\n', 'pods/a/memory.stat', V2],
    ['cgroup v1', '4:memory:/pods/a\n0::/\n', 'memory/memory.stat', V1],
  ]) {
    it(`includes the page cache with ${name}`, (t) => {
      const root = aFolder(t);
      assert.equal(freeMemoryBytes(1_000, root), undefined);
      for (const [file, text] of [
        ['proc/self/cgroup', own],
        [`sys/fs/cgroup/${path}`, stat],
      ]) {
        mkdirSync(dirname(join(root, file)), { recursive: true });
        writeFileSync(join(root, file), text);
      }
      assert.equal(freeMemoryBytes(1_000, root), 675);
    });
  }
});
