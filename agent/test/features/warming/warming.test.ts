import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { coldnessOf } from '@radondb/api/agent-protocol';
import * as fc from 'fast-check';
import {
  hotTablesOf,
  nextStepRows,
  pauseMsAfter,
  planScans,
  warmPercent,
} from '../../../src/features/warming/core/warming.ts';

const hot = (name, cachedPages, pages = cachedPages) => ({
  ...{ schema: 'db', name, cachedPages, pages, isPartition: false, indexes: ['PRIMARY'] },
});
const plan = (tables, { local = {}, scanned = {}, ...pool } = {}) =>
  planScans({
    hot: tables,
    local: new Map(Object.entries(local)),
    scanned: new Map(Object.entries(scanned)),
    pool: { pages: 1_000, sparePages: 0, hasReaders: false, ...pool },
    nowMs: 10,
  });
const names = (scans) => scans.map(({ table }) => table.name);

suite('the tables that the primary lists', () => {
  const list = (...tables) =>
    hotTablesOf(
      tables.map((it) => ({ schema: 'db', name: 't', isPartition: false, ...it })),
      { pages: 1_000, usedPages: 1_000 },
    );

  test('have all their indexes if they fit, the smallest first', () => {
    const [table] = list({ cached: [200], sizes: { PRIMARY: 800, k: 100 } });
    assert.deepEqual([table.indexes, table.pages], [['k', 'PRIMARY'], 900]);
  });

  test('have only their completely cached indexes if they are mostly on disk', () => {
    const [table] = list({ cached: [600, 290], sizes: { PRIMARY: 9_000, k: 300, other: 2_000 } });
    assert.deepEqual([table.indexes, table.pages], [['k'], 300]);
  });

  test('include as many partitions as the remaining pages can hold', () => {
    const partition = { isPartition: true, cached: [5_000], sizes: { PRIMARY: 400 } };
    const tables = list(partition, partition, partition, { cached: [300], sizes: { PRIMARY: 1 } });
    // The unpartitioned table has 300 of the 1,000 pages. The partitions get 400, 300 and none.
    assert.deepEqual(
      tables.map((it) => it.cachedPages),
      [400, 300, 300],
    );
  });
});

suite('the scans of a replica', () => {
  test('leave out warm tables, and begin with the densest', () => {
    const tables = [hot('half', 100, 200), hot('warm', 100), hot('all', 100)];
    assert.deepEqual(names(plan(tables, { local: { 'db/warm': 95 } })), ['all', 'half']);
    // The replica has 100 of the primary's 300 cached pages. Its surplus does not count.
    assert.equal(warmPercent(tables, new Map([['db/warm', 400]])), 33);
    assert.equal(warmPercent([], new Map()), undefined);
  });

  test('use only free pages for a sparse table, or while there are readers', () => {
    assert.deepEqual(plan([hot('sparse', 100, 500)]), []);
    assert.equal(plan([hot('sparse', 100, 500)], { sparePages: 600 })[0].evicts, false);
    assert.deepEqual(plan([hot('dense', 500)], { hasReaders: true }), []);
    const [{ maxPages, evicts }] = plan([hot('dense', 500)], { hasReaders: true, sparePages: 90 });
    assert.deepEqual([maxPages, evicts], [90, false]);
  });

  test('are repeated only after a change, or when their result has expired', () => {
    const last = { cachedPages: 100, localPages: 70, untilMs: 20 };
    const isDue = (cached, local, result = last) =>
      plan([hot('t', cached)], { local: { 'db/t': local }, scanned: { 'db/t': result } }).length >
      0;
    assert.deepEqual(
      [isDue(100, 70), isDue(150, 70), isDue(100, 30), isDue(100, 70, { ...last, untilMs: 5 })],
      [false, true, true, true],
    );
    // A scan that hit its limit continues after a large gain (40 to 70), but not a small one.
    const stopped = (stoppedFrom) => isDue(100, 70, { ...last, stoppedFrom });
    assert.deepEqual([stopped(40), stopped(68)], [true, false]);
  });

  test('never need more pages than the pool has room for', async () => {
    const size = fc.integer({ min: 1, max: 3_000 });
    const property = fc.property(
      fc.array(fc.tuple(size, size)),
      fc.nat(1_000),
      fc.boolean(),
      (sizes, sparePages, hasReaders) => {
        const tables = sizes.map(([a, b], i) => hot(`t${i}`, Math.min(a, b), Math.max(a, b)));
        const scans = plan(tables, { sparePages, hasReaders });
        const pages = scans.reduce((sum, it) => sum + Math.min(it.maxPages, it.table.pages), 0);
        assert.ok(pages <= (hasReaders ? sparePages : Math.max(900, sparePages)));
        assert.ok(!hasReaders || scans.every(({ evicts }) => !evicts));
      },
    );
    await fc.assert(property, { seed: 37 });
  });

  test('are paced by pages and by time', () => {
    // 100 pages take 100 ms at the rate limit, of which 2 have passed. 150 is three times 50 ms.
    assert.deepEqual([pauseMsAfter(2, 100), pauseMsAfter(50, 10)], [98, 150]);
    const next = (pagesRead, hasTimedOut, rowsPerPage) =>
      nextStepRows({ rows: 1_000, pagesRead, hasTimedOut }, rowsPerPage);
    // A step doubles if it read nothing from disk, halves at twice the target of 32 pages, drops to
    // a quarter after a timeout, and covers at most 128 pages.
    assert.deepEqual(
      [next(0, false, 99), next(64, false, 99), next(0, true, 99), next(0, false, 1)],
      [2_000, 500, 250, 128],
    );
  });
});

test('a switchover prefers a warm replica, and treats an unmeasured one as warm', () => {
  const reports = [undefined, {}, { percent: 91 }, { percent: 89 }, { warmingForMs: 0 }];
  // Coldness is the shortfall from 90% in steps of 10 points, rounded up, so 89% gives 1. A replica
  // that is warming but has no percentage yet counts as 0%, which gives 9.
  assert.deepEqual(reports.map(coldnessOf), [0, 0, 0, 1, 9]);
});
