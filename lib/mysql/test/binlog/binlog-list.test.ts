import assert from 'node:assert/strict';
import { appendFile, mkdtemp, open, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { formatGtidSet } from '@radondb/api/gtid';
import { BINLOG_INDEX, BinlogFiles } from '../../src/binlog/index.ts';
import { LogBuilder, UUID } from './log-builder.ts';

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

test('the transactions of a closed file are found from little more than two headers', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'binlog-list-'));
  t.after(() => rm(folder, { recursive: true }));
  // Each header has 16 kB, which takes several reads.
  const gaps = Array.from({ length: 1_000 }, (_, n) => [2 * n + 1, 2 * n + 1]);
  for (const [n, intervals] of [gaps, [...gaps, [5_000, 6_000]]].entries()) {
    const log = new LogBuilder().format().previous([{ uuid: UUID, intervals }]);
    await writeFile(join(folder, `binlog.${n}`), log.event(30, Buffer.alloc(2 ** 21)).bytes);
  }
  await writeFile(join(folder, BINLOG_INDEX), './binlog.0\n./binlog.1\n');
  const binlogs = new BinlogFiles(folder, BINLOG_INDEX);
  const files = await binlogs.list();
  await using handle = await open(join(folder, BINLOG_INDEX));
  const { mock } = t.mock.method(Object.getPrototypeOf(handle), 'read');
  assert.equal(formatGtidSet(await binlogs.gtidsOf(...files)), `${UUID}:5000-6000`);
  const bytes = mock.calls.reduce((sum, call) => sum + call.arguments[2], 0);
  assert.ok(bytes > 32_000 && bytes < 64_000, `${bytes} bytes were read`);
});
