import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { currentAt } from '../../src/store/s3-versions.ts';

const change = fc.record({
  Key: fc.constantFrom('a', 'a.b', 'b'),
  deletes: fc.boolean(),
  pause: fc.nat(1),
});

test('any paging gives the versions of a time, and equal times never hide an object', async () => {
  const check = async (changes, size, atMs) => {
    let ms = 0;
    const history = changes.map((it, VersionId) => {
      ms += it.pause;
      const IsLatest = changes.findLastIndex(({ Key }) => Key === it.Key) === VersionId;
      return { ...it, ms, VersionId, IsLatest, LastModified: new Date(ms) };
    });
    const listed = history
      .toReversed()
      .sort((a, b) => Number(a.Key > b.Key) - Number(a.Key < b.Key));
    const pages = Object.values(Object.groupBy(listed, (_, n) => Math.floor(n / size))).map(
      (page) => Object.groupBy(page, (it) => (it.deletes ? 'DeleteMarkers' : 'Versions')),
    );
    const current = new Map(history.filter((it) => it.ms <= atMs).map((it) => [it.Key, it]));
    const isUndecidable = ({ Key, ms: storedMs }) => {
      const it = current.get(Key);
      return it.deletes && !it.IsLatest && it.ms === storedMs;
    };
    assert.deepEqual(
      (await Array.fromAsync(currentAt(pages, atMs))).filter((it) => !isUndecidable(it)),
      listed.filter((it) => current.get(it.Key) === it && !it.deletes),
    );
  };
  await fc.assert(fc.property(fc.array(change), fc.integer({ min: 1, max: 6 }), fc.nat(6), check), {
    numRuns: 300,
  });
});
