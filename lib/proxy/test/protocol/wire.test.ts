import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { readSome } from '../../src/protocol/wire.ts';

test('a reader that is slower than its source does not make the buffer grow', async () => {
  const highWaterMark = 64 * 1024;
  const source = new Readable({ highWaterMark, read: () => source.push(Buffer.alloc(10_000)) });
  for (let reads = 0; reads < 8; reads += 1) {
    await readSome(source);
    await nextTurn();
    assert.ok(source.readableLength < 2 * highWaterMark, `${source.readableLength} bytes wait`);
  }
});
