import assert from 'node:assert/strict';
import { appendFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { BINLOG_INDEX, BinlogFiles } from '../../src/binlog/index.ts';

test('the list of binlogs follows writes, rotations, purges and clones', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'binlog-list-'));
  t.after(() => rm(folder, { recursive: true }));
  const binlogs = new BinlogFiles(folder, BINLOG_INDEX);
  const sizes = async (listed: number[], written: number[]): Promise<number[]> => {
    for (const n of written) await appendFile(join(folder, `binlog.${n}`), Buffer.alloc(n));
    await writeFile(join(folder, BINLOG_INDEX), listed.map((n) => `./binlog.${n}\n`).join(''));
    return (await binlogs.list()).map(({ bytes }) => bytes);
  };
  assert.deepEqual(await sizes([1, 2], [1, 2]), [1, 2]);
  assert.deepEqual(await sizes([1, 2], [2]), [1, 4]);
  assert.deepEqual(await sizes([1, 2, 3, 4], [2, 3, 4]), [1, 6, 3, 4]);
  assert.deepEqual(await sizes([2, 3, 4], []), [6, 3, 4]);
  assert.deepEqual(await sizes([2, 3, 4], [2, 3, 4]), [8, 6, 8]);
  assert.deepEqual(await sizes([2], []), [8]);
  assert.deepEqual(await sizes([], []), []);
});
