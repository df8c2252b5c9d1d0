import assert from 'node:assert/strict';
import { existsSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { spaceOf } from '@radondb/runtime/files';
import { nodeDiskOf } from '../src/config/node-disk.ts';
import { isDiskAtRisk } from '../src/ha/core/binlog-purge.ts';
import {
  classifySpace,
  describeSpace,
  endsStatementBelowBytes,
} from '../src/ha/core/disk-space.ts';
import { reservedPercentOf } from '../src/ha/settings/node-reserve.ts';

const aDisk = (freePercentAtStart, totalBytes = 500e9) => ({ freePercentAtStart, totalBytes });
const hasSecondDevice =
  existsSync('/dev/shm') && statSync('/dev/shm').dev !== statSync(tmpdir()).dev;

test('a volume is on the disk of the node if it shares the device of an emptyDir', {
  skip: !hasSecondDevice && 'there is no second file system',
}, async () => {
  assert.ok((await nodeDiskOf(tmpdir(), tmpdir())).freePercentAtStart > 0);
  assert.equal(await nodeDiskOf('/dev/shm', tmpdir()), undefined);
});

test('a member that starts below the reserve takes the next usual threshold', () => {
  const reserved = (free, wanted) => reservedPercentOf(aDisk(free), wanted);
  assert.deepEqual(
    [60, 14, 8, 3].map((free) => reserved(free, 15)),
    [15, 10, 5, 0],
  );
  assert.deepEqual(
    [undefined, 0, 7, 30].map((wanted) => reserved(60, wanted)),
    [0, 0, 7, 30],
  );
  assert.equal(reserved(19.5, 20), 15);
  assert.equal(reservedPercentOf(undefined, 15), 0);
});

test('the reserve never warns, closes a session or stops writes on a member that has just started', () => {
  for (const totalBytes of [10, 50, 500, 4_000].map((it) => it * 1e9))
    for (let free = 5; free < 20; free += 0.02) {
      const percent = reservedPercentOf(aDisk(free, totalBytes), 15);
      const reservedBytes = (totalBytes * percent) / 100;
      const freeBytes = (totalBytes * free) / 100 - reservedBytes;
      const space = { totalBytes, freeBytes, ...(percent > 0 && { reservedBytes }) };
      assert.ok(freeBytes >= endsStatementBelowBytes(space), `${free}% of ${totalBytes}`);
      if (percent > 0) assert.equal(classifySpace(space, 'enough'), 'enough');
      if (free > 16.5) assert.equal(percent, 15);
    }
});

test('the reserve counts as used, and the message names its field', async () => {
  const space = await spaceOf(tmpdir(), 100);
  assert.deepEqual([space.freeBytes, space.reservedBytes], [0, space.totalBytes]);
  assert.equal(classifySpace(space, 'enough'), 'none');
  assert.match(describeSpace(space, 'none'), /lower spec\.storage\.nodeReservePercent/);
});

test('nothing happens before the kubelet would remove unused images, at 16% free', () => {
  for (const totalBytes of [20, 40, 100, 2_000].map((it) => it * 2 ** 30)) {
    const space = { totalBytes, freeBytes: totalBytes * 0.0101, reservedBytes: totalBytes * 0.15 };
    assert.deepEqual([classifySpace(space, 'enough'), isDiskAtRisk(space)], ['enough', false]);
  }
});
