import assert from 'node:assert/strict';
import { it } from 'node:test';
import { constants, zstdCompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import { FirstFrame } from '../../src/backups/first-frame.ts';

it('finds the end of any frame, however it is chunked', async () => {
  const [flag, size] = [fc.nat(1), fc.integer({ min: 1, max: 40 })];
  const inputs = [fc.uint8Array({ minLength: 1 }), fc.nat(400_000), flag, flag, size];
  const property = fc.property(...inputs, (pattern, length, checksum, hasSize, chunkBytes) => {
    const params = {
      [constants.ZSTD_c_checksumFlag]: checksum,
      [constants.ZSTD_c_contentSizeFlag]: hasSize,
    };
    const one = zstdCompressSync(Buffer.alloc(length % 3 === 0 ? length % 300 : length, pattern), {
      params,
    });
    const [two, frame] = [Buffer.concat([one, one]), new FirstFrame()];
    let taken = 0;
    for (let at = 0; at < two.length; at += chunkBytes)
      taken += frame.take(two.subarray(at, at + chunkBytes));
    assert.equal(taken, one.length);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
